package gate

import (
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// addGain takes in a result that was the nth better one in a row.
func (s *series) addGain(r *result, nth int) {
	if nth == 1 {
		s.gains = nil
	}
	if s.gains = append(s.gains, r); nth >= index.LastingGain {
		s.good = s.gains
		s.gains = nil
		s.levelSince = s.good[0].night.Started
	}
}

// isGain reports whether the current result begins or continues a gain that the store can be held to.
func (s *series) isGain(r *compare.Result) bool {
	if r.Regression || s.measure.Worse(float64(r.Difference)) || r.NotComparable != "" {
		return false
	}
	isBetter := r.Differs || s.standsOut(r) || s.resembles(float64(r.B.Median), float64(r.A.Median), s.gains...)
	return isBetter && s.onUsualMachine()
}

// onUsualMachine reports whether most of the baseline ran on the same kind of machine as the current result.
func (s *series) onUsualMachine() bool {
	same := 0
	for _, r := range s.good {
		if machineKind(r) == machineKind(s.now) {
			same++
		}
	}
	return s.now.night.Simulated || 2*same > len(s.good)
}

func machineKind(r *result) [3]string {
	where := r.runs[0].Where
	return [3]string{where["machine's processor"], where["machine's processors"], where["machine's file system"]}
}

// withMoreErrors returns the configurations that have significantly more errors. Failing fast is no gain.
func withMoreErrors(all []*series) map[*index.Group]bool {
	more := map[*index.Group]bool{}
	for _, s := range all {
		if r := s.cell.Result(measure.Errors); r != nil && r.TestP <= stats.Level && r.Difference > 0 {
			more[s.now.Group] = true
		}
	}
	return more
}
