package campaign

import (
	"path/filepath"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/series"
)

// The code in this file keeps the runs with a violation that a newer reckon would otherwise replace, because another
// run might not show it. Such a run decides the verdict, and results.OutdatedFile keeps it out of every median.

// isInvalid reports whether the cell has a run whose verdict is invalid.
func (d *Dir) isInvalid(c *index.Cell) bool {
	if c.State == index.Finished && c.Outcome != nil {
		return c.Outcome.Run == results.StatusInvalid
	}
	s, _ := series.Summary(d.Path(index.CellsDir, c.Name)) // a session may have been killed before it wrote the index
	return s.Verdict == results.StatusInvalid
}

// outdatedPath returns the path of the cell's results.OutdatedFile, below the matrix's directory.
func outdatedPath(cell string) string {
	return filepath.Join(index.CellsDir, cell, results.OutdatedFile)
}

// outdatedText returns the content of that file, given what has changed since the run.
func outdatedText(changes []string) []byte {
	return []byte("changed since this run: " + strings.Join(changes, ", ") + "\n")
}

// whyOutdated returns what has changed since the cell's run, if it is marked as outdated, or else "".
func (d *Dir) whyOutdated(c *index.Cell) string {
	run, err := results.Open(d.Path(index.CellsDir, c.Name))
	if err != nil || c.State != index.Finished {
		return ""
	}
	return run.Outdated()
}

// isCleared reports whether the cell's run was kept only for a violation that reckon check has since cleared. It then
// says nothing about the cell.
func (d *Dir) isCleared(cell string) bool {
	run, err := results.Open(d.Path(index.CellsDir, cell))
	if err != nil || run.Outdated() == "" {
		return false
	}
	s, err := run.ReadSummary()
	return err == nil && s.Verdict != results.StatusInvalid
}

// uncountOutdated keeps the numbers of the outdated runs from counting, and returns a note for each.
func (d *Dir) uncountOutdated() (notes []string) {
	for _, c := range d.Index.Cells {
		if why := d.whyOutdated(c); why != "" {
			c.Outcome.Uncounted = true
			notes = append(notes, "The violation in "+c.Name+" stands, but its numbers are left out ("+why+").")
		}
	}
	return notes
}
