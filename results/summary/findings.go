package summary

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/internal/verdict"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// find decides what the run showed. Everything that people read of a run first comes of it.
func find(s *results.Summary, r reading) results.Findings {
	f := results.Findings{
		Lost: lostWrites(s), Outages: numbers.Downtimes(*s), Gap: longestGap(s, r), Exits: s.Outages.Exits,
		Members:   numbers.MembersDown(*s),
		Violated:  nonNil(verdict.CheckNames(s.Checks, check.Invalid)),
		Undecided: nonNil(verdict.CheckNames(s.Checks, check.Unknown)),
	}
	if l := f.Lost; l != nil && l.N+l.Unseen == 0 && gone(s, f) {
		f.Lost = nil
	}
	if l := f.Lost; l != nil && l.Unseen > 0 {
		l.Raced = slices.ContainsFunc(s.Checks, func(c check.Result) bool {
			return IsCheck(c, "linearizable") && c.Verdict == check.Valid
		})
	}
	if l := f.Lost; l != nil && l.N > 0 && l.N == len(l.Keys) {
		acknowledged(s, r, l)
	}
	if f.Lost != nil {
		f.Lost.Revocations = r.LostRevocations()
	}
	f.Outages = nonNil(f.Outages)
	r.Misdirected(*s, f.Outages)
	crossCheck(s, r, f.Outages)
	for i := range f.Outages {
		f.Outages[i].Unsent = r.Unsent(*s, f.Outages[i])
		f.Outages[i].Already = r.Failing(*s, f.Outages[i])
		f.Outages[i].Length, f.Outages[i].Late = stats.Round(f.Outages[i].Length, 3), stats.Round(f.Outages[i].Late, 3)
	}
	for _, c := range s.Checks {
		if c.Reads != nil && (f.Stale == nil || c.Reads.Stale > f.Stale.N) {
			f.Stale = &results.StaleReads{N: c.Reads.Stale, Of: c.Reads.Answered, Oldest: c.Reads.Oldest}
		}
		if c.Leases != nil {
			f.Leases = &results.EndedLeases{N: c.Leases.Ended, Of: c.Leases.Kept, First: c.Leases.First, Last: c.Leases.Last}
			if f.Leases.Denied, f.Leases.Leaving = c.Leases.Denied, c.Leases.Leaving; c.Leases.Outlived >= longOutlived {
				f.Leases.Outlived = c.Leases.Outlived
			}
			if c.Leases.Overdue >= longOutlived {
				f.Leases.Remain, f.Leases.Overdue = c.Leases.Remain, c.Leases.Overdue
			}
		}
		f.Watchers, f.Unfenced = cmp.Or(c.Watchers, f.Watchers), cmp.Or(c.Unfenced, f.Unfenced)
	}
	f.LateWrites, f.Serializable = r.Allowed()
	if f.Stale != nil && f.Stale.N > 0 {
		f.Serializable = nil
		if s.Outages.LocalReads {
			f.Forgotten = r.Forgotten()
			r.PlaceStale(f.Stale)
		}
	}
	if s.Watch != nil {
		f.Events = &results.LateEvents{Latest: s.Watch.Late.All.Max, Missing: s.Watch.Missing}
	}
	f.Slow = slowMedian(s, f)
	if s.Ops.Offered > 0 {
		f.Unfelt = numbers.Unfelt(*s)
	}
	f.Short = shortGaps(s, f)
	if s.Outages.LockWait >= goneFor {
		f.LockWait = s.Outages.LockWait
		all, without := r.WithLockWaits(*s), s.Unavailability.Total()
		longer := len(all) > 0 && all[0].Length >= without.Length+goneFor && totalLength(all) >= without.Down
		if longer || totalLength(all) >= without.Down+2*goneFor {
			f.WithWaits = all
			r.Misdirected(*s, all)
		}
	}
	for _, d := range s.Defragmentations {
		if f.Defragmented == nil || d.Took > f.Defragmented.Took {
			f.Defragmented = &d
		}
	}
	if len(s.Leaders.List) > 0 {
		f.Changes = new(s.Leaders.Changes)
	}
	for i, k := range s.Strikes {
		if k.Stopped {
			f.Stopped = append(f.Stopped, i)
		}
	}
	if s.Ops.Offered > 0 && (f.Gap == nil || f.Gap.Unclear != results.UnclearRare) { // else all were too rare
		f.Rare = r.Rare()
	}
	if f.Served = stillServed(s, r, f); f.Served != "" {
		f.Outages = withoutMixed(f.Outages)
	}
	f.Doubts = doubts(s, r, f)
	f.Degraded = degraded(s, r, f)
	f.End = loadEnd(s, r, f)
	return f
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

// longOutlived is from how many milliseconds on it is worth a word that keys outlived their leases.
const longOutlived = 3000

func nonNil[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

// fewBefore is how many operations show at least what is usual before a fault.
const fewBefore = 20

// doubts returns why the rest may be wrong, or not the store's doing.
func doubts(s *results.Summary, r reading, f results.Findings) []results.Doubt {
	all := []results.Doubt{}
	add := func(d results.Doubt, so bool) {
		if so {
			all = append(all, d)
		}
	}
	record := verdict.LacksDriverReport(r.Reading) || (len(f.Violated) > 0 && s.Verdict != results.StatusInvalid)
	add(results.DoubtHarness, s.Verdict == results.StatusHarness)
	add(results.DoubtRecord, s.Verdict != results.StatusHarness && record)
	cutShort := s.Ops.Offered > 0 && s.LoadEnd < s.Duration-goneFor/1e3
	add(results.DoubtShort, cutShort && !slices.Contains(all, results.DoubtRecord))
	add(results.DoubtBusy, len(busyWith(s)) > 0)
	add(results.DoubtGenerator, lagging(s))
	add(results.DoubtRare, f.Gap != nil && f.Gap.Unclear == results.UnclearRare)
	if s.FaultFrom != nil && s.Ops.Offered > 0 {
		add(results.DoubtTrouble, slices.ContainsFunc(f.Outages, func(d results.Downtime) bool {
			return d.Scope != results.OfMember && d.Strike == nil && d.From < *s.FaultFrom
		}))
		add(results.DoubtNoBefore, s.Latency.Before == nil || s.Latency.Before.N < fewBefore)
	}
	return all
}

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

// totalLength returns the sum of the outages' lengths, in milliseconds.
func totalLength(all []results.Downtime) (ms float64) {
	for _, d := range all {
		ms += d.Length
	}
	return ms
}
