package index

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/reckon-bench/reckon/results/study/matrix"
)

// IncompleteShards lists the shards that left cells of a merged matrix unfinished.
type IncompleteShards struct {
	Missing    []matrix.Shard `json:"missing,omitempty"`    // the merge did not get them
	Unfinished []matrix.Shard `json:"unfinished,omitempty"` // they were cancelled or killed
}

// settle forgets the shards that have no pending cell. It returns sentences that name the others, each after a space.
func (s *IncompleteShards) settle(cells []*Cell) string {
	s.Missing = withPendingCells(s.Missing, cells)
	s.Unfinished = withPendingCells(s.Unfinished, cells)
	return describeShards(s.Missing, "missing") + describeShards(s.Unfinished, "not finished")
}

func withPendingCells(shards []matrix.Shard, cells []*Cell) (pending []matrix.Shard) {
	for _, s := range shards {
		if slices.ContainsFunc(cells, func(c *Cell) bool { return c.Pending() && s.Has(c.Cell) }) {
			pending = append(pending, s)
		}
	}
	return pending
}

func describeShards(shards []matrix.Shard, state string) string {
	switch len(shards) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf(" Shard %s is %s.", shards[0], state)
	}
	const maxNamed = 8
	var names []string
	for _, s := range shards[:min(len(shards), maxNamed)] {
		names = append(names, s.String())
	}
	if more := len(shards) - maxNamed; more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return fmt.Sprintf(" Shards %s are %s.", english.WordSeries(names, "and"), state)
}
