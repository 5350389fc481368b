package replay

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

const (
	// startTimeMetric is when the node's process started. A new process resets the counters. Older records lack it.
	startTimeMetric = "process_start_time_seconds"

	// slowFsyncShare is the share of a write's latency from which one fsync is a large part of it. A write waits for
	// three or four: on the leader and on a follower, its own and one that had already begun.
	slowFsyncShare = 0.1
	// minSlowFsync is in milliseconds. On fast links, even a healthy disk is a large part of the latency.
	minSlowFsync = 5
)

// An FsyncInterval is the time between two samples of a node's metrics.
type FsyncInterval struct {
	From, To float64
	Mean     float64 // the latency of its fsyncs, in milliseconds
}

// FsyncIntervals returns each node's intervals in order. One without fsyncs is joined with the next. There is none
// while a node was dead or paused.
func (b Bottlenecks) FsyncIntervals() map[string][]FsyncInterval {
	all := map[string][]FsyncInterval{}
	last := map[string]history.Event{}
	wasPaused := PausedFunc(b.timeline)
	for _, e := range b.events {
		if (e.Kind == history.Held && e.State == history.Dead) || e.Kind == history.Ended {
			delete(last, e.Subject)
		}
		if e.Kind != history.Metrics && e.Kind != flushtime.Kind {
			continue
		}
		before, ok := last[e.Subject]
		ok = ok && before.Sample()[startTimeMetric] == e.Sample()[startTimeMetric]
		count, sum := flushtime.Counters(e)
		countBefore, sumBefore := flushtime.Counters(before)
		count = count - countBefore
		sum = sum - sumBefore
		if count != 0 || !ok {
			last[e.Subject] = e
		}
		if ok && count > 0 && sum > 0 && !wasPaused(before, e) {
			from := (before.At - b.start).Seconds()
			to := (e.At - b.start).Seconds()
			all[e.Subject] = append(all[e.Subject], FsyncInterval{from, to, 1e3 * sum / count})
		}
	}
	return all
}

// PausedFunc returns a function that reports whether the fsyncs between two samples of a node may include a pause. An
// fsync that a pause has caught ends a moment after it, and the node counts all of that time.
func PausedFunc(timeline *Timeline) func(before, after history.Event) bool {
	const moment = 500 * time.Millisecond
	pauses := map[string][]history.Span{}
	return func(before, after history.Event) bool {
		node := after.Subject
		if _, known := pauses[node]; !known {
			pauses[node] = timeline.Spans(func(s *State) bool { return s.Holds(node, history.Paused) > 0 })
		}
		overlaps := func(s history.Span) bool { return s.From < after.At && before.At-moment < s.To }
		return slices.ContainsFunc(pauses[node], overlaps)
	}
}

// slowestDisk returns nil if no node reported an fsync during the phases.
func (b Bottlenecks) slowestDisk(phases []Phase) (worst *results.SlowestDisk) {
	intervals := b.FsyncIntervals()
	for _, node := range slices.SortedFunc(maps.Keys(intervals), link.CompareHosts) {
		for _, p := range phases {
			ms, ok := medianOverTime(intervals[node], p)
			ms = stats.Round(ms, 3)
			full := isSlowFsync(ms, p)
			if ok && (worst == nil || isWorse(full, ms, worst.Full, worst.Fsync)) {
				worst = &results.SlowestDisk{Node: node, Phase: p.Name, Fsync: ms, Full: full}
			}
		}
	}
	return worst
}

func isSlowFsync(ms float64, p Phase) bool {
	return ms >= minSlowFsync && ms >= slowFsyncShare*p.Latency()
}

// SlowFsyncsFunc returns a function that gives the parts of a time in which a disk may have been slow. They may
// overlap. latency is that of the writes during it. The whole time counts if a disk was usually slow, or if no node
// reported an fsync.
func (b Bottlenecks) SlowFsyncsFunc() func(at history.SpanSeconds, latency float64) []history.SpanSeconds {
	intervals := b.FsyncIntervals()
	return func(at history.SpanSeconds, latency float64) []history.SpanSeconds {
		p := Phase{Spans: []history.SpanSeconds{at}, Latency: func() float64 { return latency }}
		var slow []history.SpanSeconds
		reported := false
		for _, ofNode := range intervals {
			ms, ok := medianOverTime(ofNode, p)
			if ok && isSlowFsync(ms, p) {
				return p.Spans
			}
			reported = reported || ok
			for _, in := range overlapping(ofNode, at) {
				if isSlowFsync(in.Mean, p) {
					slow = append(slow, history.SpanSeconds{From: max(in.From, at.From), To: min(in.To, at.To)})
				}
			}
		}
		if !reported {
			return p.Spans
		}
		return slow
	}
}

// overlapping returns the intervals that overlap the time.
func overlapping(intervals []FsyncInterval, at history.SpanSeconds) []FsyncInterval {
	intervals = intervals[sort.Search(len(intervals), func(i int) bool { return intervals[i].To > at.From }):]
	return intervals[:sort.Search(len(intervals), func(i int) bool { return intervals[i].From >= at.To })]
}

// medianOverTime returns the latency that was not exceeded for half of the phase. Counting fsyncs instead would hide
// a slow disk, which completes few.
func medianOverTime(intervals []FsyncInterval, p Phase) (ms float64, ok bool) {
	type part struct{ mean, weight float64 }
	var parts []part
	var total, seen float64
	for _, s := range p.Spans {
		for _, in := range overlapping(intervals, s) {
			if overlap := min(in.To, s.To) - max(in.From, s.From); overlap > 0 {
				// An interval that reaches beyond the span counts less, as its mean includes other fsyncs.
				weight := overlap * overlap / (in.To - in.From)
				parts = append(parts, part{in.Mean, weight})
				total = total + weight
			}
		}
	}
	slices.SortFunc(parts, func(a, b part) int { return cmp.Compare(a.mean, b.mean) })
	for _, p := range parts {
		if seen += p.weight; seen >= total/2 {
			return p.mean, true
		}
	}
	return 0, false
}
