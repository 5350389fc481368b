package cli

import (
	"io"
	"slices"
	"strings"

	"github.com/mattn/go-runewidth"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// OneLine returns s without newlines and tabs, which would break a cell of a Table.
func OneLine(s string) string {
	if !strings.ContainsAny(s, "\n\t\r\v\f") {
		return s
	}
	return strings.Join(strings.Fields(s), " ")
}

// A TableWriter aligns the cells of its lines, which tabs separate, and shows control characters instead of passing
// them on. If the table is wider than the terminal, the cells that do not fit go below their row. In a pipe each row
// is one line.
type TableWriter struct {
	out      io.Writer
	headings []string
	text     strings.Builder
}

// Table returns a writer of a table, which Flush prints. The headings are optional.
func Table(out io.Writer, headings ...string) *TableWriter {
	t := &TableWriter{out: out, headings: headings}
	if len(headings) > 0 {
		t.AddRow(headings...)
	}
	return t
}

// Write adds text to the table. It never fails.
func (t *TableWriter) Write(b []byte) (int, error) { return t.text.Write(b) }

// AddRow adds a row.
func (t *TableWriter) AddRow(cells ...string) { t.text.WriteString(strings.Join(cells, "\t") + "\n") }

// ColumnGap separates two columns.
const ColumnGap = human.ColumnGap

// Flush prints the table. Call it once.
func (t *TableWriter) Flush() error {
	text := history.Printable(t.text.String())
	width := Columns(t.out)
	var aligned strings.Builder
	w := human.LeftColumns(&aligned)
	_, _ = io.WriteString(w, text) // writing to a builder never fails
	_ = w.Flush()
	lines := strings.Split(aligned.String(), "\n")
	if width > 0 && slices.ContainsFunc(lines, func(l string) bool { return runewidth.StringWidth(l) > width }) {
		lines = t.fit(strings.Split(text, "\n"), width)
	}
	_, err := io.WriteString(t.out, strings.Join(lines, "\n"))
	return err
}

// fit returns the lines of the table within the width.
func (t *TableWriter) fit(rows []string, width int) (lines []string) {
	starts := columnStarts(rows)
	for r, row := range rows {
		cells := strings.Split(row, "\t")
		last := len(cells) - 1
		line := ""
		i := 0
		for ; i < last && starts[i+1]-len(ColumnGap) <= width; i++ {
			line = runewidth.FillRight(line+cells[i], starts[i+1])
		}
		if i == last && fitsColumn(cells[i], width-starts[i]) {
			line = wrapAfter(line, cells[i], width)
			i = i + 1
		}
		lines = append(lines, strings.TrimRight(line, " "))
		if isHeading := r == 0 && len(t.headings) > 0; !isHeading {
			lines = append(lines, t.overflow(cells, i, width)...)
		}
	}
	return lines
}

// columnStarts returns where each column begins. The last cell of a row widens no column.
func columnStarts(rows []string) []int {
	var widths []int
	for _, row := range rows {
		cells := strings.Split(row, "\t")
		for i, cell := range cells[:len(cells)-1] {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], runewidth.StringWidth(cell))
		}
	}
	starts := []int{0}
	for i, w := range widths {
		starts = append(starts, starts[i]+w+len(ColumnGap))
	}
	return starts
}

// fitsColumn reports whether the text fits into a column of the width, wrapped if the column is wide enough for that.
func fitsColumn(text string, width int) bool {
	isTooWide := func(s string) bool { return runewidth.StringWidth(s) > width }
	return !isTooWide(text) || (width >= minTextWidth && !slices.ContainsFunc(splitWords(text), isTooWide))
}

// overflow returns the lines for a row's cells from the given index on. Each cell that has a value is labelled with
// its heading.
func (t *TableWriter) overflow(cells []string, from, width int) []string {
	var items []string
	for i := from; i < len(cells); i++ {
		switch {
		case cells[i] == "", cells[i] == "-":
		case i < len(t.headings) && t.headings[i] != "":
			items = append(items, t.headings[i]+": "+cells[i])
		default:
			items = append(items, cells[i])
		}
	}
	lines := fillLines(items, ColumnGap, "", "", width-len(overflowIndent))
	for i, line := range lines {
		lines[i] = wrapAfter(overflowIndent, line, width)
	}
	return lines
}
