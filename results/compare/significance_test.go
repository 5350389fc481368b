package compare

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/reckon-bench/reckon/internal/result/conditions"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results/measure"
)

// pairedCell returns pairs of runs whose three leaders have very different latencies.
func pairedCell(t *testing.T, rng *rand.Rand, pairs int, slower float64) *Cell {
	m, err := measure.Find("p50")
	if err != nil {
		t.Fatal(err)
	}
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
		a, b := cells[0].Runs[0], cells[0].Runs[1]
		for i := range tc.otherSeeds {
			if b[i].Seed += 100; tc.inBlocks {
				a[i].conditions = &conditions.Conditions{Block: fmt.Sprint("1.", i)}
				b[i].conditions = &conditions.Conditions{Block: fmt.Sprint("1.", i, ":n1,n2,n3")}
			}
		}
		c, r, isPaired := CompareCells(cells), cells[0].Results[0], tc.want == alignedRanks
		if r.Test != tc.want || c.Regression != isPaired || (r.Detectable < 100) != isPaired {
			t.Errorf("%s: got %+v, want %s, and that only pairs show the regression", tc.name, r, tc.want)
		}
		p := Number(stats.MannWhitney(r.Values[0], r.Values[1]).P)
		if r.P != p || r.Corrected != min(1, p*Number(tc.tests)) {
			t.Errorf("%s: got p %v and p_holm %v, want them from the unpaired %v", tc.name, r.P, r.Corrected, p)
		}
	}
}

func TestFewPlaceboComparisonsDiffer(t *testing.T) {
	rng, differing := rand.New(rand.NewPCG(1, 1)), 0
	for i := range 1000 {
		cell := pairedCell(t, rng, 6+i%10, 1)
		r := &Result{Measure: "p50", gate: new(Gate)} // a gate has no interval, which would take long
		r.collectValues(cell, cell.blockNames())
		if r.test(stats.Level); r.TestP <= stats.Level {
			differing++
		}
	}
	if t.Logf("%d of 1000 differ", differing); differing < 20 || differing > 65 {
		t.Error("want 20 to 65")
	}
}
