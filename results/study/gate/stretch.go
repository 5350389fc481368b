package gate

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// A stretch is two or more nights of a series, up to the current one. Together they can show a change that is too
// small for one night, or that came so slowly that the baseline has followed it.
type stretch struct {
	before  []*result // the results of the reference that precede it
	earlier []*result // its own results, without the current one
	sides   [2][]compare.Run
	test    *compare.Result
	isDrift bool // the baseline has followed it
}

// stretchesFactor corrects for testing many stretches, night after night. They overlap, so it is far below their
// number. With very few runs a night, most of them are too short to be significant. A minimum change
// within the noise absorbs none of what chance gives, so it needs a stronger correction.
func (s *series) stretchesFactor() int {
	factor := min(4, len(s.now.runs))
	if s.minChange < usualNoise {
		return 4 * factor
	}
	return factor
}

// findWorseStretch returns the stretch that is most significantly worse than the reference before it. It returns nil
// unless there is one, and the current result is nearer to it than to those nights. tests is the size of the family.
func (s *series) findWorseStretch(tests int) *stretch {
	first, later := s.splitAtReference()
	if !s.exceedsAnyStart(first) {
		return nil
	}
	all := slices.Concat(first, later)
	var best *stretch
	for begin := 1; begin < len(all); begin++ {
		before := first[:min(begin, len(first))]
		earlier := all[begin:]
		if !s.isWorseBy(1, s.median(before...), s.medianWith(earlier)) { // it is far cheaper than the test
			continue
		}
		t := s.testStretch(before, earlier)
		if t.test != nil && t.test.Regression && (best == nil || t.test.TestP < best.test.TestP) {
			best = t
		}
	}
	if best == nil {
		return nil
	}
	best.test.TestCorrected = best.test.TestP * compare.Number(s.stretchesFactor()*tests)
	isSignificant := best.test.TestCorrected <= stats.Level
	nights := append(slices.Clone(best.earlier), s.now)
	if !isSignificant || !s.resembles(s.median(s.now), s.median(best.before...), nights...) {
		return nil
	}
	beginsInBaseline := !best.earlier[0].night.Started.After(s.good[len(s.good)-1].night.Started)
	best.isDrift = beginsInBaseline || !s.isWorseBy(1, s.median(s.good...), s.median(s.now))
	return best
}

// medianWith returns the median of the earlier results and the current one.
func (s *series) medianWith(earlier []*result) float64 {
	return s.median(append(slices.Clone(earlier), s.now)...)
}

// splitAtReference returns the results of the reference, and the good and pending ones after it. Identical simulated
// runs count once.
func (s *series) splitAtReference() (first, later []*result) {
	if len(s.reference) == 0 {
		return nil, nil
	}
	end := s.reference[len(s.reference)-1].night.Started
	later = slices.Concat(s.good, latest(s.pending, maxResults))
	later = slices.DeleteFunc(later, func(r *result) bool { return !r.night.Started.After(end) })
	if !s.now.night.Simulated {
		return s.reference, later
	}
	first = s.withoutRepeats(s.reference, nil)
	return first, s.withoutRepeats(later, slices.Concat(runsOf(first), s.now.runs))
}

// exceedsAnyStart reports whether the current result is worse than the first few of the results, for any number of
// them. Otherwise it resembles no stretch that is worse, which spares most nights the tests.
func (s *series) exceedsAnyStart(first []*result) bool {
	now := s.median(s.now)
	for i := range first {
		if s.isWorseBy(1, s.median(first[:i+1]...), now) {
			return true
		}
	}
	return false
}

// testStretch tests the earlier results and the current one against those before.
func (s *series) testStretch(before, earlier []*result) *stretch {
	t := &stretch{before: before, earlier: earlier}
	t.sides = [2][]compare.Run{runsOf(before), slices.Concat(s.now.runs, runsOf(earlier))}
	cell := s.newCell()
	cell.Runs = t.sides
	compare.CompareCells([]*compare.Cell{cell})
	t.test = cell.Result(s.measure.Name)
	return t
}

// hasDrifted reports whether the series is worse in a stretch that its baseline has followed.
func (s *series) hasDrifted() bool { return s.stretch != nil && s.stretch.isDrift }
