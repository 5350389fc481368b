package gate

import (
	"slices"

	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A result waits if it has too few runs to be significant, and is far worse than the baseline. It then stays out of the
// baseline, and is tested again with the next results. Leaving out every result that looks worse would narrow the
// baseline and cause false alarms, so the waiting results join it when an ordinary one follows.
//
// A young baseline has too few nights for the test to be trusted, and one bad night in it would blind the test. So a
// result that is far worse waits even if it has enough runs, and never joins such a baseline.
const (
	farFactor  = 1.5
	maxWaiting = 4 // how many earlier results are tested with the current one, or join the baseline
	matureSize = 3 // a baseline of fewer nights is young
)

func areFarApart(a, b float64) bool { return max(a, b) > farFactor*min(a, b) }

// decideWait sets s.waits, given the comparison of the current runs alone. It reports whether it added earlier runs to
// them.
func (s *series) decideWait(comparison *compare.Comparison) bool {
	r := s.cell.Result(s.measure.Name)
	if r == nil || r.A.N == 0 || r.B.N == 0 || r.NotComparable != "" {
		return false
	}
	if comparison.CanDiffer(r) && (r.Differs || !s.isYoung()) {
		return false
	}
	s.waits = s.isFarWorse(float64(r.A.Median), float64(r.B.Median))
	if !s.waits {
		return false
	}
	s.pooled = s.waitingOrWorse()
	if s.now.night.Simulated {
		s.pooled = s.withoutRepeats(s.pooled, s.now.runs)
	}
	s.sides[1] = slices.Concat(s.now.runs, runsOf(s.pooled))
	return len(s.pooled) > 0
}

func (s *series) isFarWorse(usual, now float64) bool {
	return s.measure.Worse(now-usual) && areFarApart(usual, now) && s.exceedsMinChange(usual, now)
}

func (s *series) exceedsMinChange(usual, now float64) bool {
	return now > usual+s.margin(usual) || now < usual-s.margin(usual)
}

// isStillWorse reports whether a result that looks worse continues the flagged ones before it. With too few runs or
// a young baseline, it ends a regression only within the minimum change. Otherwise a regression's luckiest runs would
// become the baseline.
func (s *series) isStillWorse(r *compare.Result, comparison *compare.Comparison) bool {
	usual, now := float64(r.A.Median), float64(r.B.Median)
	hasTooFewRuns := len(s.pendingWith(index.Change.IsWorse)) > 0 && !comparison.CanDiffer(r)
	if hasTooFewRuns || (len(s.pending) > 0 && s.isYoung()) {
		return s.exceedsMinChange(usual, now)
	}
	return s.resembles(now, usual, s.pendingWith(isFlagged)...)
}

// isYoung reports whether the baseline has too few distinct nights. The hits on the leader are few in every night, and
// must collect all that they can.
func (s *series) isYoung() bool {
	good := s.good
	if s.now.night.Simulated {
		good = s.withoutRepeats(good, nil)
	}
	return !s.leaderHits && len(good) < matureSize
}

func isWaiting(c index.Change) bool { return c.Waiting }

// waitingOrWorse returns the earlier results with which a waiting one is tested.
func (s *series) waitingOrWorse() []*result {
	return latest(s.pendingWith(func(c index.Change) bool { return c.Waiting || c.IsWorse() }), maxWaiting)
}

// endWait adds the latest waiting results to the baseline, unless it is young or they were part of a regression. A
// suspect or undecided one stays out too, as it would blind the test.
func (s *series) endWait() {
	waiting := s.pendingWith(isWaiting)
	worse := s.pendingWith(index.Change.IsWorse)
	switch {
	case len(waiting) == 0:
	case len(worse) > 0:
		s.witnesses = append(s.witnesses, latest(worse, 1)...)
	case !s.isYoung():
		waiting = slices.DeleteFunc(waiting, func(r *result) bool {
			change := r.change(s.test)
			return r.failed || change.Suspect || change.Unknown
		})
		s.good = append(s.good, latest(waiting, maxWaiting)...)
	}
}
