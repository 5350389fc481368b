package measure

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

var (
	first  = results.Leadership{Node: "n1"}
	nobody = results.Leadership{At: 3.5}
	second = results.Leadership{At: 4, Node: "n2"}
)

func faultOnLeader(from, to float64) []results.Strike {
	return []results.Strike{{TookLeader: true, Struck: &from, Healed: &to}}
}

func TestObservedFailoversNeedALostLeader(t *testing.T) {
	for name, tc := range map[string]struct {
		leaders []results.Leadership
		strikes []results.Strike
		want    []Failover
	}{
		"killed": {
			[]results.Leadership{first, nobody, second}, faultOnLeader(3, 3.1), []Failover{{3, 4, "n2"}},
		},
		"paused":           {[]results.Leadership{first, second}, faultOnLeader(3, 9), []Failover{{3, 4, "n2"}}},
		"without a fault":  {[]results.Leadership{first, nobody, second}, nil, []Failover{{3.5, 4, "n2"}}},
		"a later handover": {[]results.Leadership{first, second}, faultOnLeader(1, 1.2), nil},
		"a missed sample":  {[]results.Leadership{first, nobody, {At: 4, Node: "n1"}}, nil, nil},
	} {
		if got := ObservedFailovers(tc.leaders, tc.strikes); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

func TestAGapIsAFailoverOnlyIfALostLeaderWasReplaced(t *testing.T) {
	gap := [2]float64{3, 4}
	u := results.Unavailability{Gap: gap, Recoveries: []results.Recovery{{Gap: &gap}}}
	onLeader, elsewhere := faultOnLeader(3, 9), []results.Strike{{}}
	for name, tc := range map[string]struct {
		leaders []results.Leadership
		strikes []results.Strike
		want    []Failover
	}{
		"killed":         {[]results.Leadership{first, nobody, second}, onLeader, []Failover{{3, 4, "n2"}}},
		"never replaced": {[]results.Leadership{first, nobody}, onLeader, nil},
		"paused":         {[]results.Leadership{first, second}, onLeader, []Failover{{3, 4, "n2"}}},
		"lost by itself": {[]results.Leadership{first, nobody, second}, elsewhere, []Failover{{3, 4, "n2"}}},
		"a handover":     {[]results.Leadership{first, second}, elsewhere, nil},
	} {
		if got := ShortFailover(u, tc.leaders, tc.strikes); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

func TestALeaderOutlastsAFaultUnderWhichItRegainsItsMajority(t *testing.T) {
	leaders := []results.Leadership{first, nobody, second}
	gap := [2]float64{3.5, 4}
	u := results.Unavailability{Recoveries: []results.Recovery{{Gap: &gap}}}
	for back, from := range map[float64]float64{1.1: 3.5, 3.2: 1} {
		strikes := faultOnLeader(1, 9)
		strikes[0].LeaderBack = &back
		want := []Failover{{from, 4, "n2"}}
		if got := ObservedFailovers(leaders, strikes); !slices.Equal(got, want) {
			t.Errorf("back at %v s: observed %v, want %v", back, got, want)
		}
		if got := ShortFailover(u, leaders, strikes); !slices.Equal(got, want) {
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
