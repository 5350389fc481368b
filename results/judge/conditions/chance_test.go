package conditions

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func TestHitLeader(t *testing.T) {
	leaders := []results.Leadership{{At: -1, Node: "n1"}, {At: 5, Node: "n2"}}
	for _, tc := range []struct {
		name, fault     string
		did             results.ActionKind
		hosts           []string
		at              float64
		tookLeader      bool
		wantHit, wantOK bool
	}{
		{"the leader", "kill-n", results.Killed, []string{"n1"}, 0, true, true, true},
		{"a follower", "kill-n", results.Killed, []string{"n2"}, 0, false, false, true},
		{"both followers", "kill-n", results.Killed, []string{"n2", "n3"}, 0, true, false, true},
		{"both followers, by SIGTERM", "kill-n", results.Terminated, []string{"n2", "n3"}, 0, true, false, true},
		{"the leader and a follower", "kill-n", results.Killed, []string{"n1", "n3"}, 0, true, true, true},
		{"a later leader", "kill-n", results.Killed, []string{"n2", "n3"}, 6, true, true, true},
		{"a former leader", "kill-n", results.Killed, []string{"n1", "n3"}, 6, true, false, true},
		{"a leader that hands over", "kill-n", results.Terminated, []string{"n1"}, 4.9, true, true, true},
		{"all nodes", "kill-n", results.Killed, []string{"n1", "n2", "n3"}, 0, true, true, false},
		{"no random target", "leader", results.Killed, []string{"n1"}, 0, true, true, false},
		{"in the minority", "majority", results.Partitioned, []string{"n1"}, 0, true, true, true},
		{"in the majority", "majority", results.Partitioned, []string{"n3"}, 0, false, false, true},
		{"in a half", "bridge", results.Partitioned, []string{"n1"}, 0, false, true, true},
	} {
		var f results.PlanFile
		f.Args.Fault = tc.fault
		injections := []results.Injection{{
			Fault: tc.fault, Acted: new(tc.at), InEffect: new(tc.at + 0.5), TookLeader: tc.tookLeader,
			Action: &results.Action{Kind: tc.did, Hosts: tc.hosts},
		}}
		isHit, ok := OfRecord(f, &results.Setup{Nodes: 3, FirstLeader: "n1"}, injections, leaders).HitLeader()
		assert.Equal(t, tc.wantHit, isHit, tc.name)
		assert.Equal(t, tc.wantOK, ok, tc.name)
	}
}

// slowedRun returns the conditions of a run in which shape impaired the links of one node.
func slowedRun(flags plan.Flags, setup results.Setup, node string) Conditions {
	f := results.PlanFile{Flags: flags}
	f.Args.Fault = "shape"
	setup.Nodes = 3
	injections := []results.Injection{{Fault: "shape", Acted: new(1.0), InEffect: new(1.0), LinksOf: []string{node}}}
	if flags[TimelineFlag] != nil {
		injections[0].Entry = 1
	}
	return OfRecord(f, &setup, injections, nil)
}

func TestShapeHasARandomTargetOrEnd(t *testing.T) {
	for _, tc := range []struct {
		flag, value            string
		wantRandom, wantRemedy bool
	}{
		{"fault-target", "random", true, true},
		{"fault-target", "n1", false, true},
		{"fault-from", "random", true, false},
		{"fault-between", "clients,random", true, false},
		{"fault-from", "n1", false, false},
		{TimelineFlag, `[{"fault":"shape","with":{"fault-to":"random"}}]`, true, true},
	} {
		c := slowedRun(plan.Flags{tc.flag: {tc.value}}, results.Setup{FirstLeader: "n1"}, "n1")
		isHit, isRandom := c.HitLeader()
		assert.True(t, isHit, "--%s %s", tc.flag, tc.value)
		assert.Equal(t, tc.wantRandom, isRandom, "--%s %s", tc.flag, tc.value)
		assert.NotEqual(t, tc.wantRemedy, refusesTarget(c), "--%s %s", tc.flag, tc.value)
	}
}

func TestClientsOfARoleAreComparedByTheRole(t *testing.T) {
	run := func(balance, leader, pinned, hit string) Conditions {
		setup := results.Setup{Balance: balance, FirstLeader: leader, PinnedNodes: &[]string{pinned}}
		return slowedRun(plan.Flags{"fault-target": {"random"}}, setup, hit)
	}
	own := run("follower", "n1", "n2", "n2")
	renamed := run("follower", "n2", "n3", "n3")
	other := run("follower", "n2", "n3", "n1")
	got := ChanceConditions([]Conditions{own}, []Conditions{renamed, other})
	assert.Equal(t, got[1][0], got[0][0], "want only the last to differ")
	assert.NotEqual(t, got[1][1], got[0][0], "want only the last to differ")
	if got := Warning(true, [][]Conditions{{own}, {other}}); !strings.Contains(got, "a pinned client's node") {
		t.Errorf("with one row that spares the clients' follower: got the warning %q, want one on that", got)
	}
	onLeader := run("leader", "n1", "n1", "n1")
	onNearest := run("pinned", "n2", "n1", "n2")
	if got := Warning(true, [][]Conditions{{onLeader}, {onNearest}}); got != "" {
		t.Errorf("with rows that vary --balance: got the warning %q, want none", got)
	}
}
