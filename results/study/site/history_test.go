package site

import (
	"testing"

	"github.com/reckon-bench/reckon/results/study/archive"
)

func TestATrendNamesAReplacedVersion(t *testing.T) {
	h, one := histories{runs: map[string]*archive.Run{}}, new(archive.Series)
	for _, night := range [][2]string{{"1", "etcd@a"}, {"2", "etcd@a"}, {"3", "etcd@b"}} {
		run := &archive.Run{Path: night[0]}
		run.Args = []string{night[1], "simple", "uniform", "leader"}
		h.runs[run.Path] = run
		one.Points = append(one.Points, archive.Point{Runs: []*archive.Run{run}})
	}
	const want = "etcd@a, then etcd@b"
	if got := h.edits(one); len(got) != 1 || got[0].Text != want {
		t.Errorf("got %+v, want only %q", got, want)
	}
}
