package compare

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Write writes comparison.json, comparison.txt, comparison.csv (a row for each cell and measure)
// and runs.csv (a row for each run) into the directory, which must exist.
func (c *Comparison) Write(dir string) error {
	var errs []error
	head, rows := c.runRows()
	errs = append(errs, WriteTable(filepath.Join(dir, "runs.csv"), head, rows))
	head, rows = c.resultRows()
	errs = append(errs, WriteTable(filepath.Join(dir, "comparison.csv"), head, rows))
	b, err := json.MarshalIndent(c, "", "  ")
	errs = append(errs, err, results.WriteFile(filepath.Join(dir, "comparison.json"), append(b, '\n')))
	var plain bytes.Buffer
	c.Text(&plain)
	errs = append(errs, results.WriteFile(filepath.Join(dir, "comparison.txt"), plain.Bytes()))
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("write comparison: %w", err)
	}
	return nil
}

// WriteTable writes a CSV file. Text that a spreadsheet would take for a formula gets an apostrophe.
func WriteTable(path string, head []string, rows [][]string) error {
	var b bytes.Buffer
	t := csv.NewWriter(&b)
	for _, row := range slices.Concat([][]string{head}, rows) {
		row = slices.Clone(row)
		for i, cell := range row {
			if !isSignedValue(cell) {
				row[i] = human.Cell(cell)
			}
		}
		_ = t.Write(row) // a buffer takes everything
	}
	t.Flush()
	return results.WriteFile(path, b.Bytes())
}

// isSignedValue reports whether the text is a flag's value such as -5s or --fast. Scripts look for those in tables, so
// they get no apostrophe.
func isSignedValue(cell string) bool {
	_, isQuantity := Size(cell)
	return isQuantity || strings.HasPrefix(cell, "--")
}

// Decimal formats a number for a table: "" for NaN, "inf" or "-inf" for an infinite one.
func Decimal(x float64) string {
	switch {
	case math.IsNaN(x):
		return ""
	case math.IsInf(x, 0):
		return strings.TrimPrefix(strings.ToLower(fmt.Sprint(x)), "+")
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}

// runRows returns a row for each run, with all its measures.
func (c *Comparison) runRows() (head []string, rows [][]string) {
	head = append([]string{"side", "label"}, c.Axes...)
	head = append(head, "run", "seed", "verdict")
	columns := measure.InColumnOrder()
	for _, cell := range c.Cells {
		for _, r := range cell.Results {
			if r.of.Selector() != (measure.Selector{}) && !isNamed(r.of, columns) {
				columns = append(columns, r.of)
			}
		}
	}
	for _, m := range columns {
		head = append(head, m.Column())
	}
	for _, cell := range c.Cells {
		for side, label := range []string{c.A.Label, c.B.Label} {
			for _, r := range cell.Runs[side] {
				row := append([]string{string(rune('A' + side)), label}, cell.Values...)
				row = append(row, r.Dir, strconv.FormatUint(r.Seed, 10), r.Verdict.String())
				for _, m := range columns {
					row = append(row, r.Reading(m).CSV())
				}
				rows = append(rows, row)
			}
		}
	}
	return head, rows
}

// resultRows returns a row for each cell and measure.
func (c *Comparison) resultRows() (head []string, rows [][]string) {
	head = append(append([]string{}, c.Axes...), "measure", "unit", "a_n", "a_never", "a_median", "b_n", "b_never", "b_median",
		"difference", "interval_from", "interval_to", "p", "p_holm", "could_show", "differs",
		"test", "test_p", "test_p_holm", "shift", "shift_from", "shift_to", "runs_needed")
	for _, cell := range c.Cells {
		for _, r := range cell.Results {
			low, high := intervalEnds(r.Interval)
			shiftLow, shiftHigh := intervalEnds(r.ShiftInterval)
			n := strconv.Itoa
			x := func(v Number) string { return Decimal(float64(v)) }
			rows = append(rows, append(append([]string{}, cell.Values...), r.Measure, r.Unit,
				n(r.A.N), n(r.A.Never), r.A.reading.CSV(), n(r.B.N), n(r.B.Never), r.B.reading.CSV(),
				x(r.Difference), low, high, x(r.P), x(r.Corrected), x(r.Detectable), strconv.FormatBool(r.Differs),
				r.Test, x(r.TestP), x(r.TestCorrected), x(r.Shift), shiftLow, shiftHigh, r.runsNeededField()))
		}
	}
	return head, rows
}

// runsNeededField formats RunsNeeded for a table. It is empty if the runs are enough.
func (r *Result) runsNeededField() string {
	if r.RunsNeeded == 0 {
		return ""
	}
	return strconv.Itoa(r.RunsNeeded)
}

// intervalEnds formats the ends of an interval. Both are empty if there is none.
func intervalEnds(interval []Number) (low, high string) {
	if len(interval) != 2 {
		return "", ""
	}
	return Decimal(float64(interval[0])), Decimal(float64(interval[1]))
}
