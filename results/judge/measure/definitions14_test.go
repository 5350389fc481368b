package measure

import (
	"testing"

	"github.com/stretchr/testify/require"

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
	require.NoError(t, err)
	kill := results.Injection{Action: &results.Action{Kind: results.Killed}}
	shape := results.Injection{}
	for _, tc := range []struct {
		name             string
		injections       []results.Injection
		localReads, want bool
	}{
		{"two kills", []results.Injection{kill, kill}, false, false},
		{"one shape", []results.Injection{shape}, false, false},
		{"a kill and a shape", []results.Injection{kill, shape}, false, true},
		{"local reads", []results.Injection{kill}, true, true},
	} {
		o := Outcome{Injections: tc.injections, Outages: results.Outages{LocalReads: tc.localReads}}
		if got := !m.UnchangedSince(13, o); got != tc.want {
			t.Errorf("%s: got changed=%v, want %v", tc.name, got, tc.want)
		}
	}
}
