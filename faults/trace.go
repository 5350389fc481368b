package faults

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/table"
	"github.com/reckon-bench/reckon/reckon/text"
)

// A linkTrace is how links vary over time, and the value of --fault-trace: a table whose first row
// names its columns (time, and parts of links such as latency, loss and rate), or a trace of Mahimahi's
// (Netravali et al., USENIX ATC 2015). A rate of 0 is a time without service. The last row holds to the
// end, or says when the trace begins again: "18s,repeat".
type linkTrace struct {
	text   string // as CSV, rows separated by semicolons, so that a recorded plan does not need the file
	rows   []traced
	period time.Duration        // after which it begins again; 0: never
	bare   map[string][]float64 // by column, the numbers above 0 that have no unit
}

// traced is what links do from that time on.
type traced struct {
	at    time.Duration // since the fault began
	shape link.Shape
}

const (
	maxTrace = 64 << 20 // bytes of a file
	// leastTraced is how long each part must last: its effect is verified by packets, which take time.
	leastTraced = 500 * time.Millisecond
	// mostTraced is how many parts of a trace one fault may have.
	mostTraced = 500
	// mostRows bounds a trace: a day in parts of half a second.
	mostRows = 2 * 24 * 3600
	// repeats stands beside the time at which a trace begins again.
	repeats = "repeat"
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
	if err == nil && !table.Inline(s) { // a recorded plan must still open
		err = trace.checkBareNumbers()
	}
	if err == nil {
		*t = trace
	}
	return err
}

func openTrace(s string) (*table.Table, error) {
	var content string
	if table.Inline(s) {
		content = strings.ReplaceAll(s, ";", "\n")
	} else {
		b, err := flags.ReadFile(s, maxTrace)
		if err != nil {
			return nil, err
		}
		if decoded, _, err := text.Decode(b); err != nil || !isMahimahi(string(decoded)) {
			return table.Read(b)
		} else {
			content = string(decoded)
		}
	}
	if isMahimahi(content) {
		rows, err := mahimahi(content)
		if err != nil {
			return nil, err
		}
		s = strings.Join(rows, ";")
	}
	return table.Open(s, 0)
}

// decoded returns the text of a file in UTF-8.
func decoded(b []byte) ([]byte, error) {
	b, _, err := text.Decode(b)
	return b, err
}

// readTrace reads a table.
func readTrace(from *table.Table) (t linkTrace, err error) {
	head := slices.IndexFunc(from.Rows, func(r table.Row) bool {
		for i := range r.Len() {
			if name, _ := table.Heading(r.Cell(i)); name == "time" {
				return true
			}
		}
		return false
	})
	if head < 0 || head+1 == len(from.Rows) || from.Rows[head].Len() < 2 {
		return t, errors.New("want a first row such as time,latency,loss,rate, and at least one more")
	}
	columns, err := tracedColumns(from.Rows[head])
	if err != nil {
		return t, fmt.Errorf("line %d: %v", from.Rows[head].Line, err)
	}
	for i, c := range columns {
		if c.unit == "" {
			if columns[i].unit, err = table.TitleUnit(from.Rows[:head], c.name, true); err != nil {
				return t, err
			}
		}
	}
	t.bare = map[string][]float64{}
	rows := from.Rows[head+1:]
	if len(rows) > mostRows {
		return t, fmt.Errorf("more than %d rows", mostRows)
	}
	if err := from.Numbers(rows, func(i int) bool { return i < len(columns) && columns[i].name == "burst" }); err != nil {
		return t, err
	}
	var text strings.Builder
	w := csv.NewWriter(&text)
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.name
	}
	_ = w.Write(names) // to memory
	for i, r := range rows {
		row, cells, err := readTraced(columns, r)
		switch last := len(t.rows) - 1; {
		case err != nil:
			return t, fmt.Errorf("line %d: %v", r.Line, err)
		case last < 0 && row.at != 0 || last >= 0 && row.at-t.rows[last].at < leastTraced:
			return t, fmt.Errorf("line %d: the first time must be 0, and each at least %v after the one before", r.Line, leastTraced)
		case slices.Contains(cells, repeats) && (i != len(rows)-1 || last < 0):
			return t, fmt.Errorf("line %d: only the last row can be that from which the trace repeats", r.Line)
		case slices.Contains(cells, repeats):
			t.period = row.at
		default:
			t.rows = append(t.rows, row)
		}
		for k, cell := range cells {
			if x, err := strconv.ParseFloat(cell, 64); err == nil && x > 0 {
				t.bare[names[k]] = append(t.bare[names[k]], x)
			}
		}
		_ = w.Write(cells)
	}
	w.Flush()
	t.text = strings.ReplaceAll(strings.TrimSpace(text.String()), "\n", ";")
	return t, nil
}

