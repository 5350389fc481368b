package results_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func TestStoredRunsKeepTheirCongestionControl(t *testing.T) {
	for _, tc := range []struct {
		name, given      string
		old, simulated   bool
		want, wantInLine string
	}{
		{name: "the default", want: "cubic"},
		{name: "given", given: "reno", want: "reno", wantInLine: "reno"},
		{name: "before the flag existed", old: true, want: "host", wantInLine: "host"},
		{name: "simulated before the flag existed", old: true, simulated: true, want: "cubic"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			flags := plan.Flags{}
			if tc.given != "" {
				flags[link.CongestionFlag] = []string{tc.given}
			}
			p, err := plan.New(plan.Args{System: "memory", Topology: "simple", Workload: "uniform", Fault: "none"}, flags)
			require.NoError(t, err)
			dir, err := results.Create(t.TempDir() + "/run")
			require.NoError(t, err)
			defer dir.Close()
			file := results.NewPlanFile(p, dir.Path())
			if tc.simulated {
				file = results.NewSimulatedFile(p, dir.Path())
			}
			if tc.old {
				delete(file.Flags, link.CongestionFlag)
			}
			require.NoError(t, dir.WritePlan(file))
			again, _, err := dir.PlanAgain()
			require.NoError(t, err)
			_, rest, _ := strings.Cut(results.CommandLine(again), "--congestion-control=")
			inLine, _, _ := strings.Cut(rest, " ")
			got := again.Options.CongestionControl
			assert.Equal(t, tc.want, got)
			assert.Equal(t, tc.wantInLine, inLine)
		})
	}
}
