package judge

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// How late watch streams were in a recorded run is counted again by the values of events, in the summary and on
// its page; an event that comes later is noticed.
func TestWatchersAreRecounted(t *testing.T) {
	dir, err := results.Open("testdata/kinds/etcd")
	require.NoError(t, err)
	h, info, err := summary.Read(dir)
	require.NoError(t, err)
	s := summary.Of(h, info, nil)
	require.NotNil(t, s.Watch)
	require.GreaterOrEqual(t, s.Watch.Late.All.N, 100)
	for _, wrong := range resultstest.Recount(h, info, s) {
		t.Error(wrong)
	}
	s.Watch.Late.All.P99++
	if len(resultstest.Recount(h, info, s)) == 0 {
		t.Error("a wrong p99 was not noticed")
	}
}
