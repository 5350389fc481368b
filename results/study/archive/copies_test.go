package archive

import (
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/results"
)

func TestARunOfAShardAndItsMergeIsListedOnce(t *testing.T) {
	run := func(matrix, name string, second int64) *Run {
		return &Run{Path: matrix + "/" + name, Matrix: matrix, Started: time.Unix(second, 0), Args: []string{name}}
	}
	all := []*Run{
		run("1", "a", 1), run("all", "a", 1), run("all", "b", 1), run("2", "b", 1), run("copy", "a", 1),
		run("copy", "b", 1), run("next", "a", 2), run("", "a", 1),
	}
	want := []string{"all/a", "all/b", "next/a", "/a"}
	if got := paths(Query{}.Select(all)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestACopyThatWasJudgedOtherwiseIsListed(t *testing.T) {
	run := func(matrix string, outcome results.Status) *Run {
		return &Run{
			Path: matrix, Matrix: matrix, Started: time.Unix(1, 0), Verdict: results.StatusValid, Outcome: outcome,
		}
	}
	all := []*Run{run("lax", results.StatusValid), run("strict", results.StatusInvalid)}
	if got := paths(Query{Verdict: "failed"}.Select(all)); !slices.Equal(got, []string{"strict"}) {
		t.Errorf("got the failed runs %q, want that of the strict matrix", got)
	}
}
