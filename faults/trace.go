package faults

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/input"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A linkTrace is the value of --fault-trace, and describes how links vary over time. It is read from a Mahimahi trace
// (Netravali et al., USENIX ATC 2015) or from a table. The table's first row names its columns: time, and impairments
// such as latency, loss and rate. A rate of 0 cuts the link. The last row applies until the end, or says when the trace
// repeats: "18s,repeat".
type linkTrace struct {
	text   string // as CSV, rows separated by semicolons, so that a recorded plan does not need the file
	rows   []traceRow
	period time.Duration        // after which the trace repeats; 0 if it does not
	bare   map[string][]float64 // by column, the numbers above 0 that have no unit

	fileWarnings []string // of rows that were left out
}

// traceRow is the shape that links have from a given time on.
type traceRow struct {
	at    time.Duration // since the fault began
	shape link.Shape
}

const (
	maxTraceBytes = 64 << 20
	// minTraceSpan is the minimum length of a span. Its effect is verified with packets, which takes time.
	minTraceSpan = 500 * time.Millisecond
	// maxTraceSpans is the maximum number of spans in one fault.
	maxTraceSpans = 500
	// maxTraceRows allows a trace of one day in steps of half a second.
	maxTraceRows = 2 * 24 * 3600
	// repeatMarker marks the row at whose time a trace repeats.
	repeatMarker = "repeat"
)

func (t *linkTrace) Type() string   { return "FILE" }
func (t *linkTrace) String() string { return t.text }

// Set accepts a file's name, or the content of one on one line.
func (t *linkTrace) Set(s string) error {
	read, err := openTrace(s)
	if err != nil {
		return fmt.Errorf("want a file of times, latencies, losses and rates: %v", err)
	}
	trace, err := readTrace(read)
	name := "--fault-trace"
	if err == nil && !input.Inline(s) { // a recorded plan must still open
		name = s
		err = trace.checkBareNumbers()
	}
	if err == nil {
		*t = trace
		t.fileWarnings = flags.InFile(name, t.fileWarnings)
	}
	return read.Explain(err)
}

var _ flags.SyntaxWarner = (*linkTrace)(nil)

// SyntaxWarnings reports rows of the file that were left out.
func (t *linkTrace) SyntaxWarnings() []string { return t.fileWarnings }

// defaultUnits are those of bare numbers, by column.
var defaultUnits = map[string]string{"time": "s", "latency": "ms", "jitter": "ms", "rate": "bit"}

// checkOtherLines returns an error if text in the file contradicts a unit or the direction that the header leaves open.
func (t linkTrace) checkOtherLines(from *input.Table, header input.Row, columns []traceColumn) (err error) {
	for _, c := range columns {
		if unit := defaultUnits[c.Name]; unit != "" && len(t.bare[c.Name]) > 0 {
			if err == nil {
				err = from.CheckUnit(header, header.Cell(c.index), c.Name, unit)
			}
		}
		if c.Name == "latency" && !c.isOneWay {
			const advice = `call the column "one-way" in its header, and halve any round trips`
			if err == nil {
				err = from.CheckDirection(header, true, advice)
			}
		}
	}
	return err
}

func openTrace(s string) (*input.Table, error) {
	var content string
	if input.Inline(s) {
		content = strings.ReplaceAll(s, ";", "\n")
	} else {
		b, err := flags.ReadFile(s, maxTraceBytes)
		if err != nil {
			return nil, err
		}
		decoded, err := human.DecodeText(b)
		if err != nil || !isMahimahi(string(decoded)) {
			return input.Read(b)
		}
		content = string(decoded)
	}
	if isMahimahi(content) {
		rows, err := convertMahimahi(content)
		if err != nil {
			return nil, err
		}
		s = strings.Join(rows, ";")
	}
	return input.Open(s, 0)
}

// findTraceHeader returns the row that names the columns, and the rows below it.
func findTraceHeader(from *input.Table) (header input.Row, rows []input.Row, err error) {
	head := slices.IndexFunc(from.Rows, func(r input.Row) bool {
		for i := range r.Len() {
			if r.Len() > 1 && newTraceColumn(r, i).Name == "time" {
				return true
			}
		}
		return false
	})
	if head < 0 || head+1 == len(from.Rows) {
		return header, nil, errors.New("want a first row such as time,latency,loss,rate, and at least one more")
	}
	return from.Rows[head], from.Rows[head+1:], nil
}

