package compare

import (
	"errors"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results/archive"
)

// A Gate says how CompareCells tests a cell against its own history. Such a cell's results have no interval and no
// smallest detectable difference.
type Gate struct {
	Family Family
	// MinChange is the share of A's values by which B must differ significantly.
	MinChange float64
	// WasWorse is set if the previous comparison found a regression. The test of whether it lasts was then not picked
	// from many, so it needs no correction.
	WasWorse bool
}

// FromRecord returns the run of a record, or an error if its measurements do not count.
func FromRecord(dir string, record archive.Record) (Run, error) {
	run, why := runOf(dir, record, nil)
	if why != "" {
		return Run{}, errors.New(why)
	}
	return run, nil
}

// matchBaseline gives A's median the mix of circumstances that B has. Otherwise a night that is worse in each of them
// could have the better median.
func (r *Result) matchBaseline(blocks stats.Blocks) {
	var expected []float64
	for _, b := range blocks {
		expected = append(expected, slices.Repeat([]float64{stats.Median(b[0])}, len(b[1]))...)
	}
	if r.Test == alignedRanks {
		r.A.Median = Number(stats.Median(expected))
		r.Difference = r.B.Median - r.A.Median
	}
}

// requireMinChange repeats the test with A moved towards B by the minimum change. Comparing the medians would not do:
// with few runs, a change that is significant by chance is nearly always large too.
func (r *Result) requireMinChange() {
	if r.side == 0 {
		return
	}
	moved := r.rankedValues(0)
	for i, v := range moved {
		if !math.IsInf(v, 0) {
			moved[i] = v * (1 + float64(r.side)*r.gate.MinChange)
		}
	}
	p, side := r.rankTest(moved, r.rankedValues(1))
	if side != r.side {
		p, r.belowMinChange = 1, r.TestP <= stats.Level
	}
	if r.TestP = max(r.TestP, p); r.Test == mannWhitney {
		r.P = r.TestP
	}
}

// wasWorse reports whether the result follows a regression.
func (r *Result) wasWorse() bool { return r.gate != nil && r.gate.WasWorse }

// testCount returns the number of tests for which a regression of the result is corrected.
func (c *Comparison) testCount(r *Result) int {
	if r.wasWorse() {
		return 1
	}
	return c.Families[r.Family]
}
