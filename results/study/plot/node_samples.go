package plot

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A nodeMetric is a number that each node reports every one or two seconds.
type nodeMetric struct {
	key       string  // in a sample
	scale     float64 // from the sample's unit to unit
	unit      string
	isCounter bool // its rate is drawn

	label      string // of the lines of single nodes
	labelOfAll string // of a line for all nodes
	combine    func(a, b float64) float64
}

var nodeMetrics = map[plotspec.Kind]nodeMetric{
	plotspec.CPU: {
		key: "process_cpu_seconds_total", scale: 1, unit: "cores", isCounter: true,
		label: "CPU", labelOfAll: "total CPU", combine: func(a, b float64) float64 { return a + b },
	},
	plotspec.Memory: {
		key: "process_resident_memory_bytes", scale: 1e-6, unit: "MB",
		label: "memory", labelOfAll: "largest memory", combine: math.Max,
	},
	plotspec.Database: {
		key: "etcd_mvcc_db_total_size_in_bytes", scale: 1e-6, unit: "MB",
		label: "database", labelOfAll: "largest database", combine: math.Max,
	},
	plotspec.Revision: {
		key: "etcd_debugging_mvcc_current_revision", scale: 1,
		label: "revision", labelOfAll: "lowest revision", combine: math.Min,
	},
}

// A nodeSample is what a node reported at one time. Times are in seconds since the load started.
type nodeSample struct {
	at, value float64
	restarted bool    // since the node's previous sample
	released  float64 // when a fault last let the node run again; -Inf if never
}

// A nodeStep is a node's value between two times. A gauge keeps the value of a sample until the next one.
type nodeStep struct {
	canvas.Span
	value float64
}

// A nodeLine has a node's steps in order. It has a gap where one ends before the next begins.
type nodeLine []nodeStep

// extendedTo returns the line with its outer steps extended to the ends of the load, if those are less than two steps
// away. Nodes are sampled in turn, so a total would otherwise dip at both ends.
func (l nodeLine) extendedTo(from, to float64) nodeLine {
	if len(l) == 0 {
		return l
	}
	l = slices.Clone(l)
	if first := &l[0]; first.From-from < 2*(first.To-first.From) {
		first.From = min(first.From, from)
	}
	if last := &l[len(l)-1]; to-last.To < 2*(last.To-last.From) {
		last.To = max(last.To, to)
	}
	return l
}

// read returns the line of each node that reported the metric. seconds converts the time of an event.
func (m nodeMetric) read(events []history.Event, seconds func(time.Duration) float64) map[string]nodeLine {
	samples := m.samples(events, seconds)
	var spacings []float64
	for _, all := range samples {
		for i := 1; i < len(all); i++ {
			spacings = append(spacings, all[i].at-all[i-1].at)
		}
	}
	if len(spacings) == 0 {
		return nil
	}
	slices.Sort(spacings)
	interval := stats.Median(spacings)
	lines := map[string]nodeLine{}
	for node, all := range samples {
		if m.isCounter {
			lines[node] = rateLine(all, interval)
		} else {
			lines[node] = gaugeLine(all, interval)
		}
	}
	return lines
}

// samples returns the samples of each node in order.
func (m nodeMetric) samples(events []history.Event, seconds func(time.Duration) float64) map[string][]nodeSample {
	const startKey = "process_start_time_seconds"
	all := map[string][]nodeSample{}
	starts := map[string]float64{}
	released := map[string]float64{}
	for _, e := range events {
		node := e.Subject
		if e.Kind == history.Released {
			released[node] = seconds(e.At)
		}
		value, ok := e.Sample()[m.key]
		if e.Kind != history.Metrics || !ok {
			continue
		}
		sample := nodeSample{at: seconds(e.At), value: m.scale * value, released: math.Inf(-1)}
		if at, ok := released[node]; ok {
			sample.released = at
		}
		sample.restarted = e.Sample()[startKey] != starts[node]
		starts[node] = e.Sample()[startKey]
		all[node] = append(all[node], sample)
	}
	return all
}

// rateLine returns the mean rate of a counter between its samples, so that the area under the line is its increase.
// A process that was restarted counts from zero: since its release or, if that is not recorded, for one interval.
func rateLine(samples []nodeSample, interval float64) (line nodeLine) {
	for i := 1; i < len(samples); i++ {
		previous := samples[i-1]
		now := samples[i]
		from := previous.at
		increase := now.value - previous.value
		if now.restarted || increase < 0 {
			from = max(from, now.at-interval)
			increase = now.value
			if now.released > previous.at {
				from = now.released
			}
		}
		if from < now.at {
			line = append(line, nodeStep{canvas.Span{From: from, To: now.at}, increase / (now.at - from)})
		}
	}
	return line
}

// gaugeLine returns a step for each sample since the load started. One before a restart or a missing sample has no
// length.
func gaugeLine(samples []nodeSample, interval float64) (line nodeLine) {
	for i, now := range samples {
		if now.at < 0 {
			continue
		}
		step := nodeStep{canvas.Span{From: now.at, To: now.at}, now.value}
		if i+1 < len(samples) {
			next := samples[i+1]
			if isConsecutive := math.Round((next.at-now.at)/interval) <= 1; isConsecutive && !next.restarted {
				step.To = next.at
			}
		}
		line = append(line, step)
	}
	return line
}

// inWindow returns the mean of a rate. Of a gauge it combines the window's samples, or else keeps the previous one,
// because means would show a revision that rises during a cut. It returns NaN if the line has nothing in the window.
func (m nodeMetric) inWindow(line nodeLine, from, to float64) float64 {
	value := math.NaN()
	previous := math.NaN()
	area := 0.0
	first := sort.Search(len(line), func(i int) bool { return line[i].To > from || line[i].From >= from })
	for _, step := range line[first:] {
		if step.From >= to {
			break
		}
		switch {
		case m.isCounter:
			area += step.value * (min(to, step.To) - max(from, step.From))
			value = area / (to - from)
		case step.From < from:
			previous = step.value
		default:
			value = m.combineKnown(value, step.value)
			previous = math.NaN()
		}
	}
	return m.combineKnown(value, previous)
}

// combineKnown is combine, but skips NaN.
func (m nodeMetric) combineKnown(a, b float64) float64 {
	switch {
	case math.IsNaN(a):
		return b
	case math.IsNaN(b):
		return a
	}
	return m.combine(a, b)
}

// windowValues returns one value for all the lines in each window, or nil without lines.
func (m nodeMetric) windowValues(lines []nodeLine, edges numbers.WindowEdges) (values []windowValue) {
	if len(lines) == 0 || edges.Count() == 0 {
		return nil
	}
	if m.isCounter {
		lines = slices.Clone(lines)
		for k, line := range lines {
			lines[k] = line.extendedTo(edges[0], edges[edges.Count()])
		}
	}
	for i := range edges.Count() {
		value := math.NaN()
		for _, line := range lines {
			value = m.combineKnown(value, m.inWindow(line, edges[i], edges[i+1]))
		}
		values = append(values, windowValue{value: value})
	}
	return values
}
