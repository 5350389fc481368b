package validity

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestOnlyALimitedHostMayDropPackets(t *testing.T) {
	for _, tc := range []struct {
		flag, path string
		allowed    bool
	}{
		{"host-rate", "n1>all", true},
		{"host-rate", "n9>all", false},
		{"host-rate", "n1>*", false}, // the switch's socket
		{"host-rate", "n1>n2", false},
		{"link-rate", "n1>all", false},
		{"link-rate", "n1>n2", true},
	} {
		args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"}
		assembled, err := plan.Assemble(args, plan.Flags{tc.flag: {"1mbit"}})
		require.NoError(t, err)
		p, err := plan.Of(assembled)
		require.NoError(t, err)
		drops := history.NewPath(tc.path, history.Traffic{Packets: 5, Overflow: 5})
		r := newValidator(p, &history.History{Events: []history.Event{drops}})
		r.checkTraffic()
		refused := slices.ContainsFunc(r.violations, func(d Defect) bool { return strings.Contains(d.Why, tc.path) })
		if refused == tc.allowed {
			t.Errorf("drops on %s with --%s: got %v, want allowed %v", tc.path, tc.flag, r.violations, tc.allowed)
		}
	}
}
