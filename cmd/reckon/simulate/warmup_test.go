package simulate

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
)

// Operations of the warm-up are checked and counted, but are in no latency or share.
func TestWarmup(t *testing.T) {
	t.Parallel()
	p, err := plan.Simulated(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "leader"},
		plan.Flags{"warmup": {"2s"}, "duration": {"9s"}, "rate": {"50"}})
	require.NoError(t, err)
	k := p.Injections[0]
	assert.Equal(t, 5*time.Second, k.From, "want the middle third of the 9 s after the warm-up")
	assert.Equal(t, 8*time.Second, k.To, "want the middle third of the 9 s after the warm-up")
	s, err := sim.New(p)
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, s.RunPlan())
	h := &s.History
	summarise := func() results.Summary {
		return judge.Of(p, results.PlanFile{Backend: results.Simulated}, h, s.Verdicts(t.Context()))
	}
	sum := summarise()
	start, _ := h.PhaseStart("load")
	var latencies []time.Duration
	for _, o := range h.Ops {
		if o.Stage == history.Load && o.Outcome == history.OK && o.Due >= start+2*time.Second {
			latencies = append(latencies, o.Return-o.Due)
		}
	}
	assert.Equal(t, results.StatusValid, sum.Verdict,
		"%s (%s) with %d operations and a warm-up of %v s", sum.Verdict, sum.Reason, sum.Ops.Offered, sum.Warmup)
	assert.Equal(t, 550, sum.Ops.Offered,
		"%s (%s) with %d operations and a warm-up of %v s", sum.Verdict, sum.Reason, sum.Ops.Offered, sum.Warmup)
	assert.Equal(t, 2.0, sum.Warmup,
		"%s (%s) with %d operations and a warm-up of %v s", sum.Verdict, sum.Reason, sum.Ops.Offered, sum.Warmup)
	all := sum.Latency.All
	if assert.Equal(t, len(latencies), all.N, "want that of %d operations", len(latencies)) {
		assert.Equal(t, float64(slices.Max(latencies).Microseconds())/1e3, all.Max,
			"want that of %d operations", len(latencies))
	}
	rate, rated := sum.Throughput.Offered, sum.Degradation.WithinSLO.All.Offered
	assert.Equal(t, 50.0, rate)
	assert.Equal(t, 450, rated)

	first := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Stage == history.Load })
	h.Ops[first].Return += 1500 * time.Millisecond
	slow := summarise()
	assert.Equal(t, *sum.Latency.Before, *slow.Latency.Before,
		"a slow operation of the warm-up changed %+v to %+v", sum.Latency.Before, slow.Latency.Before)
	assert.Equal(t, *sum.Throughput.Goodput, *slow.Throughput.Goodput,
		"a slow operation of the warm-up changed %+v to %+v", sum.Latency.Before, slow.Latency.Before)
}
