package archive

import (
	"slices"
	"testing"
	"time"
)

func TestARunOfAShardAndItsMergeIsListedOnce(t *testing.T) {
	run := func(matrix, name string, second int64) *Run {
		return &Run{Path: matrix + "/" + name, Matrix: matrix, Started: time.Unix(second, 0), Words: []string{name}}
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
