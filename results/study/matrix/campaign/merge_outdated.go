package campaign

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A reading is what reckon made of a file, as in results.PlanFile.Readings.
type reading struct{ file, text string }

// dropFormerMeanings leaves out the runs that would be another experiment today, if the shards mix versions of reckon.
// Their cells wait. A run with an unexpected violation stays, and the result has the file that marks it, by its path.
func dropFormerMeanings(shards []*Dir) map[string][]byte {
	todays, isMixed := todaysReadings(shards)
	if !isMixed {
		return nil
	}
	marks := map[string][]byte{}
	now := conditions.InputSums{}
	for _, d := range shards {
		for c, run := range d.finishedRuns {
			switch change := d.changeSince(c, run, todays, now); {
			case change == "":
			case d.isInvalid(c) && !c.MustFail:
				marks[outdatedPath(c.Name)] = outdatedText([]string{change})
			default:
				d.Index.Note("%s: its run was left out; changed since: %s", c.Name, change)
				c.State = index.Waiting
				c.Outcome = nil
			}
		}
	}
	return marks
}

// finishedRuns yields the finished cells that have a run, with its plan.
func (d *Dir) finishedRuns(yield func(*index.Cell, *results.PlanFile) bool) {
	for _, c := range d.Index.Cells {
		if run := d.readPlan(c.Name); c.State == index.Finished && run != nil && !yield(c, run) {
			return
		}
	}
}

// todaysReadings reports whether the shards' runs are of several versions of reckon. If so, it returns what this
// version made of the files that its runs read.
func todaysReadings(shards []*Dir) (readings map[reading]bool, isMixed bool) {
	versions := map[string]bool{}
	for _, d := range shards {
		for _, run := range d.finishedRuns {
			versions[fmt.Sprint(results.ProgramVersion(run.Versions), " ", run.PlanVersion)] = true
		}
	}
	if len(versions) < 2 {
		return nil, false
	}
	readings = map[reading]bool{}
	for _, d := range shards {
		for _, run := range d.finishedRuns {
			if run.IsOfThisVersion() {
				for file, text := range run.Readings() {
					readings[reading{file, text}] = true
				}
			}
		}
	}
	return readings, true
}

// changeSince names what makes the run another experiment today, or returns "". The input files may be on another
// machine. Only a run of today's can then show that one is still read in the same way.
func (d *Dir) changeSince(
	c *index.Cell, run *results.PlanFile, todays map[reading]bool, now conditions.InputSums,
) string {
	if run.IsOfThisVersion() {
		return ""
	}
	if parts := run.ChangedParts(); len(parts) > 0 {
		return "reckon's plan of the " + strings.Join(parts, " and ")
	}
	readings := run.Readings()
	for _, file := range slices.Sorted(maps.Keys(readings)) {
		if todays[reading{file, readings[file]}] {
			continue
		}
		if p := d.planAlone(c); p != nil && len(now.Changed(*run)) == 0 {
			return strings.Join(changedMeanings(*run, p), ", ")
		}
		return "reckon's reading of " + file + ", as far as the newer runs show"
	}
	return ""
}

// planAlone returns today's plan of the cell, or nil if its files are not here. The cell itself gets no plan.
func (d *Dir) planAlone(c *index.Cell) *plan.Plan {
	planner := new(matrix.File)
	planner.Continue(d.Index.Basis)
	trial := new(*c.Cell)
	_ = planner.Plan([]*matrix.Cell{trial}) // a refused cell has no plan
	return trial.Plan()
}
