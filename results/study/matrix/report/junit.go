package report

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// jUnit returns junit.xml. An invalid cell is a failure. An inconclusive or unknown verdict is an error,
// because it must not pass, and so is a cell that was to run and did not: CI services do not report
// a skipped test as a problem. Properties have the numbers of a run, by the names of matrix.csv.
func jUnit(x *index.Index) ([]byte, error) { return NewSuite(x).Marshal() }

// NewSuite returns a test case for each cell, in order, and then one for the baseline's gate.
func NewSuite(x *index.Index) JUnitSuite {
	s := JUnitSuite{Name: title(x), Started: x.Started, Took: x.Took}
	for _, c := range x.Cells {
		s.Cases = append(s.Cases, newTestCase(c, x.Dimensions))
	}
	if b := x.Baseline; b != nil && b.Gate {
		t := JUnitCase{Class: "reckon.baseline", Name: "no regression", Took: "0"}
		var details bytes.Buffer
		WriteBaseline(&details, b)
		switch status := b.Status(); status {
		case results.StatusInvalid:
			t.Failure = &JUnitFailure{Message: b.Headline(), Type: "regression", Text: details.String()}
		case results.StatusInconclusive, results.StatusUnknown:
			t.Error = &JUnitFailure{Message: b.Headline(), Type: string(status), Text: details.String()}
		case results.StatusValid:
			if !b.Compared() {
				t.Skipped = &JUnitFailure{Message: b.Headline()}
			}
		}
		s.Cases = append(s.Cases, t)
	}
	return s
}

// newTestCase returns the test case of a cell.
func newTestCase(c *index.Cell, dims []matrix.Dimension) JUnitCase {
	t := JUnitCase{
		Class: "reckon." + strings.Join([]string{c.Args.System, c.Args.Topology, c.Args.Workload}, "."),
		Name:  c.Title(dims), Took: "0",
	}
	if c.State == index.NotRun {
		t.Skipped = &JUnitFailure{Message: "not run: " + c.NotRun, Text: history.Printable(c.Refusal)}
		return t
	}
	o := c.Outcome
	if c.State != index.Finished || o == nil {
		t.Error = &JUnitFailure{Message: "not finished: " + string(c.State), Type: string(results.StatusUnknown)}
		return t
	}
	t.Took = plain(o.Took)
	t.Properties = numbers(c)
	why := &JUnitFailure{Message: history.Printable(o.Reason), Type: string(o.Verdict), Text: evidence(c)}
	switch v := o.Verdict; {
	case v == results.StatusValid && c.Missed():
		why.Type = index.ThresholdCheck
		t.Failure = why
	case v == results.StatusValid && !c.Passed():
		why.Type = index.ThresholdCheck
		t.Error = why
	case v == results.StatusValid && c.MustFail:
		t.Output = &JUnitOutput{Text: evidence(c)}
	case v == results.StatusValid:
		if o.Answer != "" { // which has the losses and warnings all the same
			t.Output = &JUnitOutput{Text: history.Printable(withWarnings(o.Answer, c.Findings()))}
		}
	case v == results.StatusInvalid:
		t.Failure = why
	default:
		t.Error = why
	}
	return t
}

// withWarnings returns a run's headline, followed by a line for each of its warnings.
func withWarnings(headline string, f results.Findings) string {
	for _, d := range results.ShownWarnings(f.WarningKinds) {
		if d != results.WarnInconclusive { // the headline says so
			headline += "\nwarning: " + d.Text()
		}
	}
	return headline
}

// evidence returns what somebody needs who sees only the test's page: the reason, the evidence,
// where the record is and how to run the cell again.
func evidence(c *index.Cell) string {
	o := c.Outcome
	lines := []string{o.Reason}
	if o.Answer != "" {
		lines = append(lines, withWarnings(o.Answer, c.Findings()))
	}
	lines = append(lines, o.Excerpt...)
	return history.Printable(strings.Join(append(lines, RerunLines(c)...), "\n"))
}

// RerunLines returns the earlier attempts of a finished cell, the place of its record, and its command.
func RerunLines(c *index.Cell) (lines []string) {
	for i, a := range c.Outcome.Attempts {
		lines = append(lines, fmt.Sprintf("attempt %d took %v: %s", i+1, took(a.Took), a.Reason))
	}
	command := []string{"reckon"}
	if c.Simulated {
		command = append(command, c.Command())
	}
	command = slices.Concat(command, c.Arguments(), c.ThresholdArguments())
	record := index.CellsDir + "/" + c.Name
	if hasAmbiguousThreshold(c) {
		command = []string{"reckon", "rerun", record}
	}
	return append(lines, "record: "+record, "rerun: "+results.ShellJoin(command...))
}

// hasAmbiguousThreshold reports whether a command line would refuse one of the cell's thresholds. An older key such as
// min_ok_ratio gives these, and so does the matrix of an earlier release.
func hasAmbiguousThreshold(c *index.Cell) bool {
	return slices.ContainsFunc(c.ThresholdArguments(), func(argument string) bool {
		t, err := measure.ParseThreshold(strings.TrimPrefix(argument, "--threshold="))
		return err == nil && measure.CheckUnambiguous([]measure.Threshold{t}, c.Flags["slo"] != nil) != nil
	})
}

// unflagged has the columns of a table without flags.
var unflagged = columns(nil)

// numbers returns the cell's fields of matrix.csv that hold a number of its run; nil where nothing
// was measured.
func numbers(c *index.Cell) (all []JUnitProperty) {
	if c.Outcome.Metrics == nil {
		return nil
	}
	fields := row(c, nil)
	first := slices.Index(unflagged, "ttr_ms")
	for i, name := range unflagged[first:] {
		if _, err := strconv.ParseFloat(fields[first+i], 64); err == nil {
			all = append(all, JUnitProperty{Name: name, Value: fields[first+i]})
		}
	}
	return all
}
