package simulate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// pauseAfterElection plans a pause of a follower after n1, which leads first, has been replaced.
func pauseAfterElection(t *testing.T, balance string, seed int) *plan.Plan {
	return planOf(t, "etcd simple uniform timeline", plan.Flags{
		"faults":  {"leader at=100ms for=3s; pause target=follower at=4s for=100ms"},
		"balance": {balance}, "leader": {"n1"}, "number-nodes": {"5"}, "duration": {"5s"}, "rate": {"2"},
		"seed": {strconv.Itoa(seed)},
	})
}

// pausedNode simulates the plan, and returns the node that was paused and the record.
func pausedNode(t *testing.T, p *plan.Plan) (string, *history.History) {
	t.Helper()
	s, err := sim.NewOn(p, sim.Machine{})
	require.NoError(t, err)
	defer s.Close()
	_ = s.RunPlan() // what it found is in the record
	i := slices.IndexFunc(s.History.Events, func(e history.Event) bool { return e.State == history.Paused })
	if i < 0 {
		t.Fatal("no node was paused")
	}
	return s.History.Events[i].Subject, &s.History
}

func TestFollowerIsRandomIfClientsUseTheFirstLeader(t *testing.T) {
	paused := map[string]bool{}
	for seed := 1; seed <= 5; seed++ {
		p := pauseAfterElection(t, "leader", seed)
		node, h := pausedNode(t, p)
		paused[node] = true
		if defects := validity.Violated(p, h); len(defects) > 0 {
			t.Errorf("seed %d: got the defects %v", seed, defects)
		}
	}
	if len(paused) < 2 {
		t.Errorf("got pauses of %v, want several nodes", paused)
	}
}

// Earlier releases paused the clients' node. Any other choice than theirs and today's is still a defect.
func TestRecordWithTheFormerFollowerStaysValid(t *testing.T) {
	const seed = 1
	today, _ := pausedNode(t, pauseAfterElection(t, "leader", seed))
	for pinned, wantDefect := range map[string]bool{"n1": false, "n3": true} {
		former := pauseAfterElection(t, "leader", seed)
		former.Setting.PinnedToLeader = false
		former.Setting.PinnedNode = pinned
		former.Injections = former.NewInjections()
		former.Setting.PinnedNode = "n1"
		node, h := pausedNode(t, former)
		require.Equal(t, pinned, node, "want another seed")
		require.NotEqual(t, today, node, "want another seed")
		defects := fmt.Sprint(validity.Violated(pauseAfterElection(t, "leader", seed), h))
		got := strings.Contains(defects, "it does ["+today+" paused]")
		assert.Equal(t, wantDefect, got, "a pause of %s", node)
		assert.False(t, !got && defects != "[]", "a pause of %s: got the defects %s", node, defects)
	}
}
