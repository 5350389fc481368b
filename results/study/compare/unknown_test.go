package compare

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/judge/measure"
)

// outageCell returns a cell whose runs have the same value in three measures of outages. A 0 is uncertain.
func outageCell(a, b []float64) *Cell {
	cell := new(Cell)
	for side, values := range [][]float64{a, b} {
		for i, v := range values {
			cell.Runs[side] = append(cell.Runs[side], Run{
				Seed: uint64(100*side + i),
				Marked: map[string]measure.Reading{
					measure.Downtime: {State: measure.Unclear, Value: v, Low: v, High: v + 1000},
				},
				Values: map[string]float64{measure.TimeToRecover: v, measure.Unavailability: v, measure.Downtime: v},
			})
		}
	}
	return cell
}

// isUnknownByDefault reports whether compare without --measure ends as unknown.
func isUnknownByDefault(cells []*Cell) bool {
	c := &Comparison{Cells: cells}
	c.computeResults(nil)
	return !c.Regression && c.ExplainTooFewRuns() != ""
}

func TestSeveralFarLongerOutagesPassNoGate(t *testing.T) {
	for name, tc := range map[string]struct {
		usual, long     float64
		longRuns, cells int
		want            bool
	}{
		"four of twelve":           {1500, 8000, 4, 1, true},
		"three may be chance":      {1500, 8000, 3, 1, false},
		"so may four in two cells": {1500, 8000, 4, 2, false},
		"but not five":             {1500, 8000, 5, 2, true},
		"half as long again":       {1500, 2300, 4, 1, true},
		"less than that":           {1500, 2200, 4, 1, false},
		"gaps below a second":      {50, 900, 4, 1, false},
	} {
		var a []float64
		for i := range 12 {
			a = append(a, tc.usual-float64(i))
		}
		cells := []*Cell{outageCell(a, append(slices.Repeat([]float64{tc.long}, tc.longRuns), a[tc.longRuns:]...))}
		for len(cells) < tc.cells {
			cells = append(cells, outageCell(a, a))
		}
		if got := isUnknownByDefault(cells); got != tc.want {
			t.Errorf("%s: got unknown=%t, want %t", name, got, tc.want)
		}
	}
}

// A nightly gate must be able to pass once its unclear gaps have been accepted.
func TestUsualUnclearGapsStopOnlyAComparisonThatNamesThem(t *testing.T) {
	m, err := measure.Find(measure.Downtime)
	require.NoError(t, err)
	for name, tc := range map[string]struct {
		gate       *Gate
		certainInA int
		want       bool
	}{
		"compare":            {nil, 0, true},
		"a gate":             {&Gate{Family: Primary}, 0, false},
		"new gaps in a gate": {&Gate{Family: Primary}, 6, true},
	} {
		cell := outageCell(make([]float64, 6), make([]float64, 6))
		cell.Only = []measure.Measure{m}
		cell.Gate = tc.gate
		for i := range tc.certainInA {
			cell.Runs[0][i].Marked = nil
		}
		CompareCells([]*Cell{cell})
		if got := cell.Results[0].Unknown; got != tc.want {
			t.Errorf("%s: got unknown=%t, want %t", name, got, tc.want)
		}
	}
}

func TestUsualUnclearGapsPassAComparisonThatDoesNotNameThem(t *testing.T) {
	m, err := measure.Find(measure.Downtime)
	require.NoError(t, err)
	cell := outageCell(make([]float64, 6), make([]float64, 6))
	cell.Only = []measure.Measure{m}
	(&Comparison{Cells: []*Cell{cell}}).computeResults(nil)
	r := cell.Results[0]
	assert.False(t, r.Unknown, "want only a reason")
	assert.NotEmpty(t, r.NotComparable, "want only a reason")
}

// Such a result must wait for more runs, which a gate does only with comparable ones.
func TestOutagesThatAreAllLongAreComparable(t *testing.T) {
	cells := []*Cell{outageCell([]float64{1001, 1002, 1003, 1004, 1005, 1006}, []float64{8001, 8002})}
	(&Comparison{Cells: cells}).computeResults(nil)
	if reason := cells[0].Results[0].NotComparable; reason != "" {
		t.Errorf("got the reason %q, want none", reason)
	}
}

// Equal sides look most different if one run in six has a long outage, as when a random target is the leader.
func TestTwelveEqualCellsAreSeldomUnknown(t *testing.T) {
	const trials, cells, repeats = 2000, 12, 12
	m, err := measure.Find(measure.TimeToRecover)
	require.NoError(t, err)
	rng := rand.New(rand.NewPCG(1, 1))
	oneBlock := []rankTest{newRankTest([2][]string{make([]string, repeats), make([]string, repeats)})}
	unknown := map[int]bool{}
	uncorrected := map[int]bool{}
	for i := range trials * cells {
		r := Result{of: m, A: Sample{N: repeats}, B: Sample{N: repeats}, tests: oneBlock}
		for run := range 2 * repeats {
			ms := 100 + 50*rng.Float64()
			if rng.IntN(6) == 0 {
				ms *= 12
			}
			r.Values[run%2] = append(r.Values[run%2], ms)
		}
		r.markUnknown(cells)
		if r.Unknown {
			unknown[i/cells] = true
		}
		if r.Suspect {
			uncorrected[i/cells] = true
		}
	}
	t.Logf("%d of %d comparisons are unknown, and %d without the correction", len(unknown), trials, len(uncorrected))
	assert.LessOrEqual(t, len(unknown), trials/100, "want at most 1 %, and at least 10 %")
	assert.GreaterOrEqual(t, len(uncorrected), trials/10, "want at most 1 %, and at least 10 %")
}

// At a low rate, a run that ends without a majority has a finite outage, which is a lower bound.
func TestOutagesOfRunsThatEndWithoutService(t *testing.T) {
	m, err := measure.Find(measure.Outage)
	require.NoError(t, err)
	runs := func(state measure.State, ms float64) (all []Run) {
		for i := range 6 {
			v := ms + float64(i)
			run := Run{Seed: uint64(v), Values: map[string]float64{}}
			run.setReading(m.Name, measure.Reading{State: state, Value: v, Low: v, High: v})
			all = append(all, run)
		}
		return all
	}
	for name, tc := range map[string]struct {
		a, b           []Run
		wantRegression bool
	}{
		"both, and B has a longer failover": {runs(measure.AtLeast, 1500), runs(measure.AtLeast, 6000), true},
		"both, with equal failovers":        {runs(measure.AtLeast, 1500), runs(measure.AtLeast, 1500), false},
		"only B":                            {runs(measure.Exact, 1500), runs(measure.AtLeast, 100), true},
		"only A":                            {runs(measure.AtLeast, 100), runs(measure.Exact, 1500), false},
	} {
		for _, gate := range []*Gate{nil, {Family: Primary}} {
			cell := &Cell{Runs: [2][]Run{tc.a, tc.b}, Only: []measure.Measure{m}, Gate: gate}
			CompareCells([]*Cell{cell})
			if got := cell.Results[0].Regression; got != tc.wantRegression {
				t.Errorf("%s, gate=%t: got regression=%t, want %t", name, gate != nil, got, tc.wantRegression)
			}
		}
	}
}
