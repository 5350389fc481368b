package scorecard

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestQueueDropsNameTheWorstPath(t *testing.T) {
	isDrops := func(r Row) bool { return r.Label == "queue drops" }
	s := results.Summary{Links: results.Links{Packets: 9000}}
	if rows := Of(s).Rows; slices.ContainsFunc(rows, isDrops) {
		t.Errorf("without drops: got %v, want no row of them", rows)
	}
	s.Links.Overflow = 1250
	s.Links.Paths = []results.LinkPath{{Path: "c1>n1", Overflow: 50}, {Path: "n1>all", Overflow: 1200}, {Path: "n1>n2"}}
	want := Row{"queue drops", "1,250 of 9,000", "packets, 1,200 of them on n1>all", Warning}
	if rows := Of(s).Rows; !slices.Contains(rows, want) {
		t.Errorf("got %v, want %v among them", rows, want)
	}
}
