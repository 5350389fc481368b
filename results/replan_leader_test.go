package results_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/internal/run/firstleader"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func TestStoredRunsKeepTheirFirstLeader(t *testing.T) {
	for _, tc := range []struct {
		name, preferred                 string
		old, simulated                  bool
		wantRecorded, wantAgain, inLine string
	}{
		{name: "the seed's", wantRecorded: "n2", wantAgain: "n2"},
		{name: "preferred", preferred: "n3", wantRecorded: "n3", wantAgain: "n3", inLine: "n3"},
		{name: "elected", preferred: "any", inLine: "any"},
		{name: "of an earlier release", old: true, wantAgain: "n2"},
		{name: "simulated by an earlier release", old: true, simulated: true, inLine: "any"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			flags := plan.Flags{"seed": {"2"}}
			if tc.preferred != "" {
				flags[firstleader.Flag] = []string{tc.preferred}
			}
			p, err := plan.New(plan.Words{System: "etcd", Topology: "wan", Workload: "uniform", Fault: "none"}, flags)
			if err != nil {
				t.Fatal(err)
			}
			dir, err := results.Create(t.TempDir() + "/run")
			if err != nil {
				t.Fatal(err)
			}
			defer dir.Close()
			file := results.NewPlanFile(p, dir.Path())
			if _, isFlag := file.Flags[firstleader.Flag]; isFlag || slices.Contains(file.Given, firstleader.Flag) {
				t.Errorf("the preference is among the recorded flags, where it would be an axis")
			}
			if tc.simulated {
				file = results.NewSimulatedFile(p, dir.Path())
			}
			if tc.old {
				file.FirstLeader = ""
			}
			if err := dir.WritePlan(file); err != nil {
				t.Fatal(err)
			}
			if recorded, _, err := dir.Plan(); err != nil || recorded.FirstLeader != tc.wantRecorded {
				t.Fatalf("recorded plan: got %+v (%v), want the first leader %q", recorded, err, tc.wantRecorded)
			}
			again, _, err := dir.PlanAgain()
			if err != nil {
				t.Fatal(err)
			}
			_, rest, _ := strings.Cut(results.CommandLine(again), "--"+firstleader.Flag+"=")
			if inLine, _, _ := strings.Cut(rest, " "); again.FirstLeader != tc.wantAgain || inLine != tc.inLine {
				t.Errorf("again: got %q, and %q in the command line; want %q and %q",
					again.FirstLeader, inLine, tc.wantAgain, tc.inLine)
			}
		})
	}
}
