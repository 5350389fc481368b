package archive

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// The median of all runs would stay at that of the followers.
func TestTrendsHaveHitsOnTheLeaderApart(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	hits := []struct {
		node string
		gap  float64
	}{{"n1", 1200}, {"n2", 100}, {"n3", 110}, {"n2", 120}, {"n1", 2400}}
	root := resultstest.ComparedSide(t, t.TempDir(), "nights", len(hits), func(i int) resultstest.ComparedRun {
		return resultstest.ComparedRun{
			Fault: "kill-n", Gap: hits[i].gap, Started: day0.Add(time.Duration(i) * time.Hour),
			Edit: func(s *results.Summary) {
				s.Setup = &results.Setup{Nodes: 3, FirstLeader: "n1"}
				s.Injections = []results.Injection{{
					Fault: "kill-n", InEffect: new(1.0), Action: &results.Action{Kind: results.Killed, Hosts: []string{hits[i].node}},
				}}
			},
		}
	})
	m, err := measure.Find(measure.OutageOfAll)
	require.NoError(t, err)
	var got []string
	for _, s := range SeriesOf(open(t, root).Runs, m) {
		for _, pt := range s.Points {
			got = append(got, fmt.Sprint(s.Hit, " ", pt.Median.Value))
		}
	}
	want := []string{"leader 1200", "leader 2400", "follower 100", "follower 110", "follower 120"}
	if !slices.Equal(got, want) {
		t.Errorf("got the points %q, want %q", got, want)
	}
}

// A trend keeps the pruned runs of an earlier release, unless its measure was redefined since.
func TestTrendsKeepOlderSummaries(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := resultstest.ComparedSide(t, t.TempDir(), "nights", 4, func(i int) resultstest.ComparedRun {
		return resultstest.ComparedRun{P50: 40, Rate: 90, Started: day0.Add(time.Duration(i) * time.Hour),
			Edit: func(s *results.Summary) {
				if i < 2 {
					s.Definitions = 7
				}
			}}
	})
	for name, want := range map[string]int{"p50 before": 4, "throughput": 2} {
		m, err := measure.Find(name)
		require.NoError(t, err)
		series := SeriesOf(open(t, root).Runs, m)
		if assert.Len(t, series, 1, "%s: want one series of %d points", name, want) {
			assert.Len(t, series[0].Points, want, "%s: want one series of %d points", name, want)
		}
	}
}
