package gate

import (
	"iter"
	"slices"

	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A candidate is an earlier result that a series may use.
type candidate struct {
	*result
	stored       index.Change // what its own night found
	wasRegressed bool         // a regression of its configuration may have included the series' measure
	isContinued  bool         // the result after it was worse than the same baseline
}

// A usage is what a series does with a candidate.
type usage int

const (
	useNothing    usage = iota // it lacks the measure
	useDisturbed               // other work spoiled it
	useUnusable                // it is unreadable, or has another definition of the measure
	useAsBoundary              // it was accepted without a hit on the leader, so earlier hits have the old level
	useFailed                  // it failed a check or missed a threshold
	useResult
)

// selectRecent sets s.recent to the latest results that have the measure, as far back as a full baseline needs.
func (c *comparer) selectRecent(s *series, now *result, earlier []*result) {
	ordinary := 0
	for e := range s.candidates(earlier) {
		c.load(e.result)
		if reason := s.restartReason(e.result, now); reason != "" {
			c.note("New baseline, as "+reason, now.shortName)
			s.restarted = true
			continue
		}
		e.addValuesOf(s.measure)
		if e.dropStarved() {
			c.note("Left out, as they were disturbed", "earlier runs of "+now.shortName)
		}
		e.result = s.view(e.result)
		s.sporadic = s.sporadic || s.lacksValuesByChance(e.result)
		use := s.usageOf(e)
		switch use {
		case useDisturbed:
			s.wasStarved = true
		case useUnusable:
			s.leftOut = true
		case useFailed:
			c.note("Left out, as they failed a check or missed a threshold", "earlier results of "+now.shortName)
			s.recent = append(s.recent, e.result)
		case useResult:
			s.recent = append(s.recent, e.result)
			if e.isOrdinary() {
				ordinary++
			}
		}
		if use != useAsBoundary && s.beginsDefault(e) {
			s.first = e.result
		}
		if use == useAsBoundary || s.first != nil {
			s.witnesses = append(s.witnesses, e.result)
			break
		}
		if e.fillsBaseline(ordinary) {
			break
		}
	}
	slices.Reverse(s.recent)
}

// candidates yields the earlier results, the newest first. It skips those of a regression that did not test the
// measure, which may have been worse too.
func (s *series) candidates(earlier []*result) iter.Seq[candidate] {
	return func(yield func(candidate) bool) {
		stillRegressed := true
		var e candidate
		for _, r := range slices.Backward(earlier) {
			stillRegressed = stillRegressed && r.hasRegression()
			e = candidate{
				result:       r,
				stored:       r.change(s.test),
				wasRegressed: stillRegressed || (r.hasRegression() && r.leftUngated(s.test)),
				isContinued:  e.stored.WorseFor > 1,
			}
			if e.wasRegressed && e.stored.State == "" {
				continue
			}
			if !yield(e) {
				return
			}
		}
	}
}

func (s *series) usageOf(e candidate) usage {
	values := len(valuesOf(e.runs, s.measure))
	hasNoRuns := len(e.runs) == 0
	switch {
	case s.leaderHits && hasNoRuns && e.stored.State == index.ChangeAccepted:
		return useAsBoundary
	case e.starved && hasNoRuns:
		return useDisturbed
	case e.outdated && values < len(e.runs): // the runs that a new definition leaves unchanged are no random sample
		return useUnusable
	case e.unreadable && values == 0:
		return useUnusable
	case values == 0:
		return useNothing
	case e.stored.State == index.ChangeStarved:
		return useDisturbed
	case e.failed:
		return useFailed
	}
	return useResult
}

// lacksValuesByChance reports whether some runs of a sound result lack the measure, and its gate allowed that.
func (s *series) lacksValuesByChance(r *result) bool {
	isSound := !r.outdated && !r.failed
	return isSound && len(valuesOf(r.runs, s.measure)) < len(r.runs) && !r.night.lacksMeasure(s.measure)
}

// beginsDefault reports whether the candidate begins the baseline of a default measure that its release did not gate.
func (s *series) beginsDefault(e candidate) bool {
	isMeasured := s.leaderHits || len(valuesOf(e.runs, s.measure)) > 0
	wasGood := !e.failed && !e.wasRegressed && !e.isContinued
	return isMeasured && wasGood && e.leftUngated(s.test)
}

func (c candidate) isOrdinary() bool { return !isPending(c.stored) && c.stored.BetterFor == 0 }

// fillsBaseline reports whether that many ordinary results, down to the candidate, are enough. Older results are needed
// to tell whether one of an older release missed a regression.
func (c candidate) fillsBaseline(ordinary int) bool {
	if c.stored.MeasureName == "" {
		return ordinary >= 2*maxResults
	}
	return ordinary >= maxResults
}
