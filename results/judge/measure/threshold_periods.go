package measure

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// With several faults, the phase "during" also has the healthy time between them, and "after" lacks the recovery from
// all but the last. So a limit on such a phase must also hold in each of its periods.

// judgeEachPeriod judges a threshold by the worst period of each slice that it selects.
func (t Threshold) judgeEachPeriod(o Outcome, election time.Duration) check.Result {
	m, ok := findPeriodMeasure(t.Measure)
	if !ok {
		return check.Result{Verdict: check.Valid}
	}
	for _, s := range t.Measure.impliedSelectors(o) {
		if r := t.judgeWorstPeriod(o, m, s, t.limitFor(election)); r.Verdict != check.Valid {
			return r
		}
	}
	return check.Result{Verdict: check.Valid}
}

// impliedSelectors returns the slices on which a limit on the measure holds. For *, these are each slice and their
// unions. If a union misses a limit, so does its worst slice, even if that has too few operations to show it.
func (m Measure) impliedSelectors(o Outcome) (all []Selector) {
	if m.whole == nil {
		return []Selector{{}}
	}
	s := m.selector
	selectors := []Selector{s}
	if s.Kind == anyName {
		selectors = append(selectors, Selector{Label: s.Label, Name: s.Name})
	}
	if s.Name == anyName {
		selectors = append(selectors, Selector{Kind: s.Kind})
	}
	for _, wanted := range selectors {
		for i := range o.Slices {
			if wanted.Matches(&o.Slices[i]) {
				all = append(all, SelectorOf(o.Slices[i]))
			}
		}
	}
	if (s.Label == "" || s.Name == anyName) && (s.Kind == "" || s.Kind == anyName) {
		all = append(all, Selector{})
	}
	return all
}

// judgeWorstPeriod judges the threshold by the stored values of one slice.
func (t Threshold) judgeWorstPeriod(o Outcome, m periodMeasure, s Selector, limit float64) check.Result {
	title := strings.TrimSuffix(t.Measure.Whole().Title(), m.phase.name) + s.String()
	subject := func(w worstPeriod) string { return title + " " + w.describe(o) }
	if w, found := m.worstIn(o, s); found && !t.keeps(w.value, limit) {
		if math.IsInf(w.value, 1) {
			return result(check.Invalid, subject(w)+": "+cmp.Or(m.ofLoad.never, NoAnswer))
		}
		unit := m.ofLoad.Unit
		missed := result(check.Invalid, subject(w)+" was "+human.FormatApartFrom(unit, w.value, limit))
		return t.withLimit(missed, ", ", human.FormatApartFrom(unit, limit, w.value))
	}
	if !m.ofPhase.OmitsUnanswered || t.hasLimitOnUnanswered(newScope(*m.ofPhase.ops, s)) {
		return check.Result{Verdict: check.Valid}
	}
	if w, found := t.periodHiddenByUnanswered(o, m, s, limit); found {
		return result(check.Invalid, subject(w)+" leaves out too many operations that got no answer",
			"limit unanswered if that is acceptable")
	}
	return check.Result{Verdict: check.Valid}
}

// periodHiddenByUnanswered returns a period that meets a limit on a latency only because that leaves out its unanswered
// operations.
func (t Threshold) periodHiddenByUnanswered(
	o Outcome, latency periodMeasure, s Selector, limit float64,
) (w worstPeriod, found bool) {
	name := latency.ofLoad.Name + " all"
	if !latency.ofLoad.isQuantile {
		name = Errors
		limit = 100 * NotableShare
		t.Equal = true
	} else if short := latency.ofLoad.Short; short != "" {
		name = short + " all"
	}
	w, found = periodMeasures()[name+latency.phase.name].worstIn(o, s)
	return w, found && !t.keeps(w.value, limit)
}

// hasLimitOnUnanswered reports whether another threshold limits all unanswered operations of the scope.
func (t Threshold) hasLimitOnUnanswered(own opScope) bool {
	return slices.ContainsFunc(t.beside, func(other Threshold) bool {
		scope, ok := other.unansweredScope()
		return ok && scope.includes(own)
	})
}

// describe names the period, as in "under the fault at 30.0 s".
func (w worstPeriod) describe(o Outcome) string {
	k := o.Injections[w.injection]
	switch w.kind {
	case AfterFault:
		return fmt.Sprintf("after the heal at %.1f s", orNaN(k.Healed))
	case WithReturn:
		return fmt.Sprintf("under the fault at %.1f s and its node's return", orNaN(k.Acted))
	}
	return fmt.Sprintf("under the fault at %.1f s", orNaN(k.Acted))
}

// judgeTotalAfterFaults judges a threshold on a total of the phase "after" together with the gaps between faults.
// Judging each gap alone would let a harmless fault divide the total.
func (t Threshold) judgeTotalAfterFaults(o Outcome, election time.Duration) check.Result {
	m := t.Measure
	gaps := FaultGaps(o.Injections)
	if m.within == nil || *m.within != afterPhase || len(gaps) == 0 {
		return check.Result{Verdict: check.Valid}
	}
	total := func(o Outcome, last float64, downtimeOf func(Outcome, phase) float64) (sum float64) {
		for _, gap := range gaps {
			if m.IsDowntime {
				sum += downtimeOf(o.beforeEndOf(gap), phases[0])
			} else {
				sum += float64(results.Leaders{List: o.Leaderships}.ChangesBetween(gap.From, gap.To))
			}
		}
		if math.IsNaN(last) { // the phase is too short
			return sum
		}
		return sum + last
	}
	t.Measure.Name = strings.TrimSuffix(m.Name, afterPhase.name) + " between and after the faults"
	t.Measure.of = func(o Outcome) (float64, int) {
		last, _ := m.of(o)
		return total(o, last, downtime), 0
	}
	if m.atMost != nil {
		t.Measure.atMost = func(o Outcome) float64 { return total(o, m.atMost(o), mostDowntime) }
	}
	return t.judgeWhole(o, election)
}

// beforeEndOf returns the outcome whose phase "before" is the gap. Like that phase, it then lacks the start of the next
// fault's outage.
func (o Outcome) beforeEndOf(gap FaultGap) Outcome {
	o.Warmup = gap.From
	o.FaultFrom = &gap.To
	return o
}

// firstWithPeriods is the first version of the definitions that has results.Injection.Worst.
const firstWithPeriods = 19

// lacksPeriods reports whether the threshold needs the values of periods, and the summary is too old to have them.
func (t Threshold) lacksPeriods(s results.Summary) bool {
	if s.Definitions == 0 || s.Definitions >= firstWithPeriods || t.valueOnly || !t.limitsWorse() {
		return false
	}
	m, ok := findPeriodMeasure(t.Measure)
	if !ok {
		return false
	}
	if m.phase == afterPhase {
		return len(FaultGaps(s.Injections)) > 0
	}
	faults := 0
	for _, k := range s.Injections {
		if k.TookEffect() && !k.Continues {
			faults++
		}
	}
	return faults > 1
}
