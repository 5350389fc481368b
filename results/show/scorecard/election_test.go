package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

// A failover begins when the leader is lost, even if no operation waits until later.
func TestFailoverBeginsAtTheLoss(t *testing.T) {
	struck := 3.25
	fault := []results.Strike{{TookLeader: true, Struck: &struck}}
	old, next := results.Leadership{Node: "n1"}, results.Leadership{At: 4.4, Node: "n2"}
	none := results.Leadership{At: 3.5}
	for name, c := range map[string]struct {
		firstWait float64
		strikes   []results.Strike
		leaders   []results.Leadership
		want      float64
	}{
		"an operation was in flight": {3, fault, []results.Leadership{old, none, next}, 1500},
		"killed at a low rate":       {4, fault, []results.Leadership{old, none, next}, 1250},
		"paused at a low rate":       {4, fault, []results.Leadership{old, next}, 1250},
		"a second election": {
			4, fault, []results.Leadership{old, {At: 3.3, Node: "n3"}, none, next}, 1000,
		},
		"lost without a fault": {4, nil, []results.Leadership{old, none, next}, 1000},
	} {
		s := results.Summary{Strikes: c.strikes, Leaders: results.Leaders{List: c.leaders}}
		s.Findings.Gap = &results.LongestGap{}
		s.Unavailability.Gap = [2]float64{c.firstWait, 4.5}
		s.Unavailability.Recoveries = []results.Recovery{{Gap: &s.Unavailability.Gap}}
		if gap, leader := FailoverGap(s); gap == nil || gap.Length != c.want || gap.To() != 4.5 || leader != "n2" {
			t.Errorf("%s: got %+v to %q, want %v ms to n2", name, gap, leader, c.want)
		}
	}
}

func TestTheLongestFailoverIsShown(t *testing.T) {
	var s results.Summary
	s.Findings.Gap = &results.LongestGap{}
	s.Leaders.List = []results.Leadership{
		{Node: "n1"}, {At: 2}, {At: 2.1, Node: "n2"}, {At: 4}, {At: 4.2, Node: "n3"}, {At: 6}, {At: 6.1, Node: "n1"},
	}
	s.Unavailability.Failovers = [][2]float64{{2, 2.125}, {4, 4.25}, {6, 6.125}}
	if gap, leader := FailoverGap(s); gap == nil || gap.Length != 250 || leader != "n3" {
		t.Errorf("got %+v to %q, want 250 ms to n3", gap, leader)
	}
}

func TestThePartBeforeTheFaultIsNoDetection(t *testing.T) {
	got := electionParts(results.Election{Detection: 2460, BeforeFault: 1200, Voting: 100, CatchUp: 200})
	if want := "before the fault 1.20 s, detection 1.26 s, election 100 ms, catching up 200 ms"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
