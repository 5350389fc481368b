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

// gone reports whether an observed cluster was down when the load of an inconclusive run ended, and answered no final
// read. What its watch had delivered before does not show that it kept anything.
func gone(s *results.Summary, f results.Findings) bool {
	away := f.Away()
	return slices.Contains(s.Words, parts.ObservedTopology) && s.Verdict == results.StatusHarness &&
		s.Stages.Final.OK == 0 && away != nil && away.Lasted
}
