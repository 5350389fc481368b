package plot

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestWhereSelectsRuns(t *testing.T) {
	runs := sweepRuns("none", "pause --fault-for=1s", "pause --fault-for=2s", "leader", "a,b")
	for terms, want := range map[string]string{
		"fault!=none":                "2 3 4 5",
		"fault!=none fault!=pause":   "4 5",
		"fault=none fault=leader":    "1 4",
		"fault=a,b":                  "5",
		"fault=pause fault-for!=1s":  "3",
		"fault-for!=1s":              "1 3 4 5",
		"fault=leader fault-for!=1s": "4",
		"fault!=nnoe":                "1 2 3 4 5 fault!=nnoe leaves out no conclusive run",
		"fualt!=none":                `plot: no conclusive run has the argument or flag "fualt"`,
		"system!=etcd":               "plot: no conclusive run has system!=etcd; the values of system are etcd",
	} {
		var where plotspec.Where
		for term := range strings.FieldsSeq(terms) {
			require.NoError(t, where.Set(term))
		}
		selected, err := selectRuns(runs, where)
		var got []string
		for _, r := range selected {
			got = append(got, r.Dir)
		}
		if err != nil {
			got = append(got, err.Error())
		} else {
			got = append(got, idleExclusions(runs, where)...)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", terms, got, want)
		}
	}
}

func TestExcludedCellsAreNotMissed(t *testing.T) {
	spec := specOf(t, plotspec.Spec{Name: "f", X: "rate", Where: plotspec.Where{"fault": {Not: []string{"b"}}}}, "p99")
	spec.Cells = []plotspec.Cell{
		{Dir: "a", Name: "a", Values: map[string]string{"fault": "a"}, Why: "not run"},
		{Dir: "b", Name: "b", Values: map[string]string{"fault": "b"}, Why: "not run"},
	}
	const want = "f: 1 2 Left out: 1 run of a (not run)."
	if got := describeSheets(t, sweepRuns("a --rate=1", "a --rate=2", "b --rate=1"), spec); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
