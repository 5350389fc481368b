package summary

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/parts"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// find decides what the run showed. Everything that people read of a run first comes of it.
func find(s *results.Summary, r reading) results.Findings {
	f := results.Findings{
		Lost: lostWrites(s), Outages: numbers.Downtimes(*s), Gap: longestGap(s, r), Exits: s.Outages.Exits,
		Members:  numbers.MembersDown(*s),
		Violated: nonNil(named(s.Checks, check.Invalid)), Undecided: nonNil(named(s.Checks, check.Unknown)),
	}
	if l := f.Lost; l != nil && l.N+l.Unseen == 0 && gone(s, f) {
		f.Lost = nil
	}
	if l := f.Lost; l != nil && l.N > 0 && l.N == len(l.Keys) {
		acknowledged(s, r, l)
	}
	f.Outages = nonNil(f.Outages)
	r.Misdirected(*s, f.Outages)
	for i := range f.Outages {
		f.Outages[i].Length, f.Outages[i].Late = stats.Round(f.Outages[i].Length, 3), stats.Round(f.Outages[i].Late, 3)
	}
	for _, c := range s.Checks {
		if c.Reads != nil && (f.Stale == nil || c.Reads.Stale > f.Stale.N) {
			f.Stale = &results.StaleReads{N: c.Reads.Stale, Of: c.Reads.Answered, Oldest: c.Reads.Oldest}
		}
		if c.Leases != nil {
			f.Leases = &results.EndedLeases{N: c.Leases.Ended, Of: c.Leases.Kept, First: c.Leases.First, Last: c.Leases.Last}
			if f.Leases.Denied = c.Leases.Denied; c.Leases.Outlived >= longOutlived {
				f.Leases.Outlived = c.Leases.Outlived
			}
			if c.Leases.Overdue >= longOutlived {
				f.Leases.Remain, f.Leases.Overdue = c.Leases.Remain, c.Leases.Overdue
			}
		}
		f.Watchers, f.Unfenced = cmp.Or(c.Watchers, f.Watchers), cmp.Or(c.Unfenced, f.Unfenced)
	}
	if f.LateWrites, f.Serializable = r.Allowed(); f.Stale != nil && f.Stale.N > 0 {
		if f.Serializable = nil; s.Outages.LocalReads {
			f.Forgotten = r.Forgotten()
		}
	}
	if s.Watch != nil {
		f.Events = &results.LateEvents{Latest: s.Watch.Late.All.Max, Missing: s.Watch.Missing}
	}
	if d := s.Degradation; d != nil && d.Late != nil && !notBack(s) {
		f.Slow = *d.Late
	}
	if s.Ops.Offered > 0 {
		f.Unfelt = numbers.Unfelt(*s)
	}
	f.Short = shortGaps(s, f)
	if s.Outages.LockWait >= goneFor {
		f.LockWait = s.Outages.LockWait
		all, without := r.WithLockWaits(*s), s.Unavailability.Total()
		if len(all) > 0 && (all[0].Length >= without.Length+goneFor || length(all) >= without.Down+2*goneFor) {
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
	f.Doubts = doubts(s, r, f)
	f.Degraded = degraded(s, r, f)
	f.End = loadEnd(s, r, f)
	return f
}

// loadEnd returns what followed the load, if anybody was down, degraded or without an answer when it ended.
func loadEnd(s *results.Summary, r reading, f results.Findings) *results.LoadEnd {
	floor := s.Unavailability.Usual
	if floor == nil {
		return nil
	}
	end := &results.LoadEnd{}
	all := slices.ContainsFunc(f.Outages, func(d results.Downtime) bool { return d.Lasted && d.Scope == results.OfAll })
	around := r.AroundEnd()
	if silent := 1e3 * (s.LoadEnd - around.Last); silent >= *floor && around.Due >= 3 {
		if end.Answered = around.Next; !all && !notBack(s) {
			end.Silent = stats.Round(silent, 3)
		}
	}
	for _, m := range f.Members {
		kind := m.Lacked
		if m.Lasted && s.Outages.LocalReads {
			kind = "writes"
		}
		if m.Lasted || kind != "" {
			end.Back = append(end.Back, results.MemberBack{Member: m.Member, Kind: kind, At: around.Through[[2]string{m.Member, kind}]})
		}
	}
	if !slices.ContainsFunc(end.Back, func(m results.MemberBack) bool { return m.At > 0 }) {
		end.Back = nil
	}
	if at, settled := r.Settled(); settled && r.Since(at) > s.LoadEnd {
		end.Settled = r.Since(at)
	}
	lasted := slices.ContainsFunc(f.Outages, func(d results.Downtime) bool { return d.Lasted }) ||
		slices.ContainsFunc(f.Members, func(m results.MemberDown) bool { return m.Lasted || m.Lacked != "" })
	if end.Silent+end.Answered+end.Settled == 0 && end.Back == nil || !lasted && end.Silent == 0 && (f.Degraded == nil || !f.Degraded.Lasted) {
		return nil
	}
	return end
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

// fewBad is how many operations must miss the SLO after the faults, for that to be no chance.
const fewBad = 5

// degraded returns how much of the service was left, where that was little for a second or more: under the faults, or
// after them and after the last outage of all operations.
func degraded(s *results.Summary, r reading, f results.Findings) *results.DegradedService {
	d := s.Degradation
	if d == nil || d.Degraded == nil || *d.Degraded < 1000 {
		return nil
	}
	left := &results.DegradedService{Limit: d.Limit}
	if during := d.Good.During; during != nil && during.Ratio <= 0.99 {
		left.During = &during.Ratio
		left.FailedDuring, left.Refused = notable(d.UnansweredDuring, during.Offered), notable(d.RefusedDuring, during.Offered)
		for _, m := range s.Outages.Members {
			if own := m.Good.During; own != nil && 2*(own.Offered-own.Good) > during.Offered-during.Good {
				left.Missed = m.Name
			}
		}
	}
	if after := d.Good.After; after != nil && after.Ratio <= 0.95 && after.Offered-after.Good >= fewBad && s.FaultTo != nil {
		over := *s.FaultTo
		for _, o := range f.Outages {
			if o.Scope == results.OfAll && o.Kind == "" {
				over = max(over, o.To())
			}
		}
		if bad, all := r.BadSince(over, d.Limit); *d.To >= over+1 || bad >= fewBad && 5*bad >= all && over > s.LoadEnd-1 {
			bad, _ = r.BadSince(min(*d.To, s.LoadEnd-goneFor/1e3), d.Limit)
			left.After, left.Until, left.Lasted = &after.Ratio, *d.To, *d.To > s.LoadEnd-1 && bad > 0
			if left.Failed = notable(d.Unanswered, after.Offered); left.Failed > 0 {
				left.Through = d.Through
			}
		}
	}
	if left.During == nil && left.After == nil {
		return nil
	}
	if before := d.Good.Before; before != nil && !slices.Contains(f.Doubts, results.DoubtTrouble) { // see Shown
		left.Before = &before.Ratio
	}
	return left
}

// notable returns the share, if it is a twentieth or more; else 0.
func notable(n, of int) float64 {
	if 20*n < of {
		return 0
	}
	return stats.Round(float64(n)/float64(of), 6)
}

// gone reports whether an observed cluster was down when the load of an inconclusive run ended, and answered no final
// read. What its watch had delivered before does not show that it kept anything.
func gone(s *results.Summary, f results.Findings) bool {
	away := f.Away()
	return slices.Contains(s.Words, parts.ObservedTopology) && s.Verdict == results.StatusHarness &&
		s.Stages.Final.OK == 0 && away != nil && away.Lasted
}

func nonNil[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

// lostWrites says what became of the acknowledged writes, by the check that followed the most of them; nil where none
// did.
func lostWrites(s *results.Summary) (l *results.LostWrites) {
	all := s.Stages.Writes()
	for _, c := range s.Checks {
		switch k := c.Kept; {
		case c.Missing != nil:
			l = &results.LostWrites{N: c.Missing.Writes, Of: cmp.Or(c.Missing.Of, all)}
			if l.Partly = l.Of < all; c.NotGuaranteed {
				l.Allowed = results.NotPromised
			} else {
				l.Keys = c.Missing.Keys
			}
			return l
		case c.Verdict != check.Valid:
		case k != nil && (l == nil || k.Writes+k.WithQuorum > l.Of):
			l = &results.LostWrites{N: k.WithQuorum, Of: k.Writes + k.WithQuorum, Unseen: k.Unseen}
			if l.Partly = l.Of < all; k.WithQuorum > 0 {
				l.Allowed = results.QuorumLost
			}
		case k == nil && IsCheck(c, "durable"): // as earlier releases recorded it
			l = &results.LostWrites{Of: all}
		}
	}
	return l
}

// acknowledged adds by which members and from when to when the lost writes were acknowledged, and what befell those
// then; but nothing unless each of their keys had but one acknowledged write.
func acknowledged(s *results.Summary, r reading, l *results.LostWrites) {
	writes := map[string]int{}
	for _, key := range l.Keys {
		writes[key] = 0
	}
	at, last, found := [2]float64{math.Inf(1), 0}, map[string]float64{}, 0
	for _, o := range r.H.In(history.Load) {
		if n, lost := writes[o.Key]; lost && o.Kind == history.Write && o.Outcome == history.OK {
			if writes[o.Key]++; n > 0 || o.Member == "" {
				return
			}
			now := r.Since(o.Return)
			at, last[o.Member], found = [2]float64{min(at[0], now), max(at[1], now)}, max(last[o.Member], now), found+1
		}
	}
	if found < len(l.Keys) {
		return
	}
	l.By, l.At = slices.SortedFunc(maps.Keys(last), link.CompareHosts), &at
	next := map[string]float64{}
	for _, o := range r.H.In(history.Load) {
		if now := r.Since(o.Return); o.Kind == history.Write && o.Outcome == history.OK && now > last[o.Member] {
			next[o.Member] = min(cmp.Or(next[o.Member], now), now)
		}
	}
	for _, i := range Acted(*s) {
		k := s.Strikes[i]
		then := func(member string) bool { // the last answer may have been on its way
			return last[member] > 0 && last[member]-0.1 <= *k.Acted && *k.Acted < cmp.Or(next[member], s.LoadEnd)
		}
		if !k.Clock && slices.ContainsFunc(k.Hit(), then) {
			l.Then = append(l.Then, i)
		}
	}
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
	record := r.unheard() || len(f.Violated) > 0 && s.Verdict != results.StatusInvalid
	add(results.DoubtHarness, s.Verdict == results.StatusHarness)
	add(results.DoubtRecord, s.Verdict != results.StatusHarness && record)
	add(results.DoubtShort, len(all) == 0 && s.Ops.Offered > 0 && s.LoadEnd < s.Duration-goneFor/1e3)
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
	switch {
	case s.Ops.OK == 0: // too few for an outage, as whether anybody asked would be known only from ten
		g.Unclear = results.UnclearNone
	case notBack(s):
		g.Unclear = results.UnclearEnd
	case slices.ContainsFunc(s.Unavailability.Slow, func(x results.SlowGap) bool { return x.Lost >= manyLost && x.Length() >= 2*goneFor }):
		g.Unclear = results.UnclearLost
	case r.TooRare(g.Length):
		g.Unclear = results.UnclearRare
	case g.Length >= goneFor && total.Usual != nil && g.Length < *total.Usual: // else it was slow, and not down
		g.Unclear = results.UnclearUsual
	}
	return g
}

// notBack reports whether the load ended in a gap that is no ordinary wait, and may have become an outage.
func notBack(s *results.Summary) bool {
	never := func(r results.Recovery) bool { return r.Kind == results.NotRecovered }
	g := s.Unavailability.Total()
	return g.Lasted && g.Usual != nil && 3*g.Length >= *g.Usual || slices.ContainsFunc(s.Unavailability.Recoveries, never)
}

// Acted returns the strikes that did something, from 0.
func Acted(s results.Summary) (strikes []int) {
	for i, k := range s.Strikes {
		if k.Struck != nil && !k.Nothing {
			strikes = append(strikes, i)
		}
	}
	return strikes
}
