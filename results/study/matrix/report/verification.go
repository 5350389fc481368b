package report

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A VerificationTable says how much the workers verified, and what they found. Unlike other tables it has totals,
// because a median of no damaged files does not say how many were checked.
type VerificationTable struct {
	Axes []string // the headings of the rows' labels
	Keys []string // the headings of their values, in a CSV file
	Rows []VerificationRow
}

// A VerificationRow has the totals of the runs of one configuration.
type VerificationRow struct {
	Labels      []string
	values      []string
	runs, valid int
	workers     []int // of each run with counts
	once        int   // how many of those runs generated their trees once
	total       results.Verified
	lost        results.LostWrites
	tracked     int // how many runs tracked their writes
}

// AddRow adds the totals of a number of runs, unless none has passes. Those that are not in the list count as runs
// that verified nothing.
func (t *VerificationTable) AddRow(labels, values []string, count int, runs []compare.Run) {
	if !slices.ContainsFunc(runs, func(r compare.Run) bool { return r.Kibishii != nil }) {
		return
	}
	row := VerificationRow{Labels: labels, values: values, runs: count}
	for _, r := range runs {
		row.add(r)
	}
	t.Rows = append(t.Rows, row)
}

func (row *VerificationRow) add(r compare.Run) {
	if r.Verdict == results.StatusValid {
		row.valid++
	}
	if lost := r.Findings.Lost; lost != nil && lost.Of > 0 {
		row.tracked++
		row.lost.N += lost.N
		row.lost.Of += lost.Of
		row.lost.Partly = row.lost.Partly || lost.Partly
	}
	v := r.Kibishii.Verified()
	if v == nil {
		return
	}
	row.workers = append(row.workers, v.Workers)
	if v.Once {
		row.once++
	}
	row.total.Passed += v.Passed
	row.total.Begun += v.Begun
	row.total.Files += v.Files
	row.total.Bytes += v.Bytes
	row.total.Damaged += v.Damaged
	row.total.Distinct += v.Distinct
}

// Verification returns the totals of the configurations that have workers. It reads their runs.
func (t *Table) Verification() VerificationTable {
	v := VerificationTable{Axes: []string{"configuration"}, Keys: []string{"configuration"}}
	passes, _ := measure.Find(measure.PassedPasses) // the name is a constant
	for i, g := range t.Configurations {
		var dirs []string
		finished := 0
		for _, c := range g.Cells {
			if c.State != index.Finished {
				continue
			}
			finished++
			if t.dir != "" && c.Reading(passes).HasValue() {
				dirs = append(dirs, filepath.Join(t.dir, index.CellsDir, c.Name))
			}
		}
		v.AddRow(t.Labels[i:i+1], t.Labels[i:i+1], finished, compare.LoadPasses(dirs))
	}
	return v
}

// How the trees of a row were generated.
const (
	generatedOnce       = "once"
	generatedRepeatedly = "repeatedly"
	generatedBothWays   = "both"
)

// generationText says how the row's trees were generated. It returns "" if no run has counts.
func (row VerificationRow) generationText() string {
	switch {
	case len(row.workers) == 0:
		return ""
	case row.once == 0:
		return generatedRepeatedly
	case row.once == len(row.workers):
		return generatedOnce
	}
	return generatedBothWays
}

// workersText returns the workers of one run, or their range.
func (row VerificationRow) workersText() string {
	if len(row.workers) == 0 {
		return ""
	}
	ends := []string{strconv.Itoa(slices.Min(row.workers)), strconv.Itoa(slices.Max(row.workers))}
	return strings.Join(slices.Compact(ends), rangeSeparator)
}

// Marks of totals that leave something out.
const (
	lacksRunsMark   = "†"
	lacksWritesMark = "‡"
)

func (row VerificationRow) lacksRuns() bool { return len(row.workers) < row.runs }

func (row VerificationRow) lacksWrites() bool {
	return row.tracked > 0 && (row.lost.Partly || row.tracked < row.runs)
}

func (t VerificationTable) hasRow(is func(VerificationRow) bool) bool {
	return slices.ContainsFunc(t.Rows, is)
}

func (t VerificationTable) hasTrees(generated string) bool {
	return t.hasRow(func(r VerificationRow) bool {
		return r.generationText() == generated || r.generationText() == generatedBothWays
	})
}

