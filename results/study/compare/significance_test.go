package compare

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// pairedCell returns pairs of runs whose three leaders have very different latencies.
func pairedCell(t *testing.T, rng *rand.Rand, pairs int, slower float64) *Cell {
	m, err := measure.Find("p50")
	require.NoError(t, err)
	cell := &Cell{Only: []measure.Measure{m}}
	for side, factor := range []float64{1, slower} {
		for i := range pairs {
			v := []float64{40, 80, 300}[i%3] * factor * (1 + 0.02*rng.NormFloat64())
			cell.Runs[side] = append(cell.Runs[side], Run{Seed: uint64(i), Values: map[string]float64{m.Name: v}})
		}
	}
	return cell
}

func TestTheDesignChoosesTheTest(t *testing.T) {
	for _, tc := range []struct {
		name                     string
		pairs, tests, otherSeeds int
		inBlocks                 bool
		want                     string
	}{
		{"five pairs", 5, 1, 0, false, mannWhitney},
		{"six pairs", 6, 1, 0, false, alignedRanks},
		{"six pairs, corrected", 6, 2, 0, false, mannWhitney},
		{"nine pairs, corrected", 9, 12, 0, false, alignedRanks},
		{"no pairs", 9, 1, 9, false, mannWhitney},
		{"runs without a partner", 6, 1, 1, false, alignedRanks},
		{"rows of a matrix", 9, 1, 9, true, alignedRanks},
	} {
		var cells []*Cell
		for range tc.tests {
			cells = append(cells, pairedCell(t, rand.New(rand.NewPCG(1, 1)), tc.pairs, 1.3))
		}
		a := cells[0].Runs[0]
		b := cells[0].Runs[1]
		for i := range tc.otherSeeds {
			b[i].Seed += 100
			if tc.inBlocks {
				a[i].conditions = &conditions.Conditions{Block: fmt.Sprint("1.", i)}
				b[i].conditions = &conditions.Conditions{Block: fmt.Sprint("1.", i, ":n1,n2,n3")}
			}
		}
		c := CompareCells(cells)
		r := cells[0].Results[0]
		isPaired := tc.want == alignedRanks
		assert.Equal(t, tc.want, r.Test, "%s: want %s, and that only pairs show the regression", tc.name, tc.want)
		assert.Equal(t, isPaired, c.Regression,
			"%s: want %s, and that only pairs show the regression", tc.name, tc.want)
		assert.Equal(t, isPaired, r.Detectable < 100,
			"%s: want %s, and that only pairs show the regression", tc.name, tc.want)
		p := Number(stats.MannWhitney(r.Values[0], r.Values[1]).P)
		assert.Equal(t, p, r.P, "%s: want them from the unpaired %v", tc.name, p)
		assert.Equal(t, min(1, p*Number(tc.tests)), r.Corrected, "%s: want them from the unpaired %v", tc.name, p)
	}
}

// testedCell runs the tests of a cell without the intervals, which would take long.
func testedCell(cell *Cell, level float64) *Result {
	r := &Result{Measure: "p50", gate: cell.Gate}
	r.collectValues(cell, cell.design())
	r.chooseTests(level)
	r.runTests(r.Values)
	return r
}

func TestFewPlaceboComparisonsDiffer(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for _, nodes := range []string{"unequal", "equal"} {
		differing := 0
		for i := range 5000 {
			cell := pairedCell(t, rng, 6+i%10, 1)
			if nodes == "equal" {
				setValues(cell, func(int, int) float64 { return rng.Float64() })
			}
			if testedCell(cell, stats.Level).TestP <= stats.Level {
				differing++
			}
		}
		t.Logf("%s nodes: %d of 5000 differ", nodes, differing)
		assert.GreaterOrEqual(t, differing, 100)
		assert.LessOrEqual(t, differing, 300)
	}
}

func setValues(cell *Cell, value func(side, repeat int) float64) {
	for side, runs := range cell.Runs {
		for i, r := range runs {
			r.Values["p50"] = value(side, i)
		}
	}
}

func TestTheSmallerPDecides(t *testing.T) {
	for _, tc := range []struct {
		name          string
		pairs         int
		slower, level float64
		gate          *Gate
		leaders       int // 0 if the nodes are equal
		test          string
		p             float64
	}{
		{"only the pairs differ", 6, 1.3, 0.05, nil, 0, alignedRanks, 1.5 * 2 / 64},
		{"the sides do not overlap", 6, 20, 0.05, nil, 0, mannWhitney, 1.5 * 2 / 924},
		{"too few pairs", 5, 20, 0.05, nil, 0, mannWhitney, 2.0 / 252},
		{"too few pairs for the factor", 6, 1.3, 0.04, nil, 0, alignedRanks, 2.0 / 64},
		{"a gate of equal nodes", 6, 20, 0.05, new(Gate), 0, mannWhitney, 2.0 / 924},
		{"a gate with one leader", 6, 20, 0.05, new(Gate), 1, mannWhitney, 2.0 / 924},
		{"a gate with three leaders", 6, 20, 0.001, new(Gate), 3, mannWhitney, 1.5 * 2 / 924},
		{"a gate that is slower under each", 6, 1.3, 0.05, new(Gate), 3, alignedRanks, 1.5 * 2 / 216},
	} {
		cell := pairedCell(t, rand.New(rand.NewPCG(1, 1)), tc.pairs, tc.slower)
		cell.Gate = tc.gate
		for i := 0; i < tc.pairs && tc.leaders > 0; i++ {
			setup := results.Setup{NodesDiffer: true, FirstLeader: fmt.Sprint("n", i%tc.leaders)}
			for _, runs := range cell.Runs {
				runs[i].conditions = &conditions.Conditions{Setup: setup}
			}
		}
		r := testedCell(cell, tc.level)
		assert.Equal(t, tc.test, r.Test, tc.name)
		assert.InDelta(t, tc.p, float64(r.TestP), 1e-12, tc.name)
	}
}

// One kill in three hits the leader, and only those runs get slower. The medians are those of the other runs.
func TestTheShiftAgreesWithTheVerdict(t *testing.T) {
	cell := pairedCell(t, rand.New(rand.NewPCG(1, 1)), 36, 1)
	setValues(cell, func(side, i int) float64 {
		return [][2]float64{{1000, 5000}, {40, 40.5}, {42, 41.75}}[i%3][side]
	})
	c := CompareCells([]*Cell{cell})
	r := cell.Results[0]
	require.True(t, r.Regression, "want a regression with a difference of -0.25 and a shift of 1999.875")
	require.Equal(t, Number(-0.25), r.Difference,
		"want a regression with a difference of -0.25 and a shift of 1999.875")
	require.Equal(t, Number(1999.875), r.Shift, "want a regression with a difference of -0.25 and a shift of 1999.875")
	require.Positive(t, r.ShiftInterval[0], "want a regression with a difference of -0.25 and a shift of 1999.875")
	var table strings.Builder
	c.Table(&table)
	for _, text := range []string{table.String(), textOf(c), r.Sentence, fmt.Sprint(r.ShiftText())} {
		wantText(t, text, "+2.00 s", r.intervalText())
		if strings.Contains(text, "-0.25") {
			t.Errorf("got the difference of the medians, want the shift:\n%s", text)
		}
	}
}
