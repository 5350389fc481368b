package preview_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

func TestBalanceWarnsWhereItIsIgnored(t *testing.T) {
	for _, tc := range []struct {
		workload string
		flags    plan.Flags
		ignored  bool
	}{
		{"uniform", plan.Flags{}, false},
		{"kibishii", plan.Flags{}, false},
		{"uniform,app", plan.Flags{"app": {"true"}}, false},
		{"app", plan.Flags{"app": {"true"}}, true},
		{"uniform", plan.Flags{"client-cmd": {"client"}}, true},
		{"control-plane", plan.Flags{}, true},
	} {
		for balance, want := range map[string]bool{
			"balanced": false, "sticky": tc.ignored, "follower": tc.workload == "app",
		} {
			tc.flags["balance"] = []string{balance}
			p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: tc.workload, Fault: "none"}, tc.flags)
			require.NoError(t, err)
			if got := strings.Join(preview.FlagWarnings(p), "\n"); strings.Contains(got, "has no effect") != want {
				t.Errorf("%s %v: got %q, want a warning: %v", tc.workload, tc.flags, got, want)
			}
		}
	}
}
