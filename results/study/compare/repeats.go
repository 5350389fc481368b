package compare

import (
	"fmt"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// Repeats returns the fewest runs per side with which a difference can be significant, given the number of tests and
// sides that do not overlap. It returns 0 if a thousand are not enough.
func Repeats(tests int) int {
	n := 1 + sort.Search(1000, func(i int) bool { return canBeSignificant(i+1, i+1, tests) })
	if n > 1000 {
		return 0
	}
	return n
}

// canBeSignificant reports whether samples of sizes a and b can differ significantly, given the number of tests. It
// assumes the best case, in which the sides do not overlap.
func canBeSignificant(a, b, tests int) bool {
	var x, y []float64
	for i := range a {
		x = append(x, float64(i))
	}
	for i := range b {
		y = append(y, float64(a+i))
	}
	return a > 0 && b > 0 && stats.MannWhitney(x, y).P <= stats.Level/float64(max(1, tests))
}

// setRunsNeeded sets RunsNeeded of the results that lack nothing but runs.
func (c *Comparison) setRunsNeeded(tested []*Result) {
	needed := map[Family]int{}
	for _, r := range tested {
		hasConclusion := r.NotComparable != "" || r.allServed() || r.belowMinChange
		if r.gate != nil || hasConclusion || c.CanDiffer(r) {
			continue
		}
		if needed[r.Family] == 0 {
			needed[r.Family] = Repeats(c.Families[r.Family])
		}
		r.RunsNeeded = needed[r.Family]
	}
}

// mostRunsNeeded returns the largest RunsNeeded among the shown results of the families.
func (c *Comparison) mostRunsNeeded(families ...Family) (most int) {
	for _, cell := range c.Cells {
		for _, r := range cell.shown() {
			if slices.Contains(families, r.Family) {
				most = max(most, r.RunsNeeded)
			}
		}
	}
	return most
}

// runsNeededText returns what a row says in place of a result: "too few runs (needs 8)".
func (r *Result) runsNeededText() string { return fmt.Sprintf("too few runs (needs %d)", r.RunsNeeded) }

// cannotDifferText says that the result has too few runs for its correction.
func (c *Comparison) cannotDifferText(r *Result) string {
	return fmt.Sprintf("%d and %d runs cannot show any difference, however large, in %s.",
		r.A.N, r.B.N, human.CountOf(c.Families[r.Family], "test"))
}

// repeatsNeededText returns a space and a sentence on how many runs are needed, or "" if no result has too few.
func (c *Comparison) repeatsNeededText() string {
	needed := c.mostRunsNeeded(Primary, Control, Secondary)
	if needed == 0 {
		return ""
	}
	text := fmt.Sprintf(" To test every measure, use at least %d runs on each side", needed)
	if len(c.Cells) > 1 {
		text += " of each cell"
	}
	if alone := Repeats(len(c.Cells)); alone < needed {
		text += fmt.Sprintf("; %d with a single primary measure (--measure)", alone)
	}
	return text + "."
}

// runsNeededNotes returns what a figure of the measure's tests must say if cells have too few runs.
func (c *Comparison) runsNeededNotes(measure string) []string {
	count := 0
	needed := 0
	for _, cell := range c.Cells {
		if r := cell.Result(measure); r != nil && r.RunsNeeded > 0 {
			count++
			needed = r.RunsNeeded
		}
	}
	if count == 0 {
		return nil
	}
	return []string{fmt.Sprintf("Too few runs in %d of %d cells: the test needs %d a side.", count, len(c.Cells), needed)}
}
