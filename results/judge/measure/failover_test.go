package measure

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
)

var (
	first  = results.Leadership{Node: "n1"}
	nobody = results.Leadership{At: 3.5}
	second = results.Leadership{At: 4, Node: "n2"}
)

func faultOnLeader(from, to float64) []results.Injection {
	return []results.Injection{{TookLeader: true, InEffect: &from, Healed: &to}}
}

func TestObservedFailoversNeedALostLeader(t *testing.T) {
	for name, tc := range map[string]struct {
		leaders    []results.Leadership
		injections []results.Injection
		want       []Failover
	}{
		"killed": {
			[]results.Leadership{first, nobody, second}, faultOnLeader(3, 3.1), []Failover{{3, 4, "n2"}},
		},
		"paused":           {[]results.Leadership{first, second}, faultOnLeader(3, 9), []Failover{{3, 4, "n2"}}},
		"without a fault":  {[]results.Leadership{first, nobody, second}, nil, []Failover{{3.5, 4, "n2"}}},
		"a later handover": {[]results.Leadership{first, second}, faultOnLeader(1, 1.2), nil},
		"a missed sample":  {[]results.Leadership{first, nobody, {At: 4, Node: "n1"}}, nil, nil},
	} {
		if got := ObservedFailovers(tc.leaders, tc.injections); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

func TestAGapIsAFailoverOnlyIfALostLeaderWasReplaced(t *testing.T) {
	gap := [2]float64{3, 4}
	u := results.Unavailability{Gap: gap, Recoveries: []results.Recovery{{Gap: &gap}}}
	onLeader := faultOnLeader(3, 9)
	elsewhere := []results.Injection{{}}
	for name, tc := range map[string]struct {
		leaders    []results.Leadership
		injections []results.Injection
		want       []Failover
	}{
		"killed":         {[]results.Leadership{first, nobody, second}, onLeader, []Failover{{3, 4, "n2"}}},
		"never replaced": {[]results.Leadership{first, nobody}, onLeader, nil},
		"paused":         {[]results.Leadership{first, second}, onLeader, []Failover{{3, 4, "n2"}}},
		"lost by itself": {[]results.Leadership{first, nobody, second}, elsewhere, []Failover{{3, 4, "n2"}}},
		"a handover":     {[]results.Leadership{first, second}, elsewhere, nil},
	} {
		if got := ShortFailover(u, tc.leaders, tc.injections); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

func TestALeaderOutlastsAFaultUnderWhichItRegainsItsMajority(t *testing.T) {
	leaders := []results.Leadership{first, nobody, second}
	gap := [2]float64{3.5, 4}
	u := results.Unavailability{Recoveries: []results.Recovery{{Gap: &gap}}}
	for back, from := range map[float64]float64{1.1: 3.5, 3.2: 1} {
		injections := faultOnLeader(1, 9)
		injections[0].LeaderBack = &back
		want := []Failover{{from, 4, "n2"}}
		if got := ObservedFailovers(leaders, injections); !slices.Equal(got, want) {
			t.Errorf("back at %v s: observed %v, want %v", back, got, want)
		}
		if got := ShortFailover(u, leaders, injections); !slices.Equal(got, want) {
			t.Errorf("back at %v s: got %v, want %v", back, got, want)
		}
	}
}

func TestEachShortFailoverCountsOnce(t *testing.T) {
	leaders := []results.Leadership{first, nobody, second, {At: 6}, {At: 7, Node: "n3"}}
	u := results.Unavailability{Gap: [2]float64{3.6, 3.9}, Failovers: [][2]float64{{3.4, 3.9}, {6, 6.25}}}
	want := []Failover{{3.4, 3.9, "n2"}, {6, 6.25, "n3"}}
	if got := ShortFailover(u, leaders, nil); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	u.Outages = []results.Outage{{At: u.Gap}}
	if got := ShortFailover(u, leaders, nil); !slices.Equal(got, want[1:]) {
		t.Errorf("with an outage: got %v, want %v", got, want[1:])
	}
}

// A failover begins when the leader is lost, even if no operation waits until later.
func TestFailoverBeginsAtTheLoss(t *testing.T) {
	injectedAt := 3.25
	fault := []results.Injection{{TookLeader: true, InEffect: &injectedAt}}
	old := results.Leadership{Node: "n1"}
	next := results.Leadership{At: 4.4, Node: "n2"}
	none := results.Leadership{At: 3.5}
	for name, c := range map[string]struct {
		firstWait  float64
		injections []results.Injection
		leaders    []results.Leadership
		want       float64
	}{
		"an operation was in flight": {3, fault, []results.Leadership{old, none, next}, 1500},
		"killed at a low rate":       {4, fault, []results.Leadership{old, none, next}, 1250},
		"paused at a low rate":       {4, fault, []results.Leadership{old, next}, 1250},
		"a second election": {
			4, fault, []results.Leadership{old, {At: 3.3, Node: "n3"}, none, next}, 1000,
		},
		"lost without a fault": {4, nil, []results.Leadership{old, none, next}, 1000},
	} {
		s := results.Summary{Injections: c.injections, Leaders: results.Leaders{List: c.leaders}}
		s.Findings.Gap = &results.LongestGap{}
		s.Unavailability.Gap = [2]float64{c.firstWait, 4.5}
		s.Unavailability.Recoveries = []results.Recovery{{Gap: &s.Unavailability.Gap}}
		gap, leader := FailoverGap(s)
		if assert.NotNil(t, gap, "%s: want %v ms to n2", name, c.want) {
			assert.Equal(t, c.want, gap.Length, "%s: want %v ms to n2", name, c.want)
			assert.Equal(t, 4.5, gap.To(), "%s: want %v ms to n2", name, c.want)
			assert.Equal(t, "n2", leader, "%s: want %v ms to n2", name, c.want)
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
	gap, leader := FailoverGap(s)
	if assert.NotNil(t, gap, "want 250 ms to n3") {
		assert.Equal(t, 250.0, gap.Length, "want 250 ms to n3")
		assert.Equal(t, "n3", leader, "want 250 ms to n3")
	}
}
