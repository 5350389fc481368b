package human

import (
	"io"
	"strings"
	"text/tabwriter"
)

// ColumnGap separates two columns.
const ColumnGap = "  "

// LeftColumns returns a writer that aligns cells at the left. Its Flush prints the table.
func LeftColumns(out io.Writer) *tabwriter.Writer {
	return tabwriter.NewWriter(out, 0, 0, len(ColumnGap), ' ', 0)
}

// RightColumns is like [LeftColumns], for numbers. The last cell of a row is aligned only if a tab ends it.
func RightColumns(out io.Writer) *tabwriter.Writer {
	return tabwriter.NewWriter(out, 0, 0, len(ColumnGap), ' ', tabwriter.AlignRight)
}

// Columns returns the rows aligned at the left, without spaces at the ends of its lines.
func Columns(rows [][]string) string {
	var aligned, trimmed strings.Builder
	w := LeftColumns(&aligned)
	for _, row := range rows {
		_, _ = io.WriteString(w, strings.Join(row, "\t")+"\n") // writing to a builder never fails
	}
	_ = w.Flush()
	for line := range strings.Lines(aligned.String()) {
		trimmed.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return trimmed.String()
}
