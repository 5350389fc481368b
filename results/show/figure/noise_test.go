package figure

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A generator may be past its bound for a while, and the run be valid: the caption says what the bound is on.
func TestPastTheBoundForAWhile(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: time.Second}.Run()
	for i := range 20 {
		o := &h.Ops[500+i]
		o.Call = o.Due + 2*info.LagBound
		o.Return = o.Due + 3*info.LagBound
	}
	s := summary.Of(h, info, resultstest.Checks)
	require.Equal(t, results.StatusValid, s.Verdict,
		"%s, lag %+v, bound %v: %s", s.Verdict, s.Load.Lag, s.Load.Bound, s.Reason)
	require.Greater(t, s.Load.Lag.Max, s.Load.Bound,
		"%s, lag %+v, bound %v: %s", s.Verdict, s.Load.Lag, s.Load.Bound, s.Reason)
	for _, c := range []struct {
		want   string
		change func(*results.Summary)
	}{
		{" The bound is on the generator's 99th percentile over the whole load; the links have one of their own.", func(*results.Summary) {}},
		{" The bound is on the generator's 99th percentile over the whole load.", func(s *results.Summary) { s.Links.Late = nil }},
		{" links delivered over the whole load.", func(s *results.Summary) { s.Load.Bound = 0 }},
	} {
		c.change(&s)
		got := newView(numbers.NewReading(h, info), s).hostNoise().Caption
		assert.True(t, strings.HasSuffix(got, c.want), "the caption is %q, want it to end with %q", got, c.want)
		assert.NotContains(t, got, "inconclusive", "want it to end with %q", c.want)
	}
}
