package compare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// A tally counts the runs of both sides that have some defect.
type tally struct{ with, of [2]int }

func tallyOf(runs [2][]Run, has func(Run) bool) (t tally) {
	for side := range runs {
		t.with[side], t.of[side] = countFunc(runs[side], has), len(runs[side])
	}
	return t
}

// isWorse reports whether B has the defect more often than A. One run of B is enough if A has none. Otherwise the
// difference must be significant by the rank test, corrected for that many cells.
func (t tally) isWorse(cells int) bool {
	if t.with[0]*t.of[1] >= t.with[1]*t.of[0] {
		return false
	}
	var values [2][]float64
	for side, n := range t.with {
		values[side] = append(make([]float64, t.of[side]-n), slices.Repeat([]float64{1}, n)...)
	}
	return t.with[0] == 0 || stats.MannWhitney(values[0], values[1]).P <= stats.Level/float64(cells)
}

// text returns the counts as a sentence: "2 of 12 runs of B are invalid, and 0 of 12 of A".
func (t tally) text(predicate string) string {
	return fmt.Sprintf("%d of %s of B %s, and %d of %d of A",
		t.with[1], runCountText(t.of[1]), predicate, t.with[0], t.of[0])
}

// withName returns the text after the cell's name, if it has one.
func (c *Cell) withName(text string) string {
	if c.Name == "" {
		return text
	}
	return c.Title() + ": " + text
}

// judgedRuns returns the cell's runs, with those that say something about the store although their measurements do
// not count.
func (c *Cell) judgedRuns() (runs [2][]Run) {
	saysNothing := func(r Run) bool { return !isInvalid(r) && !isUndecided(r) }
	for side := range runs {
		runs[side] = slices.Concat(c.Runs[side], slices.DeleteFunc(slices.Clone(c.excluded[side]), saysNothing))
	}
	return runs
}

func isInvalid(r Run) bool { return r.Verdict == results.StatusInvalid }

// isUndecided reports whether the run ended, and has an undecided check or a finding about the store.
func isUndecided(r Run) bool {
	isDecided := isInvalid(r) || r.Verdict == results.StatusValid || r.Verdict == results.StatusInconclusive
	return !isDecided && !r.unfinished
}

// violations returns a sentence for each cell in which B is more often invalid than A, or else fails a check more
// often.
func (c *Comparison) violations(lone []*Cell) (all []string) {
	excluded := c.B.excludedInvalid()
	areExcludedNew := excluded > 0 && c.A.noneInvalid()
	for _, cell := range slices.Concat(c.Cells, lone) {
		judged := cell.judgedRuns()
		if t := tallyOf(cell.Runs, isInvalid); t.isWorse(len(c.Cells)) {
			all = append(all, cell.withName(t.text("are invalid")))
		} else if !areExcludedNew {
			for _, text := range worseChecks(judged, len(c.Cells)) {
				all = append(all, cell.withName(text))
			}
		}
	}
	if areExcludedNew {
		all = append(all, fmt.Sprintf("%d of the runs of B that were left out are invalid, and none of A", excluded))
	}
	return all
}

// worseChecks returns a sentence for each check that B fails more often than A.
func worseChecks(runs [2][]Run, cells int) (all []string) {
	namesNoCheck := func(r Run) bool { return isInvalid(r) && len(r.Findings.Violated) == 0 } // as in old summaries
	if slices.ContainsFunc(runs[0], namesNoCheck) {
		return nil
	}
	var names []string
	for _, r := range runs[1] {
		names = append(names, r.Findings.Violated...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		t := tallyOf(runs, func(r Run) bool { return slices.Contains(r.Findings.Violated, name) })
		if t.isWorse(cells) {
			all = append(all, t.text("fail the check "+name))
		}
	}
	return all
}

// undecidedReasons returns a sentence for each cell in which B is more often undecided than A, or which has lost a
// side. The lone cells have conclusive runs on one side at most. A forced comparison may lack the cells that B never
// ran.
func (c *Comparison) undecidedReasons(lone []*Cell, force bool) (all []string) {
	for _, cell := range c.Cells {
		runs := cell.judgedRuns()
		if t := tallyOf(runs, isUndecided); t.isWorse(len(c.Cells)) {
			named := slices.DeleteFunc(runs[1], func(r Run) bool { return !isUndecided(r) })
			all = append(all, cell.withName(t.text("are undecided")+listOfDirs(named)))
		}
	}
	for _, cell := range lone {
		switch {
		case len(cell.Runs[1]) == 0 && (len(cell.excluded[1]) > 0 || (len(cell.Runs[0]) > 0 && !force)):
			all = append(all, cell.withName("B has no conclusive run"+listOfDirs(cell.excluded[1])))
		case len(cell.Runs[1]) > 0 && len(cell.excluded[0]) > 0:
			all = append(all, cell.withName("A has no conclusive run"+listOfDirs(cell.excluded[0])))
		}
	}
	return all
}

// listOfDirs returns the directories of the runs in parentheses, after a space. It is "" without runs.
func listOfDirs(runs []Run) string {
	if len(runs) == 0 {
		return ""
	}
	var dirs []string
	for _, r := range runs {
		dirs = append(dirs, r.Dir)
	}
	return " (" + strings.Join(dirs, ", ") + ")"
}

// noneInvalid reports whether none of the side's runs is invalid, including those that were left out.
func (c RunCounts) noneInvalid() bool { return len(c.Invalid)+c.excludedInvalid() == 0 }

// excludedInvalid returns how many of the excluded runs are invalid. Their measurements do not count, but their
// violations do.
func (c RunCounts) excludedInvalid() int {
	return countFunc(c.Left, func(l Left) bool { return l.Verdict == results.StatusInvalid })
}

// CountInvalid returns how many of the side's runs violated a guarantee, whether or not their measurements count.
func (s Side) CountInvalid() int {
	a := account(s)
	return len(a.Invalid) + a.excludedInvalid()
}
