package matrix

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

func TestRegionalLatencyWithoutALeaderGetsANote(t *testing.T) {
	const gate = `thresholds: ["p50{region=a} < 1s"]`
	for _, tc := range []struct {
		system, flags, rest string
		want                bool
	}{
		{"etcd", "", gate, true},
		{"etcd", "", `thresholds: ["p99{region=*,kind=write} < 1s"]`, true},
		{"etcd", "", `figures: [{name: f, panel: p50, x: region}]`, true},
		{"etcd", "", `figures: [{name: f, panel: cdf, colour: region}]`, true},
		{"etcd", "", `figures: [{name: f, panel: "p50{region=b}"}]`, true},
		{"etcd", "leader: [a, b]", gate, false},
		{"gossip", "", gate, false},
		{"etcd", "", `thresholds: ["p50 < 1s", "errors{region=a} < 1%"]`, false},
		{"etcd", "", `figures: [{name: f, panel: throughput, x: region}]`, false},
	} {
		f, err := matrix.Parse("m.yaml", []byte("{system: "+tc.system+", topology: wan, workload: uniform, fault: none, "+
			`flags: {wan-regions: "a,b,c", `+tc.flags+"}, "+tc.rest+"}"))
		require.NoError(t, err)
		cells, err := planCells(f, simulate.Plans{})
		require.NoError(t, err)
		if got := leaderNotes(f, cells); (got != nil) != tc.want {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}
