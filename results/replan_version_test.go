package results_test

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func TestStoredRunsKeepTheirPlanVersion(t *testing.T) {
	for version, wantRate := range map[string]bool{"1": false, "2": true} {
		p, err := plan.New(plan.Words{System: "memory", Topology: "simple", Workload: "uniform", Fault: "none"},
			plan.Flags{reckon.PlanVersionFlag: {version}, "netem": {"qdisc tbf rate 1mbit qdisc netem delay 1ms"}})
		if err != nil {
			t.Fatal(err)
		}
		dir, err := results.Create(t.TempDir() + "/run")
		if err != nil {
			t.Fatal(err)
		}
		defer dir.Close()
		file := results.NewPlanFile(p, dir.Path())
		file.Flags["netem"] = []string{"qdisc tbf rate 1mbit qdisc netem delay 1ms"}
		if err := dir.WritePlan(file); err != nil {
			t.Fatal(err)
		}
		again, _, err := dir.PlanAgain()
		if err != nil {
			t.Fatal(err)
		}
		hasRate := strings.Contains(again.Links.String(), "rate")
		namesVersion := strings.Contains(results.CommandLine(again), "--plan-version=1")
		if hasRate != wantRate || namesVersion == wantRate || file.Flags[reckon.PlanVersionFlag] != nil {
			t.Errorf("version %s: got the links %v, the command %s, and the flags %v",
				version, again.Links, results.CommandLine(again), file.Flags)
		}
	}
}

func TestOnlyARunWhoseFlagsMeanSomethingElseHasAFormerMeaning(t *testing.T) {
	for _, tc := range []struct {
		version, regions string
		want             bool
	}{{"1", "us-east-1,eu-west-1", true}, {"1", "a,b", false}, {"2", "us-east-1,eu-west-1", false}} {
		p, err := plan.New(plan.Words{System: "memory", Topology: "wan", Workload: "uniform", Fault: "none"},
			plan.Flags{reckon.PlanVersionFlag: {tc.version}, "wan-regions": {tc.regions}})
		if err != nil {
			t.Fatal(err)
		}
		if got := results.NewPlanFile(p, t.TempDir()).HasFormerMeaning(); got != tc.want {
			t.Errorf("%s in version %s: got %t, want %t", tc.regions, tc.version, got, tc.want)
		}
	}
}
