// Package columns aligns tables of plain text, whose cells tabs separate.
package columns

import (
	"io"
	"strings"
	"text/tabwriter"
)

// Gap separates two columns.
const Gap = "  "

// Left returns a writer that aligns cells at the left. Its Flush prints the table.
func Left(out io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(out, 0, 0, len(Gap), ' ', 0) }

// Right is like [Left], for numbers. The last cell of a row is aligned only if a tab ends it.
func Right(out io.Writer) *tabwriter.Writer {
	return tabwriter.NewWriter(out, 0, 0, len(Gap), ' ', tabwriter.AlignRight)
}

// Text returns the rows aligned at the left, without spaces at the ends of its lines.
func Text(rows [][]string) string {
	var aligned, trimmed strings.Builder
	w := Left(&aligned)
	for _, row := range rows {
		_, _ = io.WriteString(w, strings.Join(row, "\t")+"\n") // writing to a builder never fails
	}
	_ = w.Flush()
	for line := range strings.Lines(aligned.String()) {
		trimmed.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return trimmed.String()
}