// checkBareNumbers refuses a column whose numbers give an absurd link in their default unit.
func (t linkTrace) checkBareNumbers() error {
	const absurdRate = 1000 // bit/s, at which a full packet takes 12 s
	if rates := t.bare["rate"]; len(rates) > 0 && slices.Max(rates) <= absurdRate {
		return fmt.Errorf(`a bare rate is bits a second, so the link would carry at most %v bit/s: `+
			`write the unit, as in %[1]vmbit, or call the column "rate (mbit)"`, slices.Max(rates))
	}
	if delays := t.bare["latency"]; len(delays) > 0 && table.LookLikeSeconds(slices.Min(delays), slices.Max(delays)) {
		return fmt.Errorf(`a bare latency is milliseconds, so the fault would add at most %v ms: `+
			`write the unit, as in %[1]vs, or call the column "latency (s)"`, slices.Max(delays))
	}
	return nil
}

// A tracedColumn is the flag of a shape's part that a column has, and the unit of its bare numbers.
type tracedColumn struct{ name, unit string }

func tracedColumns(row table.Row) (all []tracedColumn, err error) {
	known := []string{"time"}
	link.NewFlags(0).Set.VisitAll(func(f *pflag.Flag) { known = append(known, f.Name) })
	slices.Sort(known)
	for i := range row.Len() {
		name, unit := table.Heading(row.Cell(i))
		if name == "delay" {
			name = "latency"
		}
		if !slices.Contains(known, name) {
			return nil, flags.Suggest("column", name, known)
		}
		if slices.ContainsFunc(all, func(c tracedColumn) bool { return c.name == name }) {
			return nil, fmt.Errorf("two columns of %s", name)
		}
		all = append(all, tracedColumn{name, unit})
	}
	return all, nil
}

// readTraced reads a row, and returns its cells with their units as well.
func readTraced(columns []tracedColumn, r table.Row) (row traced, cells []string, err error) {
	if r.Len() > len(columns) {
		return row, nil, fmt.Errorf("%d cells for %d columns", r.Len(), len(columns))
	}
	parts := link.NewFlags(0)
	cells = make([]string, len(columns))
	for i, c := range columns {
		value := strings.ReplaceAll(r.Cell(i), " ", "")
		if table.Missing(value) && c.name != "time" {
			continue
		}
		if _, err := strconv.ParseFloat(value, 64); err == nil {
			value += c.unit
		}
		cells[i] = value
		switch {
		case c.name == "time":
			fs := pflag.NewFlagSet(c.name, pflag.ContinueOnError)
			flags.SecondsVar(fs, &row.at, c.name, 0, "")
			err = fs.Set(c.name, value)
		case value == repeats:
		case c.name == "rate" && strings.Trim(strings.ToLower(value), "0.kmgbit") == "":
			row.shape.Cut, cells[i] = true, "0"
		default:
			err = parts.Set.Set(c.name, value)
		}
		if err != nil {
			return row, nil, fmt.Errorf("%s %s: %v", c.name, value, bare(err))
		}
	}
	if row.shape.Cut || slices.Contains(cells, repeats) {
		return row, cells, nil
	}
	if row.shape, err = parts.Shape(); err == nil {
		err = parts.Validate()
	}
	return row, cells, err
}

// shapes returns what the rows do to links.
func (t *linkTrace) shapes() (all []link.Shape) {
	for _, row := range t.rows {
		all = append(all, row.shape)
	}
	return all
}

// within returns the parts of the trace within a fault that lasts from from to to, and one more than
// mostTraced where there are too many.
func (t *linkTrace) within(from, to time.Duration) (all []span) {
	if len(t.rows) == 0 {
		return nil
	}
	for start := from; start < to && len(all) <= mostTraced; start += t.period {
		for i, row := range t.rows {
			end := to
			if i+1 < len(t.rows) {
				end = start + t.rows[i+1].at
			} else if t.period > 0 && len(t.rows) > 1 {
				end = start + t.period
			}
			if to-end < leastTraced { // what is left is too short to be verified
				end = to
			}
			if start+row.at >= end || len(all) > mostTraced {
				break
			}
			if row.shape != (link.Shape{}) {
				all = append(all, span{start + row.at, end, row.shape})
			}
			if end == to {
				return all
			}
		}
	}
	return all
}

// span is what links do for some time.
type span struct {
	from, to time.Duration
	shape    link.Shape
}
