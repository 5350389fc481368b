package plot

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// drawnSuffix ends the name of a second table that earlier releases wrote. A redraw removes it, as it would be outdated.
const drawnSuffix = "_drawn"

// addShownPanels adds the panels as a reader needs them: in the order of the matrix file, and with hits on the leader
// apart from those on followers.
func (s *sheet) addShownPanels() error {
	plain := s.layout
	pooled := s.group
	shown := *plain
	shown.varying = maps.Clone(s.varying)
	shown.followFile()
	runs, isSplit := shown.splitByHit(pooled.runs)
	s.layout = &shown
	s.setRuns(runs)
	err := s.addPanels()
	if isSplit {
		for suffix, table := range s.tables {
			s.tables[suffix] = withHitColumn(table, plain.hitSource())
		}
	}
	s.layout = plain // the caption names its axes
	s.setRuns(pooled.runs)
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
func (l *layout) followFile() {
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
		l.varying[axis] = slices.SortedStableFunc(slices.Values(l.varying[axis]), byRank)
	}
}
