package numbers

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/results"
)

// A faultIndex finds the few faults that can explain an outage, so that the search for a cause need not read them all.
type faultIndex struct {
	faults []outage.Fault // in the order in which they acted
	// latestEnd is an implicit search tree: the middle of each range of faults holds the latest end in that range.
	latestEnd []time.Duration
	// byHeal has the faults that can be a cause, in the order of their heals: first the mild ones, then the others.
	byHeal [2][]int
}

func newFaultIndex(faults []outage.Fault) *faultIndex {
	x := &faultIndex{faults: faults, latestEnd: make([]time.Duration, len(faults))}
	x.build(0, len(faults))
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

func faultEnd(f outage.Fault) time.Duration { return max(f.Acted, f.Healed, f.Felled) }

// build fills latestEnd for faults[low:high], and returns the latest end among them.
func (x *faultIndex) build(low, high int) time.Duration {
	if low == high {
		return 0
	}
	mid := (low + high) / 2
	x.latestEnd[mid] = max(faultEnd(x.faults[mid]), x.build(low, mid), x.build(mid+1, high))
	return x.latestEnd[mid]
}

// near returns the sorted indexes of the faults that overlap the span, and of the last ones that were healed before it.
func (x *faultIndex) near(from, to time.Duration) (found []int) {
	var visit func(low, high int)
	visit = func(low, high int) {
		mid := (low + high) / 2
		if low == high || x.latestEnd[mid] < from || x.faults[low].Acted > to {
			return
		}
		if f := x.faults[mid]; f.Acted <= to && faultEnd(f) >= from {
			found = append(found, mid)
		}
		visit(low, mid)
		visit(mid+1, high)
	}
	visit(0, len(x.faults))
	for _, list := range x.byHeal {
		if n := sort.Search(len(list), func(i int) bool { return x.faults[list[i]].Healed >= from }); n > 0 {
			found = append(found, list[n-1])
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// causeOf returns the cause of a stretch without service, as outage.CauseOf does with all faults.
func (x *faultIndex) causeOf(s outage.Stretch, floor time.Duration) outage.Cause {
	indexes := x.near(s.From-s.Unseen-floor, s.From+floor)
	faults := pick(x.faults, indexes)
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

// A strikeIndex is a faultIndex for the strikes of a summary.
type strikeIndex struct {
	faults     *faultIndex
	indexes    []int // of each fault among the strikes
	unfinished []int // the strikes that were only tried, or never healed
}

func newStrikeIndex(strikes []results.Strike) *strikeIndex {
	faults, indexes := Faults(strikes)
	x := &strikeIndex{faults: newFaultIndex(faults), indexes: indexes}
	for i, k := range strikes {
		if k.Tried != nil || (k.Struck != nil && k.Healed == nil) {
			x.unfinished = append(x.unfinished, i)
		}
	}
	return x
}

// explainMargin is how far from an outage explain looks for faults, in seconds, in addition to the outage's floor.
const explainMargin = 3

// explain calls the function explain with only the strikes near the outage.
func (x *strikeIndex) explain(s results.Summary, d *results.Downtime, failed, floor float64) {
	margin := explainMargin + floor/1e3
	from, to := min(d.From-d.Unseen/1e3, failed)-margin, max(d.To(), failed)+margin
	indexes := append(pick(x.indexes, x.faults.near(duration(from), duration(to))), x.unfinished...)
	slices.Sort(indexes)
	indexes = slices.Compact(indexes)
	s.Strikes = pick(s.Strikes, indexes)
	explain(s, d, failed, floor)
	if d.Strike != nil {
		d.Strike = new(indexes[*d.Strike])
	}
	if d.Tried != nil {
		d.Tried = new(indexes[*d.Tried])
	}
	for i, other := range d.Others {
		d.Others[i] = indexes[other]
	}
}