func (t VerificationTable) hasBothKinds() bool {
	return t.hasTrees(generatedOnce) && t.hasTrees(generatedRepeatedly)
}

// Headings returns those of the columns that follow the labels.
func (t VerificationTable) Headings() []string {
	all := []string{
		"runs", "valid runs", "workers", "verify passes", "verified files", "verified bytes", "damaged files",
		"lost writes",
	}
	if t.hasBothKinds() {
		all = append(all, "trees generated")
	}
	return all
}

// Cells returns the row's totals for people, in the order of Headings.
func (t VerificationTable) Cells(row VerificationRow) []string {
	const nothing = "–"
	runs := human.Count(row.runs)
	if row.lacksRuns() {
		runs += lacksRunsMark
	}
	counts := []string{
		row.workersText(), human.OutOf(row.total.Passed, row.total.Begun), human.Count(row.total.Files),
		human.Size(float64(row.total.Bytes)), human.OutOf(row.total.Damaged, row.total.Distinct),
	}
	if len(row.workers) == 0 {
		counts = slices.Repeat([]string{nothing}, len(counts))
	}
	lost := nothing
	if row.tracked > 0 {
		lost = human.OutOf(row.lost.N, row.lost.Of)
	}
	if row.lacksWrites() {
		lost += lacksWritesMark
	}
	all := slices.Concat([]string{runs, human.Count(row.valid)}, counts, []string{lost})
	if t.hasBothKinds() {
		all = append(all, row.generationText())
	}
	return all
}

// Notes returns the sentences that explain the table.
func (t VerificationTable) Notes() []string {
	notes := []string{
		"Totals of all runs; workers are per run. Verify passes: passed, of those begun.",
		"A verified file counts in each pass, and a damaged file once.",
	}
	if t.hasRow(func(r VerificationRow) bool { return r.tracked > 0 }) {
		notes = append(notes, "Lost writes: of those that the store acknowledged to the load.")
	}
	if t.hasTrees(generatedOnce) {
		notes = append(notes, "Trees generated once: before the load, and verified during and after it.")
	}
	if t.hasTrees(generatedRepeatedly) {
		notes = append(notes, "Trees generated repeatedly: generate and verify passes alternate.")
	}
	if t.hasRow(VerificationRow.lacksRuns) {
		notes = append(notes, lacksRunsMark+"Has runs without a count of passes.")
	}
	if t.hasRow(VerificationRow.lacksWrites) {
		notes = append(notes, lacksWritesMark+"Leaves out writes that no check could follow.")
	}
	return notes
}

// totalsColumns follow the keys in a CSV file.
var totalsColumns = []string{
	"runs", "valid_runs", "counted_runs", "workers", "generated", "verify_passes_passed", "verify_passes_begun",
	"verified_files", "verified_bytes", "damaged_files", "distinct_files", "lost_writes", "acknowledged_writes",
}

// IsVerificationCSV reports whether the file begins with the header of [VerificationTable.Records].
func IsVerificationCSV(file []byte) bool {
	header, _, _ := bytes.Cut(file, []byte("\n"))
	return bytes.HasSuffix(header, []byte(strings.Join(totalsColumns, ",")))
}

// Records returns the table for a CSV file, beginning with its header. A field is empty if no run counted it.
func (t VerificationTable) Records() [][]string {
	records := [][]string{slices.Concat(t.Keys, totalsColumns)}
	for _, row := range t.Rows {
		v := row.total
		records = append(records, slices.Concat(
			row.values, fieldsIf(true, row.runs, row.valid, len(row.workers)),
			[]string{row.workersText(), row.generationText()},
			fieldsIf(len(row.workers) > 0, v.Passed, v.Begun, v.Files, v.Bytes, v.Damaged, v.Distinct),
			fieldsIf(row.tracked > 0, row.lost.N, row.lost.Of),
		))
	}
	return records
}

// fieldsIf returns a field for each number. They are empty unless the numbers are known.
func fieldsIf(areKnown bool, numbers ...any) []string {
	fields := make([]string, len(numbers))
	for i, n := range numbers {
		if areKnown {
			fields[i] = fmt.Sprint(n)
		}
	}
	return fields
}
