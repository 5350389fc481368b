package conditions

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestHitLeader(t *testing.T) {
	leaders := []results.Leadership{{At: -1, Node: "n1"}, {At: 5, Node: "n2"}}
	for _, tc := range []struct {
		name, fault     string
		did             results.Did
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
		f.Words.Fault = tc.fault
		strikes := []results.Strike{{
			Fault: tc.fault, Acted: new(tc.at), Struck: new(tc.at + 0.5), TookLeader: tc.tookLeader,
			Did: &results.Deed{Did: tc.did, Hosts: tc.hosts},
		}}
		isHit, ok := OfRecord(f, &results.Setup{Nodes: 3, FirstLeader: "n1"}, strikes, leaders).HitLeader()
		if isHit != tc.wantHit || ok != tc.wantOK {
			t.Errorf("%s: got %v and %v, want %v and %v", tc.name, isHit, ok, tc.wantHit, tc.wantOK)
		}
	}
}
