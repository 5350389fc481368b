package resultstest

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// periods recounts the share of unanswered operations in the worst gap between faults, and under the worst fault, for
// the whole load and for each client and kind.
func (rc *recount) periods() {
	if len(rc.injections) < 2 {
		return
	}
	gaps := rc.gapsBetweenEntries()
	rated := rc.opsForRates()
	for _, slice := range append([]results.Slice{{}}, rc.s.Slices...) {
		if slice.Label != "" && slice.Label != results.ByClient {
			continue
		}
		ops := slices.DeleteFunc(slices.Clone(rated), func(o *history.Op) bool {
			return (slice.Name != "" && o.Client != slice.Name) || (slice.Kind != "" && o.Kind.String() != slice.Kind)
		})
		selector := measure.SelectorOf(slice).String()
		during, after := rc.storedUnanswered(selector)

		want := rc.percentUnanswered(ops, rc.part("after"))
		got := max(want, after)
		for _, gap := range gaps {
			within := func(o *history.Op) bool { return gap.from < o.Due && o.Return < gap.to }
			want = max(want, rc.percentUnanswered(ops, within))
		}
		rc.is("the worst unanswered"+selector+" after a fault", got, want)

		// A fault also counts together with its outages and its node's return, which can only raise the value.
		got = max(during, rc.percentUnanswered(ops, rc.part("during")))
		if least := rc.worstUnderFault(ops); got < least-1e-6 {
			rc.wrong = append(rc.wrong, fmt.Sprintf("the worst unanswered%s under a fault is %v, recounted at least %v",
				selector, got, least))
		}
	}
}

// gapsBetweenEntries returns the times from a heal to the next injection in which no entry has begun and not ended.
func (rc *recount) gapsBetweenEntries() (gaps []away) {
	for _, k := range rc.injections {
		next := never
		begun := map[int]bool{}
		unfinished := map[int]bool{}
		for i, other := range rc.injections {
			entry := rc.info.Planned[i].Entry
			if other.acted > k.healed {
				next = min(next, other.acted)
			}
			begun[entry] = begun[entry] || other.acted <= k.healed
			unfinished[entry] = unfinished[entry] || other.healed > k.healed
		}
		maps.DeleteFunc(begun, func(entry int, hasBegun bool) bool { return !hasBegun || !unfinished[entry] })
		if next != never && len(begun) == 0 {
			gaps = append(gaps, away{from: k.healed, to: next})
		}
	}
	return gaps
}

// worstUnderFault returns the highest percentage of unanswered operations under one injection. It skips intermittent
// faults.
func (rc *recount) worstUnderFault(ops []*history.Op) (percent float64) {
	for i, k := range rc.injections {
		isOfQueue := func(p summary.Planned) bool { return p.Continues && p.Queue == rc.info.Planned[i].Queue }
		overlaps := func(o *history.Op) bool { return o.Due <= rc.until(k) && o.Return >= k.acted }
		hungBefore := func(o *history.Op) bool { return overlaps(o) && o.Due < k.acted-50*time.Millisecond }
		if slices.ContainsFunc(rc.info.Planned, isOfQueue) {
			continue
		}
		if k.acted == rc.injectedAt {
			percent = max(percent, rc.percentUnanswered(ops, overlaps))
			continue
		}
		// A later fault may lack those that were in flight. The lower bound has only the answered ones.
		counted := func(o *history.Op) bool { return overlaps(o) && (!hungBefore(o) || rc.wasAnswered(o)) }
		percent = max(percent, rc.percentUnanswered(ops, counted))
	}
	return percent
}

// percentUnanswered returns 0 if no operation is wanted.
func (rc *recount) percentUnanswered(ops []*history.Op, wanted func(*history.Op) bool) float64 {
	var sent, unanswered float64
	for _, o := range ops {
		if !wanted(o) {
			continue
		}
		sent++
		if !rc.wasAnswered(o) {
			unanswered++
		}
	}
	return 100 * unanswered / math.Max(1, sent)
}

// storedUnanswered returns the summary's worst percentages of a slice. Each is 0 if it has none.
func (rc *recount) storedUnanswered(selector string) (during, after float64) {
	value := func(values results.SliceValues) float64 {
		if v := values[selector]["errors_%"]; v != nil {
			return *v
		}
		return 0
	}
	for _, k := range rc.s.Injections {
		during = max(during, value(k.Worst.During), value(k.Worst.WithReturn))
		after = max(after, value(k.Worst.After))
	}
	return during, after
}
