package summary

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// manyLost is from which share of operations without an acknowledgement on a gap is more than slow.
const manyLost = 0.1

// goneFor is how long a wait is at least that may be an outage, in milliseconds.
const goneFor = 500

// longestGap returns the longest wait of all clients together, where they had no outage. A long one may have been an
// outage all the same: it does not stand out where there had been such waits before the fault, or where few
// operations were due. After a single fault, only waits since then count.
func longestGap(s *results.Summary, r reading) *results.LongestGap {
	total := s.Unavailability.Total()
	if s.Ops.Offered == 0 || total.Outage() {
		return nil
	}
	g := &results.LongestGap{Length: total.Length}
	if acted := Acted(*s); len(acted) == 1 {
		if gap := s.Unavailability.Recoveries[acted[0]].Gap; gap != nil { // nil: nothing was asked after it
			g.Length, g.Strike = stats.Round(1e3*(gap[1]-gap[0]), 3), &acted[0]
		}
	}
	switch beyond := g.Length - r.LockTime(); {
	case s.Ops.OK == 0: // too few for an outage, as whether anybody asked would be known only from ten
		g.Unclear = results.UnclearNone
	case notBack(s):
		g.Unclear = results.UnclearEnd
	case slices.ContainsFunc(s.Unavailability.Slow, func(x results.SlowGap) bool { return x.Lost >= manyLost && x.Length() >= 2*goneFor }):
		g.Unclear = results.UnclearLost
	case r.TooRare(beyond):
		g.Unclear = results.UnclearRare
	case beyond >= goneFor && total.Usual != nil && g.Length < *total.Usual: // else it was slow, and not down
		g.Unclear = results.UnclearUsual
	}
	none := results.Overlap(total.At, numbers.Unfelt(*s)...)
	if (g.Unclear == "" || g.Unclear == results.UnclearUsual) && 2*none >= total.Length && none > 0 {
		g.Length, g.Unclear, g.Strike = total.Length, results.UnclearLeader, nil
		for _, i := range Acted(*s) {
			if k := s.Strikes[i]; (k.TookLeader || k.TookMajority) && total.At[0]-1 <= *k.Acted && *k.Acted < total.At[1] {
				g.Strike = cmp.Or(g.Strike, &i)
			}
		}
	}
	return g
}

// notBack reports whether the load ended in a gap that is no ordinary wait, and may have become an outage.
func notBack(s *results.Summary) bool {
	never := func(r results.Recovery) bool { return r.Kind == results.NotRecovered }
	g := s.Unavailability.Total()
	return g.Lasted && g.Usual != nil && 3*g.Length >= *g.Usual || slices.ContainsFunc(s.Unavailability.Recoveries, never)
}

// shortGaps returns the slow gaps of a second or more, the longest first; but none of which half is named otherwise, as an
// outage of reads or of writes, or as a time without a leader.
func shortGaps(s *results.Summary, f results.Findings) (all []results.SlowGap) {
	named := slices.Clone(f.Unfelt)
	for _, d := range f.Outages {
		if d.Scope == results.OfAll && !s.Outages.LocalReads {
			named = append(named, d.Span())
		}
	}
	for _, g := range s.Unavailability.Slow {
		half := func(at [2]float64) bool { return 2*results.Overlap(g.At, at) >= g.Length() }
		if g.Length() >= 2*goneFor && !slices.ContainsFunc(named, half) {
			all = append(all, g)
		}
	}
	slices.SortStableFunc(all, func(a, b results.SlowGap) int { return cmp.Compare(b.Length(), a.Length()) })
	return all
}
