package preview

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestSimulatedLinkDownIsWarnedOf(t *testing.T) {
	for _, tc := range []struct {
		fault string
		flags plan.Flags
		want  bool
	}{
		{"isolate", plan.Flags{"cut": {"link-down"}}, true},
		{"intermittent-full", plan.Flags{"cut": {"link-down"}}, true},
		{"timeline", plan.Flags{"faults": {"isolate-follower cut=link-down at=1s for=1s; isolate at=5s for=1s"}}, true},
		{"isolate", plan.Flags{"cut": {"reset"}}, false},
		{"isolate", plan.Flags{}, false},
	} {
		args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: tc.fault}
		p, err := plan.Simulated(args, tc.flags)
		require.NoError(t, err)
		warnings := strings.Join(FlagWarnings(p), "\n")
		if got := strings.Contains(warnings, "Linux keeps them"); got != tc.want {
			t.Errorf("%s %v: got %q, want the warning: %t", tc.fault, tc.flags, warnings, tc.want)
		}
	}
}
