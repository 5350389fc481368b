package compare

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// The sides take turns, the two runs of a repeat have one seed, and more repeats begin with the same runs: a
// comparison that goes on repeats nothing.
func TestPlans(t *testing.T) {
	runs := func(repeats int, seeds ...uint64) (names []string) {
		r := pairedRuns{
			Sides: [2]side{{System: "etcd"}, {System: "etcd", Flags: plan.Flags{"tls": {"all"}}}},
			Args:  plan.Args{Topology: "simple", Workload: "uniform", Fault: "none"}, Flags: plan.Flags{"seed": {"7"}, "rate": {"5"}},
			Repeats: repeats, Seeds: seeds, seed: 7,
		}
		sides, all := r.plans()
		for i, p := range all {
			want := "etcd simple uniform none --rate=5" + []string{"", " --tls=all"}[sides[i]] + " --seed="
			args := strings.Join(p.Args, " ")
			assert.True(t, strings.HasPrefix(args, want), "%s: %s, want %s", p.Name, args, want)
			assert.True(t, strings.HasPrefix(p.Name, string(rune('a'+sides[i]))), "%s: %s, want %s", p.Name, args, want)
			names = append(names, p.Name+" "+strings.TrimPrefix(args, want))
		}
		return names
	}
	if got, want := fmt.Sprint(runs(3, 4, 5, 6)), "[a/001 4 b/001 4 b/002 5 a/002 5 a/003 6 b/003 6]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	few := runs(2)
	more := runs(5)
	assert.True(t, slices.Equal(few, more[:4]), "%q, and of more repeats %q", few, more)
	if assert.Equal(t, few[1][len("b/001"):], few[0][len("a/001"):]) {
		assert.NotEqual(t, few[2][len("b/002"):], few[0][len("a/001"):])
	}
}

func TestBothSidesTakeTheSameLeadersInTurn(t *testing.T) {
	far := plan.Flags{"failure-timeout": {"300ms"}} // with which n1 cannot lead
	for _, tc := range []struct {
		second plan.Flags
		want   string
	}{
		{nil, "[n2 n2 n3 n3 n1 n1]"},
		{far, "[n3 n3 n2 n2 n3 n3]"},
		{plan.Flags{"leader": {"n1"}}, "[n2 n3 n1]"},
	} {
		r := pairedRuns{
			Sides: [2]side{{System: "etcd"}, {System: "etcd", Flags: tc.second}}, Repeats: 3,
			Simulated: true, simulator: simulate.Plans{},
			Args:  plan.Args{Topology: "wan", Workload: "uniform", Fault: "none"},
			Flags: plan.Flags{"seed": {"2"}, "wan-regions": {"b,a,a"}, "link-latency": {"160ms"}},
		}
		require.NoError(t, errors.Join(r.prepare(0), r.prepare(1)))
		var leaders []string
		_, all := r.plans()
		for _, p := range all {
			for _, arg := range p.Args {
				if leader, ok := strings.CutPrefix(arg, "--prefer-leader="); ok {
					leaders = append(leaders, leader)
				}
			}
		}
		if got := fmt.Sprint(leaders); got != tc.want {
			t.Errorf("second side with %v: got %s, want %s", tc.second, got, tc.want)
		}
	}
}
