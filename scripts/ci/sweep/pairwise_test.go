package sweep

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// A factor is one feature of a run. Each of its values has arguments or flags, separated by spaces.
type factor struct {
	values    []string
	workloads []string // that have the feature; nil: all
}

// A row has one value for each factor, or "" if its workload lacks the feature. The workload comes first.
type row []string

func (r row) String() string { return strings.Join(strings.Fields(strings.Join(r, " ")), " ") }

// A pair is two values of different factors.
type pair [2]string

func (r row) pairs() (all []pair) {
	for i, a := range r {
		for _, b := range r[i+1:] {
			if a != "" && b != "" {
				all = append(all, pair{a, b})
			}
		}
	}
	return all
}

func (f factor) appliesTo(workload string) bool {
	return f.workloads == nil || slices.Contains(f.workloads, workload)
}

func randomRow(factors []factor, rng *rand.Rand) row {
	r := make(row, len(factors))
	for i, f := range factors {
		if f.appliesTo(r[0]) {
			r[i] = f.values[rng.IntN(len(f.values))]
		}
	}
	return r
}

// pairwise returns rows that contain every possible pair, always the same ones. Each is the random candidate that adds
// the most pairs, so the first rows have most of them.
func pairwise(factors []factor) (rows []row) {
	const candidates = 1000
	rng := rand.New(rand.NewPCG(1, 1))
	covered := map[pair]bool{}
	for {
		var best row
		var added []pair
		for range candidates {
			r := randomRow(factors, rng)
			if pairs := slices.DeleteFunc(r.pairs(), func(p pair) bool { return covered[p] }); len(pairs) > len(added) {
				best = r
				added = pairs
			}
		}
		if best == nil {
			return rows
		}
		for _, p := range added {
			covered[p] = true
		}
		rows = append(rows, best)
	}
}

// missingPairs returns the possible pairs of the i-th and the later j-th factor that no row has.
func missingPairs(factors []factor, rows []row, i, j int) (missing []pair) {
	for _, a := range factors[i].values {
		if i == 0 && !factors[j].appliesTo(a) {
			continue
		}
		for _, b := range factors[j].values {
			if !slices.ContainsFunc(rows, func(r row) bool { return r[i] == a && r[j] == b }) {
				missing = append(missing, pair{a, b})
			}
		}
	}
	return missing
}

// The real runs are too few for all pairs with a workload or a fault. They have each of those, and all other pairs.
func TestCoverage(t *testing.T) {
	expectPairs := func(factors []factor, rows []row, firstPaired int) {
		for i, f := range factors {
			for _, value := range f.values {
				if !slices.ContainsFunc(rows, func(r row) bool { return r[i] == value }) {
					t.Errorf("none of %d runs has %s", len(rows), value)
				}
			}
			for j := i + 1; j < len(factors) && i >= firstPaired; j++ {
				if missing := missingPairs(factors, rows, i, j); missing != nil {
					t.Errorf("none of %d runs has %q", len(rows), missing)
				}
			}
		}
	}
	expectPairs(simulatedFactors(), pairwise(simulatedFactors()), 0)
	expectPairs(realFactors(), pairwise(realFactors())[:realRuns], 2)
}
