package summary

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// minLostShare is the share of unacknowledged operations at which a gap is more than just slow.
const minLostShare = 0.1

// minOutageMillis is the shortest wait that can be an outage.
const minOutageMillis = 500

// longestGap returns the longest wait of all clients together, or nil if they had an outage. It also sets why a long
// wait may still have been an outage: similar waits occurred before the fault, for example, or few operations were due.
// If the run had a single fault, only waits after it count.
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
	case s.Ops.OK == 0: // nothing was acknowledged, but an outage takes ten operations
		g.Unclear = results.UnclearNone
	case endedInGap(s):
		g.Unclear = results.UnclearEnd
	case slices.ContainsFunc(s.Unavailability.Slow, func(x results.SlowGap) bool { return x.Lost >= minLostShare && x.Length() >= 2*minOutageMillis }):
		g.Unclear = results.UnclearLost
	case r.TooRare(beyond):
		g.Unclear = results.UnclearRare
	case beyond >= minOutageMillis && total.Usual != nil && g.Length < *total.Usual: // else it was slow, and not down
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

// endedInGap reports whether the load ended in an unusually long gap, which might have become an outage.
func endedInGap(s *results.Summary) bool {
	never := func(r results.Recovery) bool { return r.Kind == results.NotRecovered }
	g := s.Unavailability.Total()
	return (g.Lasted && g.Usual != nil && 3*g.Length >= *g.Usual) || slices.ContainsFunc(s.Unavailability.Recoveries, never)
}

// shortGaps returns the slow gaps of a second or more, the longest first. It omits a gap if half of it is already
// reported as an outage of reads or writes, or as a time without a leader.
func shortGaps(s *results.Summary, f results.Findings) (all []results.SlowGap) {
	named := slices.Clone(f.Unfelt)
	for _, d := range f.Outages {
		if d.Scope == results.OfAll && !s.Outages.LocalReads {
			named = append(named, d.Span())
		}
	}
	for _, g := range s.Unavailability.Slow {
		half := func(at [2]float64) bool { return 2*results.Overlap(g.At, at) >= g.Length() }
		if g.Length() >= 2*minOutageMillis && !slices.ContainsFunc(named, half) {
			all = append(all, g)
		}
	}
	slices.SortStableFunc(all, func(a, b results.SlowGap) int { return cmp.Compare(b.Length(), a.Length()) })
	return all
}
