package scorecard

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// A Table has one column for each phase of the load. A run without faults has a single column.
type Table struct {
	Columns []string
	Rows    []TableRow
}

// A TableRow has one cell for each column. A cell is "-" if nothing was measured in its phase.
type TableRow struct {
	Label string
	Cells []string
	Note  string
}

// wholeRun heads the only column of a run without faults.
const wholeRun = "whole run"

// phaseTable returns the numbers of the load and the workers' times, by phase.
func phaseTable(r run) Table {
	t := Table{Columns: []string{"before", "during", "after"}}
	if r.FaultFrom == nil {
		t.Columns = []string{wholeRun}
	}
	if r.Answers.All != nil {
		throughput := r.Throughput.ByPhase()
		if r.Answers.Before == nil { // a real fault that is due at 0 s acts a moment later
			throughput.Before = nil
		}
		addRow(&t, labelOf("throughput"), "ops/s", throughput, human.Number)
	}
	addRow(&t, labelOf(measure.Unanswered), "", r.Answers.ByPhase(), func(a results.AnswerStats) string {
		return human.Share(a.UnansweredShare())
	})
	addLatencyRows(&t, r)
	addRow(&t, labelOf("excess"), "writes, beyond the network", r.Excess, human.Length)
	if r.Degradation != nil {
		d := Degradation(*r.Summary)
		note := "SLO " + human.Length(d.Limit)
		addRow(&t, labelOf(measure.MissedSLO), note, d.WithinSLO, formatMissed)
	}
	if k := r.Kibishii; k != nil {
		addRow(&t, labelOf("longest pass"), "", k.Longest, human.Length)
		if r.verbose {
			addRow(&t, labelOf("stall"), "", k.Standstill, human.Length)
		}
	}
	return t
}

func formatMissed(withinSLO results.Share) string { return human.Share(1 - withinSLO.Ratio) }

// quantiles are the latency rows of the table.
var quantiles = []struct {
	name        string
	onlyVerbose bool
	of          func(results.Quantiles) float64
	ofAll       func(results.AnswerStats) *float64
}{
	{
		"p50", false,
		func(q results.Quantiles) float64 { return q.P50 }, func(a results.AnswerStats) *float64 { return a.P50 },
	},
	{
		"p90", true,
		func(q results.Quantiles) float64 { return q.P90 }, func(a results.AnswerStats) *float64 { return a.P90 },
	},
	{
		"p99", false,
		func(q results.Quantiles) float64 { return q.P99 }, func(a results.AnswerStats) *float64 { return a.P99 },
	},
	{
		"p99.9", true,
		func(q results.Quantiles) float64 { return q.P999 }, func(a results.AnswerStats) *float64 { return a.P999 },
	},
	{
		"max", true,
		func(q results.Quantiles) float64 { return q.Max }, func(a results.AnswerStats) *float64 { return a.Max },
	},
}

// addLatencyRows adds the quantiles of acknowledged operations, and then those of all operations where they differ.
// Of the latter, only a verbose card has more than the p99.
func addLatencyRows(t *Table, r run) {
	var ofAll []TableRow
	for _, q := range quantiles {
		if q.onlyVerbose && !r.verbose {
			continue
		}
		acknowledged := Table{Columns: t.Columns}
		all := Table{Columns: t.Columns}
		addRow(&acknowledged, labelOf(q.name), "", r.Latency.ByPhase(),
			func(x results.Quantiles) string { return human.Length(q.of(x)) })
		label := labelOf(q.name + " all")
		addRow(&all, label, "with the unanswered", r.Answers.ByPhase(), func(a results.AnswerStats) string {
			if ms := q.ofAll(a); ms != nil {
				return human.Length(*ms)
			}
			return measure.NoAnswer
		})
		t.Rows = append(t.Rows, acknowledged.Rows...)
		sameCells := func(a, b TableRow) bool { return slices.Equal(a.Cells, b.Cells) }
		if (r.verbose || q.name == "p99") && !slices.EqualFunc(acknowledged.Rows, all.Rows, sameCells) {
			ofAll = append(ofAll, all.Rows...)
		}
	}
	t.Rows = append(t.Rows, ofAll...)
}

// addRow adds a row to the table, unless nothing was measured in any of its columns.
func addRow[T any](t *Table, label, note string, byPhase results.ByPhase[*T], format func(T) string) {
	values := []*T{byPhase.Before, byPhase.During, byPhase.After}
	if len(t.Columns) == 1 {
		values = []*T{byPhase.All}
	}
	if !slices.ContainsFunc(values, func(v *T) bool { return v != nil }) {
		return
	}
	row := TableRow{Label: label, Note: note}
	for _, v := range values {
		cell := "-"
		if v != nil {
			cell = format(*v)
		}
		row.Cells = append(row.Cells, cell)
	}
	t.Rows = append(t.Rows, row)
}

// Degradation returns Summary.Degradation, which must not be nil, as it is shown. A store that was already down before
// the fault sets no baseline, so its share for that phase is left out.
func Degradation(s results.Summary) results.Degradation {
	d := *s.Degradation
	if slices.Contains(s.Findings.WarningKinds, results.WarnDownBeforeFault) {
		d.WithinSLO.Before = nil
	}
	return d
}
