package numbers

import (
	"cmp"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/results"
)

// unionSpans returns the times between 0 and the end that lie in any of the spans, in order.
func unionSpans(end float64, spans ...[][2]float64) [][2]float64 {
	return unionWithin([2]float64{0, end}, spans...)
}

// unionWithin returns the times within the bounds that lie in any of the spans, in order.
func unionWithin(bounds [2]float64, spans ...[][2]float64) (all [][2]float64) {
	earlier := func(a, b [2]float64) int { return cmp.Compare(a[0], b[0]) }
	for _, at := range slices.SortedFunc(slices.Values(slices.Concat(spans...)), earlier) {
		switch last, from, to := len(all)-1, max(bounds[0], at[0]), min(bounds[1], at[1]); {
		case to <= from:
		case last >= 0 && from <= all[last][1]:
			all[last][1] = max(all[last][1], to)
		default:
			all = append(all, [2]float64{from, to})
		}
	}
	return all
}

// spansFrom returns the parts of the spans from the given second on.
func spansFrom(from float64, spans [][2]float64) (all [][2]float64) {
	for _, at := range spans {
		if at[1] > from {
			all = append(all, [2]float64{max(from, at[0]), at[1]})
		}
	}
	return all
}

// touching returns the elements whose span overlaps or touches at. The spans must be sorted and must not overlap.
func touching[T any](all []T, span func(T) [2]float64, at [2]float64) []T {
	all = all[sort.Search(len(all), func(i int) bool { return span(all[i])[1] >= at[0] }):]
	return all[:sort.Search(len(all), func(i int) bool { return span(all[i])[0] > at[1] })]
}

// spansTouching is touching for plain spans.
func spansTouching(spans [][2]float64, at [2]float64) [][2]float64 {
	return touching(spans, func(s [2]float64) [2]float64 { return s }, at)
}

// outagesTouching is touching for the outages of all clients.
func outagesTouching(outages []results.Outage, at [2]float64) []results.Outage {
	return touching(outages, func(o results.Outage) [2]float64 { return o.At }, at)
}

// overlapSorted is results.Overlap for spans that are sorted and do not overlap. It does not read them all.
func overlapSorted(at [2]float64, spans [][2]float64) (ms float64) {
	return results.Overlap(at, spansTouching(spans, at)...)
}

// leaderlessMillis returns how many milliseconds of the span no member was seen to lead.
func leaderlessMillis(s results.Summary, at [2]float64) float64 {
	all := s.Leaders.List
	first := sort.Search(len(all), func(i int) bool { return all[i].At > at[0] })
	next := sort.Search(len(all), func(i int) bool { return all[i].At > at[1] })
	// The entries on either side say who led as the span began, and when the last leadership in it ended.
	return results.Overlap(at, noLeader(all[max(0, first-1):min(len(all), next+1)], s.LoadEnd)...)
}

// lastLeader is results.Leaders.At with a binary search.
func lastLeader(l results.Leaders, at float64) string {
	n := sort.Search(len(l.List), func(i int) bool { return l.List[i].At > at })
	for _, x := range slices.Backward(l.List[:n]) {
		if x.Node != "" {
			return x.Node
		}
	}
	return ""
}

// widenSpan extends the span to include the other spans that overlap it. They must be sorted.
func widenSpan(at [2]float64, others [][2]float64) [2]float64 {
	wide := at
	for _, o := range spansTouching(others, at) {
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
