package numbers

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// findBottlenecks returns what was closest to its limit. s must have the times of its faults.
func findBottlenecks(
	r *record, injected *injectionLog, timeline *replay.Timeline, load *slicedLoad, s *results.Summary,
) results.Bottlenecks {
	if !r.Loaded {
		return results.Bottlenecks{}
	}
	var phases []replay.Phase
	writeLatency := load.writeLatencyFunc()
	add := func(name string, spans ...[2]float64) {
		p := replay.Phase{Name: name}
		length := 0.0
		for _, at := range spansFrom(s.Warmup, unionSpans(s.LoadEnd, spans)) {
			p.Spans = append(p.Spans, history.SpanSeconds{From: at[0], To: at[1]})
			length += at[1] - at[0]
		}
		if length < replay.MinPhase.Seconds() {
			return
		}
		p.Latency = sync.OnceValue(func() float64 { return human.Millis(writeLatency(p.Spans)) })
		phases = append(phases, p)
	}
	if s.FaultFrom == nil {
		add("", [2]float64{0, s.LoadEnd})
	} else {
		add(PhaseNames[Before], [2]float64{0, *s.FaultFrom})
		for _, spans := range spansByFault(r, injected.injections) {
			// Later injections may be milder, for example once TCP's window has grown. They must not hide the first.
			add(PhaseNames[During], spans[0])
			add(PhaseNames[During], spans...)
		}
		var between [][2]float64
		healed := *s.FaultFrom
		for _, at := range unionSpans(s.LoadEnd, injected.FaultSpans()) {
			between = append(between, [2]float64{healed, at[0]})
			healed = at[1]
		}
		add("between", append(between, [2]float64{healed, *s.FaultTo})...)
		add(PhaseNames[After], [2]float64{*s.FaultTo, s.LoadEnd})
	}
	return replay.ReadBottlenecks(r.H, timeline, r.Info.HostRate).Find(phases)
}

// spansByFault groups the FaultSpans by fault and target. A fault that moves from one node to the next would otherwise
// leave each of them healthy for most of its time.
func spansByFault(r *record, injections []results.Injection) (all [][][2]float64) {
	type source struct {
		fault, target string
		entry         int
	}
	places := map[source]int{}
	for _, k := range injections {
		if !k.TookEffect() {
			continue
		}
		did := cmp.Or(k.Action, &results.Action{})
		from := source{k.Fault, strings.Join(slices.Concat(did.Hosts, did.From, k.Impaired, k.LinksOf), " "), k.Entry}
		if _, known := places[from]; !known {
			places[from] = len(all)
			all = append(all, nil)
		}
		all[places[from]] = append(all[places[from]], [2]float64{*k.Acted, *cmp.Or(k.Healed, new(r.Since(r.LoadEnd)))})
	}
	return all
}

// writeLatencyFunc returns a function that gives the median latency of the writes that were due in the spans. Without
// writes it gives the election timeout, because a disk then delays only elections.
func (l *slicedLoad) writeLatencyFunc() func([]history.SpanSeconds) time.Duration {
	const maxWindows = 10_000
	width := max(time.Millisecond, (l.rec.LoadEnd-l.rec.loadStart)/maxWindows)
	windows := sync.OnceValue(func() []Window {
		return l.WindowsOf(results.Slice{Kind: kindNames[history.Write]}, width, 0)
	})
	index := func(second float64) int {
		return min(len(windows()), int((l.rec.instantAt(second)-l.rec.measuredFrom())/width))
	}
	return func(spans []history.SpanSeconds) time.Duration {
		var latencies []time.Duration
		for _, s := range spans {
			for _, w := range windows()[index(s.From):index(s.To)] {
				latencies = append(latencies, w.Latencies...)
			}
		}
		if latencies == nil {
			return l.rec.Info.ElectionTimeout
		}
		return stats.Quantile(stats.Ordered(latencies), 0.5)
	}
}
