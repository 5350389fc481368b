package numbers

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// An intervalTree finds the intervals that overlap a given one.
type intervalTree[T cmp.Ordered] struct {
	intervals [][2]T // sorted by start
	// latestEnd is an implicit search tree: the middle of each range of intervals holds the latest end in that range.
	latestEnd []T
}

// newIntervalTree indexes intervals that are sorted by start.
func newIntervalTree[T cmp.Ordered](intervals [][2]T) *intervalTree[T] {
	t := &intervalTree[T]{intervals, make([]T, len(intervals))}
	t.build(0, len(intervals))
	return t
}

// build fills latestEnd for intervals[low:high]. It returns the latest end among them, but at least zero.
func (t *intervalTree[T]) build(low, high int) (end T) {
	if low == high {
		return end
	}
	mid := (low + high) / 2
	t.latestEnd[mid] = max(t.intervals[mid][1], t.build(low, mid), t.build(mid+1, high))
	return t.latestEnd[mid]
}

// touching returns the indexes of the intervals that overlap or touch the one between from and to, in no given order.
func (t *intervalTree[T]) touching(from, to T) (found []int) {
	var visit func(low, high int)
	visit = func(low, high int) {
		mid := (low + high) / 2
		if low == high || t.latestEnd[mid] < from || t.intervals[low][0] > to {
			return
		}
		if at := t.intervals[mid]; at[0] <= to && at[1] >= from {
			found = append(found, mid)
		}
		visit(low, mid)
		visit(mid+1, high)
	}
	visit(0, len(t.intervals))
	return found
}

// A downtimeIndex finds the outages at a given time.
type downtimeIndex struct {
	all  []results.Downtime // sorted by start
	tree *intervalTree[float64]
}

func newDowntimeIndex(all []results.Downtime) *downtimeIndex {
	all = slices.SortedFunc(slices.Values(all), func(a, b results.Downtime) int { return cmp.Compare(a.From, b.From) })
	spans := make([][2]float64, len(all))
	for i, d := range all {
		spans[i] = d.Span()
	}
	return &downtimeIndex{all, newIntervalTree(spans)}
}

// touching returns the outages that overlap or touch the span, in no given order.
func (i *downtimeIndex) touching(at [2]float64) []results.Downtime {
	return pick(i.all, i.tree.touching(at[0], at[1]))
}

// A faultIndex finds the few faults that can explain an outage, so that the search for a cause need not read them all.
type faultIndex struct {
	faults []outage.Fault // in the order in which they acted
	tree   *intervalTree[time.Duration]
	// byHeal has the faults that can be a cause, in the order of their heals: first the mild ones, then the others.
	byHeal [2][]int
}

func newFaultIndex(faults []outage.Fault) *faultIndex {
	spans := make([][2]time.Duration, len(faults))
	for i, f := range faults {
		spans[i] = [2]time.Duration{f.Acted, max(f.Acted, f.Healed, f.Felled)}
	}
	x := &faultIndex{faults: faults, tree: newIntervalTree(spans)}
	for i, f := range faults {
		switch {
		case f.Redundant:
		case f.Mild:
			x.byHeal[0] = append(x.byHeal[0], i)
		default:
			x.byHeal[1] = append(x.byHeal[1], i)
		}
	}
	for _, list := range x.byHeal {
		slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(faults[a].Healed, faults[b].Healed) })
	}
	return x
}

// near returns the sorted indexes of the faults that overlap the span, and of the last ones that were healed before it.
func (f *faultIndex) near(from, to time.Duration) []int {
	found := f.tree.touching(from, to)
	for _, list := range f.byHeal {
		if n := sort.Search(len(list), func(i int) bool { return f.faults[list[i]].Healed >= from }); n > 0 {
			found = append(found, list[n-1])
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// causeOf returns the cause of a stretch without service, as outage.CauseOf does with all faults.
func (f *faultIndex) causeOf(s outage.Stretch, floor time.Duration) outage.Cause {
	indexes := f.near(s.From-s.Unseen-floor, s.From+floor)
	faults := pick(f.faults, indexes)
	c := outage.CauseOf(outage.Began(s.From, s.Unseen, faults), faults, floor)
	if c.Fault >= 0 {
		c.Fault = indexes[c.Fault]
	}
	return c
}

func pick[T any](all []T, indexes []int) []T {
	picked := make([]T, len(indexes))
	for i, index := range indexes {
		picked[i] = all[index]
	}
	return picked
}

// An injectionIndex is a faultIndex for the injections of a summary.
type injectionIndex struct {
	faults     *faultIndex
	indexes    []int // of each fault among the injections
	unfinished []int // the injections that were only tried, or never healed
}

func newInjectionIndex(injections []results.Injection) *injectionIndex {
	faults, indexes := Faults(injections)
	x := &injectionIndex{faults: newFaultIndex(faults), indexes: indexes}
	for i, k := range injections {
		if k.Tried != nil || (k.InEffect != nil && k.Healed == nil) {
			x.unfinished = append(x.unfinished, i)
		}
	}
	return x
}

// explainMargin is how far from an outage explain looks for faults, in seconds, in addition to the outage's floor.
const explainMargin = 3

// explain calls the package-level explain with only the faults near the outage. It then converts the fault indexes in d
// back to indexes into s.Injections.
func (ii *injectionIndex) explain(s results.Summary, d *results.Downtime, failed, floor float64) {
	margin := explainMargin + floor/1e3
	from := min(d.From-d.Unseen/1e3, failed) - margin
	to := max(d.To(), failed) + margin
	indexes := append(pick(ii.indexes, ii.faults.near(duration(from), duration(to))), ii.unfinished...)
	slices.Sort(indexes)
	indexes = slices.Compact(indexes)
	s.Injections = pick(s.Injections, indexes)
	explain(s, d, failed, floor)
	if d.Injection != nil {
		d.Injection = new(indexes[*d.Injection])
	}
	if d.Tried != nil {
		d.Tried = new(indexes[*d.Tried])
	}
	for i, other := range d.Others {
		d.Others[i] = indexes[other]
	}
}
