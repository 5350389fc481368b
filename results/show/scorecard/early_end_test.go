package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestSetupShowsAnEarlyEnd(t *testing.T) {
	for _, tc := range []struct {
		phase history.PhaseName
		end   float64
		want  string
	}{
		{"load", 7.26, "etcd, 3 nodes, duration 7.3 s of the planned 20 s"},
		{"load", 19.99, "etcd, 3 nodes, duration 20s"},
		{"start", 0, "etcd, 3 nodes, duration 20s"},
	} {
		s := results.Summary{Args: []string{"etcd"}, Duration: 20, LoadEnd: tc.end}
		s.Phases = []results.PhaseAt{{Name: tc.phase}}
		s.Setup = &results.Setup{Nodes: 3, Flags: &map[string]string{"duration": "20s"}}
		if got := setupRows(run{Summary: &s})[0].Detail; got != tc.want {
			t.Errorf("got %q, want %q", got, tc.want)
		}
	}
}
