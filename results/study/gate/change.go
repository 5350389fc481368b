package gate

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// newChange returns what the index stores of a series.
func (c *comparer) newChange(s *series, r *compare.Result, comparison *compare.Comparison, gain bool) index.Change {
	change := index.Change{
		Configuration: s.now.Name, ShortName: s.now.shortName, Measure: s.title(), MeasureName: s.measure.Name,
		Cell: s.worstCell(), Advisory: s.advisory, Runs: [2]int{r.A.N, r.B.N}, Medians: r.Medians(),
		Difference: r.ChangeText(), LeaderHits: s.leaderHits, FirstNights: s.referenceNights(), Drift: s.hasDrifted(),
	}
	s.describeGaps(&change, r)
	if n := len(s.pending); n > 0 {
		previous := s.pending[n-1].change(s.test) // the first pending night may have been deleted
		change.WorseFor = previous.WorseFor
		change.Since = previous.Since
	}
	e := c.evidenceOf(s, r, comparison, gain)
	state := decideState(e)
	s.storeState(&change, state, e)
	if state < stateUndecided {
		change.Recovery = s.recovery(e)
	}
	change.Conclusion = s.conclusion(change, state, e, r, comparison) + s.remarksOn(state)
	return change
}

// storeState sets the fields from which later nights select their baseline.
func (s *series) storeState(change *index.Change, state state, e evidence) {
	change.State = index.ChangePassed
	switch state {
	case stateWorseDisturbed:
		change.State = index.ChangeStarved
	case stateAccepted:
		change.State = index.ChangeAccepted
	case stateWorse:
		change.State = index.ChangeWorse
		change.Regression = !s.advisory
		change.Trend = s.trend()
		s.countAsWorse(change)
	case stateHeldBack, stateUndecided, stateUndecidedDisturbed:
		change.State = index.ChangeUndecided
		change.Waiting = e.waits
		change.Suspect = e.suspect || !e.waits
		change.Unknown = state != stateHeldBack && !s.advisory
		change.Disturbed = state == stateUndecidedDisturbed
		s.countAsWorse(change)
	case stateGain:
		change.BetterFor = len(s.gains) + 1
		// A gain begins on evidence that chance gives in most large matrices.
		change.Better = e.differs || change.BetterFor >= index.LastingGain
	case stateSame:
		change.Better = e.differs
	case stateTooFewRuns:
		change.State = index.ChangeUndecided
		change.Ordinary = !e.unresolved
	}
}

// countAsWorse adds the current night to the results in a row that were worse.
func (s *series) countAsWorse(change *index.Change) {
	change.WorseFor++
	change.Since = cmp.Or(change.Since, s.now.night.label())
}

// conclusion words the state. Whatever passes is the same, unless it is better or accepted.
func (s *series) conclusion(
	change index.Change, state state, e evidence, r *compare.Result, comparison *compare.Comparison,
) string {
	better := "better"
	if e.differs {
		better = comparison.Conclusion(r)
	}
	switch {
	case state == stateWorseDisturbed, state == stateUndecidedDisturbed:
		return "undecided: the runs were disturbed"
	case state == stateAccepted:
		return "accepted as the new normal"
	case state == stateWorse:
		return comparison.Conclusion(r) + " since the night " + change.Since
	case state == stateUndecided && e.notComparable:
		return "undecided: " + r.NotComparable
	case state == stateUndecided && e.large:
		return "undecided: a large change, but not significant"
	case state == stateUndecided:
		return "undecided: it has not recovered since the night " + change.Since
	case state == stateGain && !change.Better:
		return fmt.Sprintf("same; perhaps better for %d of the %d nights that make a new normal", change.BetterFor, index.LastingGain)
	case state == stateGain:
		return fmt.Sprintf("%s; for %d of the %d nights that make a new normal", better, change.BetterFor, index.LastingGain)
	case change.Better:
		return better
	case state == stateHeldBack, e.staysWorse && e.unresolved:
		return "same; left out of the baseline"
	case state == stateTooFewRuns:
		return "same, as far as these runs show"
	}
	return "same (" + comparison.Conclusion(r) + ")"
}

// remarksOn returns what follows the conclusion of a result that does not pass, each after a semicolon.
func (s *series) remarksOn(state state) (text string) {
	if state < stateUndecided {
		return ""
	}
	if s.advisory && state != stateAccepted {
		text += "; not gated"
	}
	switch {
	case s.stretch == nil:
	case s.stretch.isDrift:
		text += "; a slow drift since the night " + s.stretch.before[0].night.label()
	default:
		text += "; tested with " + human.CountOf(len(s.stretch.earlier), "earlier night")
	}
	return text
}

// currentRuns returns the runs of the current result, with the SLO of the comparison.
func (s *series) currentRuns() []compare.Run { return s.cell.Runs[1][:len(s.now.runs)] }

// worstCell returns the name of the current cell with the worst value.
func (s *series) worstCell() (name string) {
	var worst float64
	for _, run := range s.currentRuns() {
		v, ok := run.Values[s.measure.Name]
		if ok && (name == "" || s.measure.Worse(v-worst)) {
			name = filepath.Base(run.Dir)
			worst = v
		}
	}
	return name
}
