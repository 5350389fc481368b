package plots

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/results/compare"
)

// drawnSuffix ends the name of a table that has the points as they are drawn, where the usual table differs. The
// name of a figure cannot end like that, because fileSafe replaces underscores.
const drawnSuffix = "_drawn"

// addShownPanels adds the panels as a reader needs them: in the order of the matrix file, and with hits on the leader
// apart from those on followers. Scripts rely on the rows of the tables, so these keep the layout's order and points.
// Split points get tables of their own.
func (s *sheet) addShownPanels() error {
	plain := *s
	shown := *s.layout
	shown.varying = maps.Clone(s.varying)
	isReordered := shown.followFile()
	runs, isSplit := shown.splitByHit(s.group.runs)
	if !isReordered && !isSplit {
		return s.addPanels()
	}
	plain.explanations = nil // they must not share the sheet's arrays
	plain.warnings = nil
	plain.chart.Notes = nil
	if err := plain.addPanels(); err != nil {
		return err
	}
	s.layout = &shown
	s.setRuns(runs)
	s.tables = map[string][][]string{}
	err := s.addPanels()
	if isSplit {
		for suffix, table := range s.tables {
			plain.tables[suffix+drawnSuffix] = withHitColumn(table, plain.hitSource())
		}
	}
	s.layout = plain.layout
	s.group = plain.group
	s.tables = plain.tables
	return err
}

// fileRanks returns, for each value of an axis, the index of the first cell that has it. A file may spell a value
// otherwise than a record, so the runs link the two.
func fileRanks(runs []compare.Run, cells []plotspec.Cell, axis string) map[string]int {
	first := map[string]int{} // by the file's spelling
	byDir := map[string]int{}
	for i, c := range cells {
		given := c.Values[axis]
		if _, seen := first[given]; !seen {
			first[given] = i
		}
		if given != "" {
			byDir[c.Dir] = first[given]
		}
	}
	ranks := map[string]int{}
	for _, r := range runs {
		value := valueOf(r, axis)
		rank, isCell := byDir[r.Dir]
		if known, seen := ranks[value]; isCell && (!seen || rank < known) {
			ranks[value] = rank
		}
	}
	return ranks
}

// followFile sorts the names on x, of colours and of columns as the matrix file has them. Numbers stay sorted by size.
// It reports whether an order has changed.
func (l *layout) followFile() (changed bool) {
	for _, axis := range []string{l.X, l.Color, l.Columns} {
		isName := func(v string) bool { return v != "" && !isAmount(v) }
		if !slices.ContainsFunc(l.varying[axis], isName) {
			continue
		}
		ranks := fileRanks(l.runs, l.Cells, axis)
		rank := func(value string) int {
			if i, ok := ranks[value]; ok {
				return i
			}
			return math.MaxInt
		}
		byRank := func(a, b string) int { return cmp.Compare(rank(a), rank(b)) }
		changed = changed || !slices.IsSortedFunc(l.varying[axis], byRank)
		l.varying[axis] = slices.SortedStableFunc(slices.Values(l.varying[axis]), byRank)
	}
	return changed
}
