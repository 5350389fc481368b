package numbers

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// unionSpans returns the times between 0 and the end that lie in any of the spans, in order.
func unionSpans(end float64, spans ...[][2]float64) (all [][2]float64) {
	earlier := func(a, b [2]float64) int { return cmp.Compare(a[0], b[0]) }
	for _, at := range slices.SortedFunc(slices.Values(slices.Concat(spans...)), earlier) {
		switch last, from, to := len(all)-1, max(0, at[0]), min(end, at[1]); {
		case to <= from:
		case last >= 0 && from <= all[last][1]:
			all[last][1] = max(all[last][1], to)
		default:
			all = append(all, [2]float64{from, to})
		}
	}
	return all
}

// widenSpan extends the span to include the other spans that overlap it.
func widenSpan(at [2]float64, others [][2]float64) [2]float64 {
	wide := at
	for _, o := range others {
		if o[0] < at[1] && at[0] < o[1] {
			wide = [2]float64{min(wide[0], o[0]), max(wide[1], o[1])}
		}
	}
	return wide
}

// longSpans returns the spans that last half a second or more.
func longSpans(spans [][2]float64) (long [][2]float64) {
	for _, at := range spans {
		if at[1]-at[0] >= results.JustThen {
			long = append(long, at)
		}
	}
	return long
}

// noLeader returns the spans in which no member was seen to lead. If the last one is open, it lasts until end.
func noLeader(leaders []results.Leadership, end float64) (spans [][2]float64) {
	for i, l := range leaders {
		if l.Node == "" {
			spans = append(spans, [2]float64{l.At, ledUntil(leaders, i, end)})
		}
	}
	return spans
}
