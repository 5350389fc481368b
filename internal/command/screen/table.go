package screen

import (
	"io"
	"strings"
	"text/tabwriter"

	"github.com/reckon-bench/reckon/reckon/history"
)

// OneLine returns s without newlines and tabs, which would break a cell of a Table.
func OneLine(s string) string {
	if !strings.ContainsAny(s, "\n\t\r\v\f") {
		return s
	}
	return strings.Join(strings.Fields(s), " ")
}

// Table returns a writer that aligns the cells of its lines, which tabs separate, and shows control
// characters instead of passing them on.
func Table(w io.Writer) *tabwriter.Writer {
	return tabwriter.NewWriter(history.PrintableWriter(w), 0, 8, 2, ' ', 0)
}
