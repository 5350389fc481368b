package export

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/reckon-bench/reckon/reckon/history"
)

// latencyBounds are the upper bounds of the latency histogram, in seconds.
var latencyBounds = [...]float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30}

// loadCounts counts operations by the second in which they ended.
type loadCounts struct {
	seconds []time.Duration // when samples are written, in order
	series  map[loadSeries]map[time.Duration]secondCounts
}

type loadSeries struct{ client, kind string }

type secondCounts struct {
	outcomes [history.Failed + 1]uint64
	within   [len(latencyBounds)]uint64 // acknowledged operations, by bound
	latency  float64                    // their sum, in seconds
}

func endOfSecond(at time.Duration) time.Duration { return at.Truncate(time.Second) + time.Second }

func countBySecond(r Run) (loadCounts, error) {
	load := loadCounts{series: map[loadSeries]map[time.Duration]secondCounts{}}
	seconds := map[time.Duration]bool{0: true} // counters begin at zero
	for _, e := range r.Events {
		seconds[endOfSecond(e.At)] = true
		seconds[endOfSecond(e.At)+time.Second] = true
	}
	err := r.each(func(o *history.Op) error {
		key := loadSeries{o.Client, o.Kind.String()}
		at := endOfSecond(o.Return)
		if load.series[key] == nil {
			load.series[key] = map[time.Duration]secondCounts{}
		}
		counts := load.series[key][at]
		counts.outcomes[o.Outcome]++
		if latency := o.Latency().Seconds(); o.Outcome == history.OK {
			counts.latency += latency
			for i := sort.SearchFloat64s(latencyBounds[:], latency); i < len(latencyBounds); i++ {
				counts.within[i]++
			}
		}
		load.series[key][at] = counts
		seconds[at] = true
		return nil
	})
	load.seconds = slices.Sorted(maps.Keys(seconds))
	return load, err
}

func (m metricSet) addOperations(load loadCounts) {
	byName := func(a, b loadSeries) int { return cmp.Compare(a.client+a.kind, b.client+b.kind) }
	for _, key := range slices.SortedFunc(maps.Keys(load.series), byName) {
		for _, outcome := range []history.Outcome{history.OK, history.Failed, history.Unknown} {
			total := 0.0
			for _, at := range load.seconds {
				total += float64(load.series[key][at].outcomes[outcome])
				m.addValue("reckon_operations_total", total, at,
					"client", key.client, "kind", key.kind, "outcome", outcome.String())
			}
		}
		m.addLatency(load, key)
	}
}

func (m metricSet) addLatency(load loadCounts, key loadSeries) {
	var total secondCounts
	for _, at := range load.seconds {
		counts := load.series[key][at]
		total.latency += counts.latency
		total.outcomes[history.OK] += counts.outcomes[history.OK]
		h := &dto.Histogram{SampleSum: new(total.latency), SampleCount: new(total.outcomes[history.OK])}
		for i, bound := range latencyBounds {
			total.within[i] += counts.within[i]
			h.Bucket = append(h.Bucket, &dto.Bucket{UpperBound: &bound, CumulativeCount: new(total.within[i])})
		}
		m.add("reckon_latency_seconds", dto.MetricType_HISTOGRAM, &dto.Metric{Histogram: h}, at,
			"client", key.client, "kind", key.kind)
	}
}
