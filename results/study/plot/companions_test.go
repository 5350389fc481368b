package plot

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestFlagsThatChangeWithAnAxis(t *testing.T) {
	root := t.TempDir()
	var dirs []string
	for system, balance := range map[string]string{"etcd": "balanced", "etcd-no-pre-vote": "least-request"} {
		for _, timeout := range []string{"250ms", "1s"} {
			flags := map[string]string{"failure-timeout": timeout, "balance": balance}
			dirs = append(dirs, resultstest.ComparedSide(t, root, system+timeout, 2, func(int) resultstest.ComparedRun {
				return resultstest.ComparedRun{System: system, Flags: flags, TTR: []float64{100}}
			}))
		}
	}
	side, err := compare.Load(dirs)
	require.NoError(t, err)
	for _, tc := range []struct{ color, columns, want string }{
		{"system", "", "2 figures"},
		{"system,balance", "", "1 figures"},
		{"balance, system", "", "1 figures"},
		{"", "system,balance", "1 figures"},
		{"system,failure-timeout", "", "runs with the same system differ in failure-timeout"},
		{"", "system,balanse", `did you mean "balance"`},
		{"system,", "", `do not vary in ""`},
		{",balance", "", "differ in balance"},
	} {
		l, err := newLayout(side.Runs, plotspec.Spec{X: "failure-timeout", Color: tc.color, Columns: tc.columns})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(len(l.groups), " figures")
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("color %q, columns %q: got %s, want %s", tc.color, tc.columns, got, tc.want)
		}
	}
}
