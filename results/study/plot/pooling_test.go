package plot

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
)

func TestIdenticalSimulationsCountOnce(t *testing.T) {
	for _, tc := range []struct {
		name, version string
		edit          func(*compare.Run)
		want          string // the runs of the point
	}{
		{"identical", results.Simulated, func(*compare.Run) {}, "1"},
		{"another seed", results.Simulated, func(r *compare.Run) { r.Seed++ }, "2"},
		{"another result", results.Simulated, func(r *compare.Run) { r.Values["p99"]++ }, "2"},
		{"real", "etcd 3.7.5", func(*compare.Run) {}, "2"},
	} {
		runs := sweepRuns("leader", "leader", "pause")
		for _, r := range runs {
			r.Axes[compare.VersionAxis] = tc.version
			r.Values["p99"] = 1
			r.Values["p99 during"] = 1
			r.Values["time to recover"] = 1
		}
		tc.edit(&runs[1])
		s := sheetOf(t, runs, "p99")
		if got, want := cells(s.tables[""], "n"), []string{tc.want, "1"}; !slices.Equal(got, want) {
			t.Errorf("%s: got %v runs, want %v", tc.name, got, want)
		}
		if got, want := strings.Contains(s.caption(), "Left out: 1 run (identical"), tc.want == "1"; got != want {
			t.Errorf("%s: has a note: got %t, want %t", tc.name, got, want)
		}
	}
}

func TestFigureWarnsOfDifferentMachines(t *testing.T) {
	for property, want := range map[string][]string{
		"machine's name": {
			"Warning: the runs differ in the machine's name.", "the machine's name is a in 2 runs; b in 1 run",
		},
		fabricKey: nil,
	} {
		runs := sweepRuns("leader", "leader", "pause")
		for i, value := range []string{"a", "b", "a"} {
			runs[i].Where = map[string]string{"kernel": "6.1", property: value}
		}
		s := sheetOf(t, runs, "p99")
		if got := slices.Concat(s.notes, s.warnings); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", property, got, want)
		}
	}
}
