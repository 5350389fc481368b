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
	"github.com/reckon-bench/reckon/results"
)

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
// then. Where final reads show the loss, it is of a key's last write; else the key must have had but one.
func acknowledged(s *results.Summary, r reading, l *results.LostWrites) {
	writes := map[string]*history.Op{}
	for _, key := range l.Keys {
		writes[key] = nil
	}
	for _, o := range r.H.In(history.Load) {
		if before, lost := writes[o.Key]; lost && o.Kind == history.Write && o.Outcome == history.OK {
			if before != nil && len(r.H.Changes) > 0 {
				return
			} else if before == nil || o.Call > before.Call {
				writes[o.Key] = new(*o)
			}
		}
	}
	at, last := [2]float64{math.Inf(1), 0}, map[string]float64{}
	for _, o := range writes {
		if o == nil || o.Member == "" {
			return
		}
		now := r.Since(o.Return)
		at, last[o.Member] = [2]float64{min(at[0], now), max(at[1], now)}, max(last[o.Member], now)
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
			until := max(last[member]+2, cmp.Or(next[member], s.LoadEnd)) // the loss of later writes may not show
			return last[member] > 0 && last[member]-0.1 <= *k.Acted && *k.Acted < until
		}
		alone := func(member string) bool { // the fault may have kept its writes from others
			return k.InForce(last[member]) && (k.Stops() != nil || r.Impairs(i, member))
		}
		if !k.Clock && slices.ContainsFunc(k.Hit(), then) {
			l.Then = append(l.Then, i)
		} else if slices.ContainsFunc(l.By, alone) {
			l.Under = append(l.Under, i)
		}
	}
}

// gone reports whether an observed cluster was down when the load of an inconclusive run ended, and answered no final
// read. What its watch had delivered before does not show that it kept anything.
func gone(s *results.Summary, f results.Findings) bool {
	away := f.Away()
	return slices.Contains(s.Words, parts.ObservedTopology) && s.Verdict == results.StatusHarness &&
		s.Stages.Final.OK == 0 && away != nil && away.Lasted
}
