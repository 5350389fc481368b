package scorecard

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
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

// phaseTable returns the latencies, the shares within SLO and the workers' times, by phase.
func phaseTable(r run) Table {
	t := Table{Columns: []string{"before", "during", "after"}}
	if r.FaultFrom == nil {
		t.Columns = []string{"whole run"}
	}
	l := r.Latency
	latency := results.ByPhase[*results.Quantiles]{All: l.All, Before: l.Before, During: l.During, After: l.After}
	for _, q := range []struct {
		name        string
		of          func(results.Quantiles) float64
		onlyVerbose bool
	}{
		{"p50", func(q results.Quantiles) float64 { return q.P50 }, false},
		{"p90", func(q results.Quantiles) float64 { return q.P90 }, true},
		{"p99", func(q results.Quantiles) float64 { return q.P99 }, false},
		{"p99.9", func(q results.Quantiles) float64 { return q.P999 }, true},
		{"max", func(q results.Quantiles) float64 { return q.Max }, true},
	} {
		if r.verbose || !q.onlyVerbose {
			addRow(&t, "latency "+q.name, "", latency, func(x results.Quantiles) string {
				return amount.Length(q.of(x))
			})
		}
	}
	if r.Degradation != nil {
		d := Degradation(*r.Summary)
		note := "SLO " + amount.Length(d.Limit)
		addRow(&t, "within SLO", note, d.Good, func(s results.Share) string { return amount.Share(s.Ratio) })
	}
	if k := r.Kibishii; k != nil {
		addRow(&t, "longest pass", "", k.Time, func(p results.PassTime) string { return amount.Length(p.Max) })
		if r.verbose {
			addRow(&t, "longest stall", "", k.Standstill, amount.Length)
		}
	}
	return t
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
	if slices.Contains(s.Findings.Doubts, results.DoubtTrouble) {
		d.Good.Before = nil
	}
	return d
}
