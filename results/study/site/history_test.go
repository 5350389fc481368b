package site

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/gate"
)

func TestATrendNamesAReplacedVersion(t *testing.T) {
	h := histories{runs: map[string]*archive.Run{}}
	one := new(archive.Series)
	for _, night := range [][2]string{{"1", "etcd@a"}, {"2", "etcd@a"}, {"3", "etcd@b"}} {
		run := &archive.Run{Path: night[0]}
		run.Args = []string{night[1], "simple", "uniform", "leader"}
		h.runs[run.Path] = run
		one.Points = append(one.Points, archive.Point{Runs: []*archive.Run{run}})
	}
	const want = "etcd@a, then etcd@b"
	got := h.edits(one)
	if assert.Len(t, got, 1) {
		assert.Equal(t, want, got[0].Text)
	}
}

func TestATrendMarksNightsThatDidNotPass(t *testing.T) {
	for _, tc := range []struct {
		place gate.Place
		want  canvas.Shape
	}{
		{gate.Place{}, canvas.Round},
		{gate.Place{Undecided: true}, canvas.Square},
		{gate.Place{Undecided: true, Failed: true}, canvas.Diamond},
	} {
		h := histories{places: map[string]gate.Place{"1": tc.place}}
		runs := h.follow([]*archive.Run{{Path: "1", Verdict: results.StatusValid, Outcome: results.StatusValid}})
		if got := new(sheet).dot(archive.Point{Runs: runs}, 0, 0).Shape; got != tc.want {
			t.Errorf("%+v: got the shape %d, want %d", tc.place, got, tc.want)
		}
	}
}
