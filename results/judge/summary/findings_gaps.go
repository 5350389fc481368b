package summary

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// minLostShare is the share of unacknowledged operations at which a gap is more than just slow.
const minLostShare = 0.1

// minEvidenceOps is how many operations it takes to show that the store did, or did not, serve in some interval.
const minEvidenceOps = 3

// longestGap returns the longest wait of all clients together, or nil if they had an outage. It also sets why a long
// wait may still have been an outage: similar waits occurred before the fault, for example, or few operations were due.
// If the run had a single fault, only waits after it count.
func longestGap(s *results.Summary, r reading) *results.LongestGap {
	total := s.Unavailability.Total()
	if s.Ops.Offered == 0 || total.Outage() {
		return nil
	}
	g := &results.LongestGap{Length: total.Length}
	at := total.At
	if acted := s.Injected(); len(acted) == 1 {
		if gap := s.Unavailability.Recoveries[acted[0]].Gap; gap != nil { // nil: nothing was asked after it
			g.Length = stats.Round(1e3*(gap[1]-gap[0]), 3)
			g.Injection = &acted[0]
			at = *gap
		}
	}
	g.Unclear = unclearReason(s, r, g.Length, at)
	leaderless := results.Overlap(total.At, numbers.LeaderlessWithoutOutage(*s)...)
	mostlyLeaderless := leaderless > 0 && 2*leaderless >= total.Length
	if mostlyLeaderless && (g.Unclear == "" || g.Unclear == results.UnclearUsual) {
		g.Length, g.Unclear, g.Injection = total.Length, results.UnclearLeader, faultThatTookLeader(s, total.At)
	}
	if g.Unclear == "" && s.Outages.WorstOff().Gap == nil && hasUnclearPart(s, g) {
		g.Unclear = results.UnclearPart
	}
	return g
}

// hasUnclearPart reports whether some clients may have been down for as long as an outage.
// If g is measured from a fault, earlier gaps do not count.
func hasUnclearPart(s *results.Summary, g *results.LongestGap) bool {
	return slices.ContainsFunc(s.Outages.Unclear, func(at [2]float64) bool {
		if g.Injection != nil && at[1] <= *s.Injections[*g.Injection].Acted {
			return false
		}
		return 1e3*(at[1]-at[0]) >= history.MinOutageMillis
	})
}

// unclearReason returns why a gap of that many milliseconds may have been an outage, or "" if it was none.
func unclearReason(s *results.Summary, r reading, length float64, at [2]float64) results.Unclear {
	usual := s.Unavailability.Usual
	withoutLocks := length - r.LockTime()
	isLossy := func(g results.SlowGap) bool { return g.Lost >= minLostShare && g.Length() >= 2*history.MinOutageMillis }
	switch {
	case s.Ops.OK == 0: // nothing was acknowledged, but an outage takes ten operations
		return results.UnclearNone
	case endedInGap(s):
		return results.UnclearEnd
	case slices.ContainsFunc(s.Unavailability.Slow, isLossy):
		return results.UnclearLost
	case r.TooRare(withoutLocks):
		return results.UnclearRare
	case r.LinksExplain(at):
		return ""
	case withoutLocks >= history.MinOutageMillis && usual != nil && length < *usual: // else it was slow, and not down
		return results.UnclearUsual
	}
	return ""
}

// faultThatTookLeader returns the index of the first fault that took the leader or the majority in the gap, or up to a
// second before it. It returns nil if there is none.
func faultThatTookLeader(s *results.Summary, gap [2]float64) *int {
	for _, i := range s.Injected() {
		k := s.Injections[i]
		if !k.TookLeader && !k.TookMajority {
			continue
		}
		if gap[0]-1 <= *k.Acted && *k.Acted < gap[1] {
			return &i
		}
	}
	return nil
}

// endedInGap reports whether the load ended in an unusually long gap, which might have become an outage.
func endedInGap(s *results.Summary) bool {
	notRecovered := func(r results.Recovery) bool { return r.Kind == results.NotRecovered }
	g := s.Unavailability.Total()
	longAtEnd := g.Lasted && g.Usual != nil && 3*g.Length >= *g.Usual // a third of the shortest outage
	return longAtEnd || slices.ContainsFunc(s.Unavailability.Recoveries, notRecovered)
}

// shortGaps returns the slow gaps of a second or more, the longest first. It omits a gap if half of it is already
// reported as an outage of reads or writes, or as a time without a leader.
func shortGaps(s *results.Summary, f results.Findings) (all []results.SlowGap) {
	reported := slices.Clone(f.Unfelt)
	for _, d := range f.Outages {
		if d.Scope == results.OfAll && !s.Outages.LocalReads {
			reported = append(reported, d.Span())
		}
	}
	for _, g := range s.Unavailability.Slow {
		coversHalf := func(at [2]float64) bool { return 2*results.Overlap(g.At, at) >= g.Length() }
		if g.Length() >= 2*history.MinOutageMillis && !slices.ContainsFunc(reported, coversHalf) {
			all = append(all, g)
		}
	}
	slices.SortStableFunc(all, func(a, b results.SlowGap) int { return cmp.Compare(b.Length(), a.Length()) })
	return all
}
