package scorecard

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// queueDropRows returns a row if any queue overflowed. It names the path that dropped the most packets.
func queueDropRows(r run) []Row {
	l := r.Links
	if l.Overflow == 0 {
		return nil
	}
	row := Row{labelOf("queue drops"), human.OutOf(int64(l.Overflow), int64(l.Packets)), "packets", Warning}
	if len(l.Paths) > 0 {
		worst := slices.MaxFunc(l.Paths, func(a, b results.LinkPath) int { return cmp.Compare(a.Overflow, b.Overflow) })
		row.Detail += ", " + human.Count(int64(worst.Overflow)) + " of them on " + worst.Path
	}
	return []Row{row}
}
