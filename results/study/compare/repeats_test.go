package compare

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// apartCells compares count cells whose sides have a and b runs, and do not overlap. Paired runs have equal seeds.
func apartCells(t *testing.T, count, a, b int, paired bool) *Comparison {
	m, err := measure.Find("p50")
	require.NoError(t, err)
	var cells []*Cell
	for range count {
		cell := &Cell{Only: []measure.Measure{m}}
		for side, n := range []int{a, b} {
			for i := range n {
				run := Run{Seed: uint64(i), Values: map[string]float64{m.Name: float64(100 + 2000*side + i)}}
				if !paired {
					run.Seed += uint64(1000 * side)
				}
				cell.Runs[side] = append(cell.Runs[side], run)
			}
		}
		cells = append(cells, cell)
	}
	return CompareCells(cells)
}

// The smallest P of n runs a side is 2 / C(2n, n): 0.029 for 4, 0.0079 for 5, 0.0022 for 6 and 0.00058 for 7.
func TestTheStatedRunsSufficeAndOneFewerDoesNot(t *testing.T) {
	for tests, want := range map[int]int{1: 4, 2: 5, 6: 5, 7: 6, 23: 6, 24: 7} {
		for _, paired := range []bool{false, true} {
			result := func(runs int) *Result { return apartCells(t, tests, runs, runs, paired).Cells[0].Results[0] }
			if got := result(1).RunsNeeded; got != want {
				t.Errorf("%d tests of single runs: got %d runs needed, want %d", tests, got, want)
			}
			r := result(want - 1)
			assert.False(t, r.Differs, "%d tests, %d runs: %q; want that it needs %d", tests, want-1, r.Sentence, want)
			assert.Equal(t, want, r.RunsNeeded,
				"%d tests, %d runs: %q; want that it needs %d", tests, want-1, r.Sentence, want)
			r = result(want)
			assert.True(t, r.Regression, "%d tests, %d runs: %q", tests, want, r.Sentence)
			assert.Zero(t, r.RunsNeeded, "%d tests, %d runs: %q", tests, want, r.Sentence)
		}
	}
}

func TestManyRunsOfOneSideMakeUpForTheOther(t *testing.T) {
	for b, want := range map[int]int{7: 4, 8: 0} { // 2 / C(10, 2) is 0.044
		c := apartCells(t, 1, 2, b, false)
		r := c.Cells[0].Results[0]
		assert.Equal(t, want, r.RunsNeeded, "2 and %d runs: %q; want %d runs needed", b, r.Sentence, want)
		assert.Equal(t, want == 0, r.Differs, "2 and %d runs: %q; want %d runs needed", b, r.Sentence, want)
		assert.Equal(t, r.Differs, c.repeatsNeededText() == "",
			"2 and %d runs: %q; want %d runs needed", b, r.Sentence, want)
	}
}

func TestAGateStatesNoRunsNeeded(t *testing.T) {
	cells := apartCells(t, 1, 2, 2, false).Cells
	cells[0].Results = nil
	cells[0].Gate = &Gate{Family: Primary}
	if got := CompareCells(cells).Conclusion(cells[0].Results[0]); got != "looks worse; too few runs" {
		t.Errorf("got %q, want no number, as a gate's baseline has more runs than its night", got)
	}
}

// Five runs are enough for the primary measure in four cells, but not for all the others.
func TestEveryOutputSaysTooFewRuns(t *testing.T) {
	side := func(ms float64) Side {
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "runs", 20, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{
				Flags: map[string]string{"link-loss": fmt.Sprint(i % 2), "number-nodes": fmt.Sprint(3 + i/2%2)},
				TTR:   []float64{ms + float64(i)}, Gap: ms + float64(i), P50: 40, Rate: 90,
			}
		}))
	}
	primary, err := measure.Find("p50 before")
	require.NoError(t, err)
	c, err := Compare(side(1000), side(3000), false, primary)
	require.NoError(t, err)
	const advice = "To test every measure, use at least 7 runs on each side of each cell; 5 with a single primary measure"
	var table strings.Builder
	c.Table(&table)
	wantText(t, table.String(), advice)
	for line := range strings.Lines(table.String()) {
		if strings.Contains(line, "time to recover  ") {
			wantText(t, line, "too few runs (needs 7)")
		}
	}
	wantText(t, table.String(), "time to recover  ", " ~\n")
	page, err := PageRender(c, [2]PageSide{}, "")
	require.NoError(t, err)
	wantText(t, string(page), "looks worse; too few runs (needs 7)", "There are too few runs for ", advice)
	if assert.Empty(t, c.WarningKinds, "want none for secondary measures") {
		assert.Empty(t, c.ExplainTooFewRuns(primary), "want none for secondary measures")
	}

	dir := t.TempDir()
	require.NoError(t, c.Write(dir))
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(dir, name))
		require.NoError(t, err)
		return string(text)
	}
	wantText(t, read("comparison.txt"), "time to recover: too few runs (", "It needs 7 runs on each side.", advice)
	wantText(t, read("comparison.json"), `"runs_needed": 7`)
	rows, err := csv.NewReader(strings.NewReader(read("comparison.csv"))).ReadAll()
	require.NoError(t, err)
	needed := map[string]string{}
	for _, row := range rows {
		needed[row[slices.Index(rows[0], "measure")]] = row[slices.Index(rows[0], "runs_needed")]
	}
	assert.Equal(t, "7", needed[measure.TimeToRecover],
		"runs_needed: want 7 for the time to recover, and nothing for the primary measure")
	assert.Empty(t, needed[primary.Name],
		"runs_needed: want 7 for the time to recover, and nothing for the primary measure")

	all := drawings(c)
	heat := all[len(all)-1]
	wantText(t, strings.Join(heat.chart.Notes, "\n"), "Too few runs in 4 of 4 cells: the test needs 7 a side.")
	if got := heat.rows[0][slices.Index(heat.head, "runs_needed")]; got != "7" {
		t.Errorf("runs_needed of %s: got %q, want 7", heat.chart.Name, got)
	}
}
