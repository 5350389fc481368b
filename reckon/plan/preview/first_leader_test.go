package preview_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

func TestThePreviewKillsThePlansFirstLeader(t *testing.T) {
	for _, tc := range []struct {
		flags            plan.Flags
		dead, wantQuorum string
	}{
		{plan.Flags{"leader": {"n2"}}, "n2", "quorum: n1"},
		{plan.Flags{"seed": {"3"}}, "n3", "quorum: n1"},
		{
			plan.Flags{"wan-regions": {"b,a,a"}, "link-latency": {"160ms"}, "failure-timeout": {"300ms"}},
			"n2", "no quorum",
		},
	} {
		p, err := plan.New(plan.Args{System: "etcd", Topology: "wan", Workload: "uniform", Fault: "leader"}, tc.flags)
		require.NoError(t, err)
		got := preview.Of(p)[0]
		assert.Equal(t, []string{tc.dead}, got.Dead, "%v", tc.flags)
		assert.True(t, strings.HasPrefix(got.Quorum, tc.wantQuorum),
			"%v: got %v dead and %q, want %s and %q", tc.flags, got.Dead, got.Quorum, tc.dead, tc.wantQuorum)
	}
}