func readTrace(from *input.Table) (t linkTrace, err error) {
	header, rows, err := findTraceHeader(from)
	if err != nil {
		return t, err
	}
	columns, err := readTraceColumns(header, rows)
	if err != nil {
		return t, fmt.Errorf("line %d: %v", header.Line, err)
	}
	t.bare = map[string][]float64{}
	if len(rows) > maxTraceRows {
		return t, fmt.Errorf("more than %d rows", maxTraceRows)
	}
	isText := func(i int) bool {
		return !slices.ContainsFunc(columns, func(c traceColumn) bool { return c.index == i && c.Name != "burst" })
	}
	if err := from.Numbers(rows, isText); err != nil {
		return t, err
	}
	var text strings.Builder
	w := csv.NewWriter(&text)
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.Name
	}
	_ = w.Write(names) // writing to memory cannot fail
	for i, r := range rows {
		row, cells, err := readTraceRow(columns, header.Len(), r)
		isFirst := len(t.rows) == 0
		wrongStart := isFirst && row.at != 0
		tooSoon := !isFirst && row.at-t.rows[len(t.rows)-1].at < minTraceSpan
		switch {
		case err != nil:
			return t, fmt.Errorf("line %d: %v", r.Line, err)
		case wrongStart || tooSoon:
			return t, fmt.Errorf("line %d: the first time must be 0, and each at least %v after the one before",
				r.Line, minTraceSpan)
		case slices.Contains(cells, repeatMarker) && (i != len(rows)-1 || isFirst):
			return t, fmt.Errorf("line %d: \"repeat\" is only allowed in the last row, after at least one other row",
				r.Line)
		case slices.Contains(cells, repeatMarker):
			t.period = row.at
		default:
			t.rows = append(t.rows, row)
		}
		for column, cell := range cells {
			if x, err := strconv.ParseFloat(cell, 64); err == nil && x > 0 {
				t.bare[names[column]] = append(t.bare[names[column]], x)
			}
		}
		_ = w.Write(cells)
	}
	w.Flush()
	t.fileWarnings = from.RowWarnings()
	t.text = strings.ReplaceAll(strings.TrimSpace(text.String()), "\n", ";")
	return t, t.checkOtherLines(from, header, columns)
}

// checkBareNumbers refuses rates and latencies that give an absurd link in their default unit.
func (t linkTrace) checkBareNumbers() error {
	if rates := t.bare["rate"]; len(rates) > 0 {
		if err := link.CheckBareRates(slices.Max(rates)); err != nil {
			return err
		}
	}
	if delays := t.bare["latency"]; len(delays) > 0 && input.LookLikeSeconds(slices.Min(delays), slices.Max(delays)) {
		return errors.New(`the latencies have no unit, and look like seconds; ` +
			`call the column "latency (s)" or "latency (ms)"`)
	}
	return nil
}

// A traceColumn is a column of a trace: the flag that it sets, and the unit of numbers that have none.
type traceColumn struct {
	link.Column
	index    int
	isOneWay bool // its heading says so
}

func newTraceColumn(header input.Row, index int) traceColumn {
	c := traceColumn{Column: link.ParseColumn(header.Cell(index)), index: index}
	switch {
	case c.Name == "t" || (c.Name == "" && c.Unit == "s"):
		c.Name = "time"
	case c.Name == "delay":
		c.Name = "latency"
	case c.Name == "one-way":
		c.Name = "latency"
		c.isOneWay = true
	}
	return c
}

// readTraceColumns returns the columns, without those of remarks.
func readTraceColumns(header input.Row, rows []input.Row) (all []traceColumn, err error) {
	known := []string{"time"}
	link.NewFlags(0).Set.VisitAll(func(f *pflag.Flag) { known = append(known, f.Name) })
	slices.Sort(known)
	var unknown []traceColumn
	for i := range header.Len() {
		c := newTraceColumn(header, i)
		switch {
		case slices.ContainsFunc(all, func(other traceColumn) bool { return other.Name == c.Name }):
			return nil, fmt.Errorf("two columns of %s", c.Name)
		case slices.Contains(known, c.Name):
			all = append(all, c)
		case flags.Nearest(c.Name, []string{"distribution"}) != "" || isNumeric(rows, i): // only its values are names
			unknown = append(unknown, c)
		}
	}
	hasColumn := func(name string) bool {
		return slices.ContainsFunc(all, func(c traceColumn) bool { return c.Name == name })
	}
	for _, c := range unknown {
		heading := header.Cell(c.index)
		if part := link.UnclearPart(heading, hasColumn); part != "" {
			return nil, link.UnclearColumnError(heading, part, "one-way (ms)")
		}
	}
	if len(unknown) > 0 {
		return nil, flags.Suggest("column", cmp.Or(unknown[0].Name, header.Cell(unknown[0].index)), known)
	}
	if len(all) < 2 {
		return nil, errors.New("want a column such as latency, loss or rate beside the time")
	}
	return all, nil
}

