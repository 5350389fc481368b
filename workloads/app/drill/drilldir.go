package drill

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/report"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// This file reads the directory of a matrix as a drill. That may come from reckon drill, from a saved drill that ran as
// a matrix, or from merged shards of either.

// PlanFile holds the Drill. A saved drill has none.
const PlanFile = "drill.json"

// ReadPlan reads the directory's PlanFile.
func ReadPlan(dir string) (*Drill, error) {
	text, err := results.ReadRegular(filepath.Join(dir, PlanFile))
	if err != nil {
		return nil, err
	}
	return parse(text)
}

// WritePlan writes the directory's PlanFile.
func WritePlan(dir string, d *Drill) error {
	text, err := json.MarshalIndent(d, "", " ")
	if err != nil {
		return err
	}
	return results.WriteFile(filepath.Join(dir, PlanFile), append(text, '\n'))
}

// TaskOf returns the cell as a scenario to run.
func TaskOf(c *index.Cell) Task { return Task{Scenario: c.Label, Flags: c.Flags} }

// ReportOf returns the result of the drill in dir. Its notes say what could not be read.
func ReportOf(dir string, x *index.Index) *Report {
	d, err := ReadPlan(dir)
	notes := slices.Clone(x.Notes)
	resume := "reckon drill --resume"
	if err != nil {
		d = new(Drill)
		resume = "reckon matrix --resume"
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		notes = append(notes, fmt.Sprintf("%s was not read: %v", PlanFile, err))
	}
	var all []*Result
	for _, c := range x.Cells {
		r := newResult(d, x, c)
		if all = append(all, r); r.Page == "" {
			continue
		}
		if err := readFinishedRun(r, c, filepath.Join(dir, index.CellsDir, c.Name)); err != nil {
			notes = append(notes, fmt.Sprintf("the run of %s was not read: %v", r.Name, err))
		}
	}
	report := d.Report(all)
	if warnings := machineWarnings(x); warnings != "" {
		report.Headline += " Warning: " + warnings + "."
	}
	if x.FailOnWarning {
		report.FailOnWarning()
	}
	if x.Shard.Of > 1 {
		notes = append(notes, fmt.Sprintf("this is shard %s of a drill with %d scenarios", x.Shard, x.All))
	}
	if x.Baseline.Status() != results.StatusValid {
		report.Headline = x.Baseline.Headline() + " " + report.Status() + ": " + report.Headline
	} else if x.Baseline != nil {
		report.Headline += " " + x.Baseline.Headline()
	}
	notes = slices.DeleteFunc(notes, func(n string) bool { return slices.Contains(d.Notes(), n) })
	report.Verdict = report.Verdict.Worst(x.Worst())
	report.Notes = append(report.Notes, notes...)
	report.Resume = resume
	return report
}

// machineWarnings warns of disturbed runs, in which a drill may miss a bug. The drill's rows
// already have the warnings about the application.
func machineWarnings(x *index.Index) string {
	all := results.WarningCounts{}
	for _, c := range x.Cells {
		all.Add(c.Findings().WarningKinds)
	}
	return results.WarningCounts{results.WarnDisturbed: all[results.WarnDisturbed]}.String()
}

// newResult returns what the index knows of the cell.
func newResult(d *Drill, x *index.Index, c *index.Cell) *Result {
	r := &Result{
		Scenario: c.Label, Name: c.Configuration(x.Dimensions), Cell: c.Name, Verdict: c.Worst(), Reason: "not finished",
		Command: d.Command + " --only " + c.Label,
	}
	if x.FailOnWarning {
		r.Command += " --fail-on warning"
	}
	if c.Repeat > 1 {
		r.Name = c.Title(x.Dimensions)
	}
	if d.Command == "" { // the file may have been edited, so only the run's own command is sure to repeat it
		r.Command = "reckon " + results.ShellJoin(slices.Concat(c.Arguments(), c.ThresholdArguments())...)
	}
	if c.State == index.Finished {
		if r.Reason = c.Outcome.Reason; c.Outcome.Report {
			r.Page = path.Join(index.CellsDir, c.Name, results.ReportFile)
		}
	}
	return r
}

// readFinishedRun is ReadRun, and adds the figure and the matrix's thresholds.
func readFinishedRun(r *Result, c *index.Cell, run string) error {
	r.Figure, _ = results.ReadRegular(filepath.Join(run, results.PlotsDir, "application.svg")) // older runs have none
	for _, k := range c.Outcome.Checks {
		if k.Name == index.ThresholdCheck && c.Missed() {
			r.MissedThresholds = k.Detail
		}
	}
	return ReadRun(r, run)
}

// ReadRun adds what the run in that directory has recorded to the result.
func ReadRun(r *Result, run string) error {
	dir, err := results.Open(run)
	if err != nil {
		return err
	}
	s, err := dir.ReadSummary()
	if err != nil {
		return err
	}
	r.App = s.App
	for _, c := range s.Checks {
		if c.Name = string(check.KindOf(c)); c.Verdict == check.Invalid && !c.NotGuaranteed {
			r.Failed = append(r.Failed, c)
		}
	}
	h, _, err := dir.Sparse()
	if err != nil {
		return err
	}
	plan, err := dir.ReadPlan()
	if err != nil {
		return err
	}
	logs := results.OpenLogs(dir, h.Events, len(plan.Flags["from-snapshot"]) > 0)
	r.Events, r.Problems = h.Events, report.AppProblems(h.Events, logs.LinesOf)
	return logs.Err()
}
