package plot

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// addVerificationTable adds the totals of each bar, for LaTeX and as a CSV file.
func (vp *verificationPanels) addVerificationTable() {
	axes, rows := vp.tableRows()
	vp.verified = report.VerificationTable{Axes: axes, Keys: vp.tableAxes()}
	for _, row := range rows {
		runs := compare.WholeRuns(row.runs)
		vp.verified.AddRow(row.labels, row.values, len(runs), runs)
	}
	vp.tables[plotspec.TotalsSuffix] = vp.verified.Records()
}

// WriteVerification writes what the workers of a matrix verified, as a LaTeX table and a CSV file. It writes nothing
// if no run has passes, or if a figure has that name.
func WriteVerification(t report.VerificationTable, out string, safeCells bool) (Drawn, error) {
	var d Drawn
	path := filepath.Join(out, plotspec.MatrixVerification)
	if _, err := os.Lstat(path + ".svg"); err == nil || len(t.Rows) == 0 {
		return d, nil
	}
	totals := path + plotspec.TotalsSuffix + ".csv"
	if file, err := results.ReadRegular(totals); !errors.Is(err, os.ErrNotExist) && !report.IsVerificationCSV(file) {
		return d, fmt.Errorf("plot: %s exists, and reckon did not write it; rename it", totals)
	}
	s := newEmptySheet(&layout{}, &group{})
	s.verified = t
	s.tables = map[string][][]string{plotspec.TotalsSuffix: t.Records()}
	if err := results.MkdirAll(out); err != nil {
		return d, fmt.Errorf("plot: %w", err)
	}
	err := s.writeTables(path, safeCells)
	d.addTableOf(s)
	return d, err
}

// verificationLaTeX returns the table as a tabular that needs only the package booktabs. notice is its last line,
// unless it is "".
func verificationLaTeX(t report.VerificationTable, notice string) string {
	headings := t.Headings()
	var b strings.Builder
	writeRow := func(cells ...[]string) {
		b.WriteString(strings.Join(escapeAll(slices.Concat(cells...)), " & ") + ` \\` + "\n")
	}
	fmt.Fprintf(&b, "\\begin{tabular}{%s%s}\n\\toprule\n",
		strings.Repeat("l", len(t.Axes)), strings.Repeat("r", len(headings)))
	var upper, lower []string // a heading of two words takes two lines, so that the table fits a page
	for _, h := range headings {
		words := append([]string{""}, strings.Fields(h)...)
		upper = append(upper, words[len(words)-2])
		lower = append(lower, words[len(words)-1])
	}
	writeRow(make([]string, len(t.Axes)), upper)
	writeRow(t.Axes, lower)
	b.WriteString("\\midrule\n")
	for _, row := range t.Rows {
		writeRow(row.Labels, t.Cells(row))
	}
	notes := escapeAll(t.Notes())
	if notice != "" {
		notes = append(notes, notice)
	}
	return b.String() + tabularEnd(len(t.Axes)+len(headings), notes)
}