// isNumeric reports whether at least half of the column's values begin as numbers do, and are not sentences.
func isNumeric(rows []input.Row, column int) bool {
	numbers := 0
	others := 0
	for _, r := range rows {
		cell := r.Cell(column)
		isRate := strings.HasSuffix(cell, "/s") || strings.HasSuffix(cell, "/sec") // such as "10 MB/s"
		isSentence := strings.Contains(cell, " ") && !isRate
		switch {
		case input.Missing(cell) || cell == repeatMarker:
		case input.IsQuantity(cell) || (strings.IndexAny(cell, "0123456789") == 0 && !isSentence):
			numbers++
		default:
			others++
		}
	}
	return numbers > 0 && numbers >= others
}

// readTraceRow reads a row, and returns its cells with their units as well.
func readTraceRow(columns []traceColumn, width int, r input.Row) (row traceRow, cells []string, err error) {
	if r.Len() > width {
		return row, nil, fmt.Errorf("%d cells for %d columns", r.Len(), width)
	}
	parts := link.NewFlags(0)
	cells = make([]string, len(columns))
	for i, c := range columns {
		value, _ := c.Value(r.Cell(c.index))
		isUnlimited := c.Name == link.PartRate && value == link.UnlimitedRate
		if isUnlimited || (input.Missing(value) && c.Name != "time") {
			continue
		}
		cells[i] = value
		switch {
		case c.Name == "time":
			fs := pflag.NewFlagSet(c.Name, pflag.ContinueOnError)
			flags.SecondsVar(fs, &row.at, c.Name, 0, "")
			err = fs.Set(c.Name, value)
		case value == repeatMarker:
		case c.Name == link.PartRate && value == link.ZeroRate:
			row.shape.Cut = true
		default:
			err = parts.Set.Set(c.Name, value)
		}
		if err != nil {
			return row, nil, fmt.Errorf("%s %s: %v", c.Name, value, unwrapFlagError(err))
		}
	}
	if row.shape.Cut || slices.Contains(cells, repeatMarker) {
		return row, cells, nil
	}
	row.shape, err = validShape(parts)
	return row, cells, err
}

// shapes returns what the rows do to links.
func (t *linkTrace) shapes() (all []link.Shape) {
	for _, row := range t.rows {
		all = append(all, row.shape)
	}
	return all
}

// lengthForAllRows returns the length, if all rows play within it or the trace repeats. Otherwise it returns the length
// in which the last row lasts as long as the one before. A last row without impairments only marks the end.
func (t *linkTrace) lengthForAllRows(length time.Duration) time.Duration {
	n := len(t.rows)
	if n < 2 || t.period > 0 || t.rows[n-1].at+minTraceSpan <= length {
		return length
	}
	if t.rows[n-1].shape == (link.Shape{}) {
		return max(length, t.rows[n-1].at)
	}
	return 2*t.rows[n-1].at - t.rows[n-2].at
}

// spansWithin returns the spans of the trace in the window [from, to). It stops after maxTraceSpans+1 spans.
func (t *linkTrace) spansWithin(from, to time.Duration) (all []traceSpan) {
	if len(t.rows) == 0 {
		return nil
	}
	for start := from; start < to && len(all) <= maxTraceSpans; start += t.period {
		for i, row := range t.rows {
			end := to
			if i+1 < len(t.rows) {
				end = start + t.rows[i+1].at
			} else if t.period > 0 && len(t.rows) > 1 {
				end = start + t.period
			}
			if to-end < minTraceSpan { // what is left is too short to be verified
				end = to
			}
			if start+row.at >= end || len(all) > maxTraceSpans {
				break
			}
			if row.shape != (link.Shape{}) {
				all = append(all, traceSpan{start + row.at, end, row.shape})
			}
			if end == to {
				return all
			}
		}
	}
	return all
}

// traceSpan is the shape that links have during an interval.
type traceSpan struct {
	from, to time.Duration
	shape    link.Shape
}
