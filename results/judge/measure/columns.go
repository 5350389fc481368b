package measure

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"
)

// columnOrder lists the measures' columns in the order in which they were added. Append to it.
//
//go:embed columns.txt
var columnOrder string

// InColumnOrder returns every measure in the order of the columns of CSV files. A new measure comes last, wherever it
// is shown, so that no column moves.
func InColumnOrder() []Measure {
	columns := strings.Fields(columnOrder)
	position := func(m Measure) int { return cmp.Or(slices.Index(columns, m.Column())+1, len(columns)+1) }
	return slices.SortedStableFunc(slices.Values(All()), func(a, b Measure) int { return position(a) - position(b) })
}
