package campaign

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// HasWork reports whether Run would start a cell, with that many retries of inconclusive ones.
func (d *Dir) HasWork(retries int) bool {
	return slices.ContainsFunc(d.Index.Cells, func(c *index.Cell) bool { return c.Pending() || mayRetry(c, retries) })
}

// ReviseOutdated returns the revision that sets aside the runs whose input files or programs have changed. The matrix
// keeps its file and its cells. Call it on the result of Resume or Preview.
func (d *Dir) ReviseOutdated() *Revision {
	x := *d.Index
	x.Cells, x.Figures = nil, nil
	r := &Revision{
		Index: &x, Kept: map[*index.Cell]string{}, dir: d, file: d.file, sources: map[*index.Cell]*formerCell{},
	}
	now, changed := conditions.InputSums{}, map[string]int{}
	for _, former := range d.Index.Cells {
		c := new(*former)
		x.Cells = append(x.Cells, c)
		var names []string
		if run := d.readPlan(c.Name); run != nil {
			names = outdatedInputs(now, *run, c.Plan())
		}
		if len(names) == 0 {
			r.sources[c] = &formerCell{Cell: former}
			continue
		}
		c.State, c.Outcome, c.Attempts = index.Waiting, nil, nil
		r.SetAside++
		for _, name := range names {
			changed[name]++
		}
	}
	r.warnOfChanges(changed)
	return r
}

// warnOfChanges adds a warning for each input, given the number of runs that had another version of it.
func (r *Revision) warnOfChanges(changed map[string]int) {
	for _, name := range slices.Sorted(maps.Keys(changed)) {
		r.Warnings = append(r.Warnings,
			fmt.Sprintf("%s has changed; that sets aside %s", name, human.CountOf(changed[name], "run")))
	}
}

// changedInputs names the run's files, programs and settings that have changed. p is its plan as of now. A new reckon
// is no such change, even if a flag names its binary.
func changedInputs(now conditions.InputSums, run results.PlanFile, p *plan.Plan) []string {
	return slices.DeleteFunc(now.ChangedFor(run, p), isOwnBinary)
}

// outdatedInputs is changedInputs without the settings of another reckon's run, which may have read the same file
// differently.
func outdatedInputs(now conditions.InputSums, run results.PlanFile, p *plan.Plan) []string {
	if run.Versions["reckon"] != results.ThisVersions()["reckon"] {
		p = nil
	}
	return changedInputs(now, run, p)
}

func isOwnBinary(name string) bool {
	path, _ := os.Executable() // if it is unknown, no file is the same
	own, ownErr := os.Stat(path)
	other, otherErr := os.Stat(name)
	return ownErr == nil && otherErr == nil && os.SameFile(own, other)
}
