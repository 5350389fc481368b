package campaign

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// editAdvice says how to begin a revision.
const editAdvice = "edit the matrix file (a comment is enough), and name it beside --resume"

// noteConditions begins the notes on the runs again, with a warning if the rows of the matrix differ in more than its
// file varies. It also notes which runs are outdated, and which hit the leader by chance.
func (d *Dir) noteConditions() {
	d.Index.Notes = slices.DeleteFunc(d.Index.Notes, d.isRunNote)
	d.Index.RunNotes = nil
	for _, note := range d.uncountOutdated() {
		d.Index.NoteRuns(note)
	}
	groups := d.Index.Groups()
	var dirs []string
	var rowOf []int
	var outcomes []*index.Outcome
	isWhole := d.Index.Shard.Of <= 1 // the rows of a part differ by the repeats that they lack
	for row, g := range groups {
		for _, c := range g.Cells {
			isWhole = isWhole && !c.Pending()
			if report.IsDrawn(c) {
				dirs = append(dirs, d.Path(index.CellsDir, c.Name))
				rowOf = append(rowOf, row)
				outcomes = append(outcomes, c.Outcome)
			}
		}
	}
	read := func(_ string, r archive.Record, _ error) conditions.Conditions { return r.Conditions() } // zero on errors
	rows := make([][]conditions.Conditions, len(groups))
	simulators := map[int]bool{}
	leases := map[string]bool{}
	for i, c := range archive.Each(dirs, read) {
		rows[rowOf[i]] = append(rows[rowOf[i]], c)
		simulators[c.Simulator] = true
		leases[c.Leases] = true
		if isHit, ok := c.HitLeader(); ok {
			outcomes[i].HitLeader = &isHit
			outcomes[i].Injections, outcomes[i].LaterCuts = countInjections(c.Injections)
		}
	}
	warning := conditions.Warning(isWhole, rows)
	if b := d.Index.Basis; (b == nil || !b.Blocks) && warning != conditions.Warning(false, rows) {
		warning += ". With blocks: true in its file, a new matrix gives all rows the same leaders and targets"
	}
	delete(simulators, 0)
	delete(leases, "")
	switch {
	case len(simulators) > 1:
		warning += ". To simulate the older cells again, " + editAdvice
	case len(leases) > 1:
		warning += ". To run the older cells again, " + editAdvice
	}
	if warning != "" {
		d.Index.NoteRuns("Warning: " + warning + ".")
	}
}

// isRunNote reports whether the note is derived from the set of runs. The index of an earlier release does not list
// those, so they are known by their beginning.
func (d *Dir) isRunNote(note string) bool {
	if d.Index.RunNotes != nil {
		return slices.Contains(d.Index.RunNotes, note)
	}
	return strings.HasPrefix(note, "Left out: ") || strings.HasPrefix(note, "Warning: "+conditions.WarningStart)
}

// countInjections counts the injections that took effect, and those of them that continued an intermittent fault.
func countInjections(injections []results.Injection) (all, laterCuts int) {
	for _, k := range injections {
		if !k.TookEffect() {
			continue
		}
		all++
		if k.Continues {
			laterCuts++
		}
	}
	return all, laterCuts
}
