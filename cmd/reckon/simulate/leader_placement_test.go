package simulate

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// TestLeaderPlacementMatchesTheRoundTrips simulates the example's runs. If RECKON_LEADER_STUDY is the absolute path of
// its results, it checks those instead.
func TestLeaderPlacementMatchesTheRoundTrips(t *testing.T) {
	f, err := matrix.Read(testenv.Path("examples/leader-placement.yaml"))
	require.NoError(t, err)
	f.Simulated = true
	cells, err := f.Cells()
	if err == nil {
		err = f.Plan(cells)
	}
	require.NoError(t, err)
	for _, c := range cells {
		o := measure.From(summaryOfCell(t, c))
		setting := c.Plan().Setting
		place, _ := c.Value("leader")
		isLeader := func(node string) bool { return setting.Regions[node] == place }
		leader := setting.Nodes[slices.IndexFunc(setting.Nodes, isLeader)]
		for _, client := range setting.Clients {
			got := mustFind(t, "p50 writes{region="+setting.Regions[client]+"}").Read(o).Value
			want := 1e3 * predictedWrite(c.Plan(), client, leader).Seconds()
			t.Logf("leader in %s, client in %s: %.1f ms, predicted %.1f ms", place, setting.Regions[client], got, want)
			if !(math.Abs(got-want) <= max(0.1*want, 5)) {
				t.Errorf("%s, %s: got a median of %v ms, want %v within 10 %% or 5 ms", c.Name, client, got, want)
			}
		}
	}
}

// predictedWrite returns the round trip to the leader, plus the leader's round trip to the nearest majority.
func predictedWrite(p *plan.Plan, client, leader string) time.Duration {
	roundTrip := func(a, b string) time.Duration {
		return p.Links[link.Path{From: a, To: b}].Delay + p.Links[link.Path{From: b, To: a}].Delay
	}
	var toNodes []time.Duration
	for _, node := range p.Setting.Nodes {
		toNodes = append(toNodes, roundTrip(leader, node))
	}
	slices.Sort(toNodes)
	return roundTrip(client, leader) + toNodes[len(toNodes)/2]
}

func summaryOfCell(t *testing.T, c *matrix.Cell) results.Summary {
	t.Helper()
	study := os.Getenv("RECKON_LEADER_STUDY")
	if study == "" {
		var flags []string
		for name, values := range c.Flags {
			flags = append(flags, name+"="+strings.Join(values, ","))
		}
		_, _, s := simulated(t, strings.Join(c.Args.List(), " "), c.Repeat, flags...)
		return s
	}
	dir, err := results.Open(filepath.Join(study, index.CellsDir, c.Name))
	require.NoError(t, err)
	s, err := dir.ReadSummary()
	require.NoError(t, err)
	return s
}
