package gate

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// Unless the file sets slo, each run has its own SLO. A comparison judges all runs by the strictest one, and drops the
// others if they have only a summary.

func (r *result) setsSLO() bool { return len(r.Cells[0].Flags[measure.SLO]) > 0 }

// canBeJudgedLike reports whether all runs of the result have the SLO of the other one, or their operations.
func (r *result) canBeJudgedLike(other *result) bool {
	return !slices.ContainsFunc(r.runs, func(run compare.Run) bool {
		if run.Values[measure.SLO] == other.runs[0].Values[measure.SLO] {
			return false
		}
		_, err := os.Stat(filepath.Join(run.Dir, results.OpsFile))
		return err != nil
	})
}

// needsSLO reports whether the comparison dropped runs for their own SLO, and too few remain for any change to be
// significant.
func (s *series) needsSLO(comparison *compare.Comparison) bool {
	r := s.cell.Result(s.measure.Name)
	if r == nil || s.stretch != nil || s.measure.Name == measure.SLO || s.now.setsSLO() {
		return false
	}
	a := len(valuesOf(s.sides[0], s.measure))
	b := len(valuesOf(s.sides[1], s.measure))
	return a > 0 && b > 0 && r.A.N+r.B.N < a+b && !comparison.CanDiffer(r)
}
