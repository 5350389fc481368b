package measure

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestOfTheWorkersMeasuresOnlyTheStallChangedIn14(t *testing.T) {
	for _, m := range workers() {
		got := !m.UnchangedSince(13, Outcome{Kibishii: &results.Kibishii{}})
		if want := m.Name == Stall; got != want {
			t.Errorf("%s: got changed=%v, want %v", m.Name, got, want)
		}
	}
}

func TestRejoinChangedIn14OnlyWithLocalReadsOrShapedLinks(t *testing.T) {
	m, err := Find(rejoin)
	if err != nil {
		t.Fatal(err)
	}
	kill, shape := results.Strike{Did: &results.Deed{Did: results.Killed}}, results.Strike{}
	for _, tc := range []struct {
		name             string
		strikes          []results.Strike
		localReads, want bool
	}{
		{"two kills", []results.Strike{kill, kill}, false, false},
		{"one shape", []results.Strike{shape}, false, false},
		{"a kill and a shape", []results.Strike{kill, shape}, false, true},
		{"local reads", []results.Strike{kill}, true, true},
	} {
		o := Outcome{Strikes: tc.strikes, Outages: results.Outages{LocalReads: tc.localReads}}
		if got := !m.UnchangedSince(13, o); got != tc.want {
			t.Errorf("%s: got changed=%v, want %v", tc.name, got, tc.want)
		}
	}
}
