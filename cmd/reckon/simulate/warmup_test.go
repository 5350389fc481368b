package simulate

import (
	"slices"
	"testing"
	"time"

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
	if k := p.Injections[0]; k.From != 5*time.Second || k.To != 8*time.Second {
		t.Errorf("the fault lasts from %v to %v, want the middle third of the 9 s after the warm-up", k.From, k.To)
	}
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
	if sum.Verdict != results.StatusValid || sum.Ops.Offered != 550 || sum.Warmup != 2 {
		t.Errorf("%s (%s) with %d operations and a warm-up of %v s", sum.Verdict, sum.Reason, sum.Ops.Offered, sum.Warmup)
	}
	if all := sum.Latency.All; all.N != len(latencies) || all.Max != float64(slices.Max(latencies).Microseconds())/1e3 {
		t.Errorf("latency is %+v, want that of %d operations", all, len(latencies))
	}
	if rate, rated := sum.Throughput.Offered, sum.Degradation.WithinSLO.All.Offered; rate != 50 || rated != 450 {
		t.Errorf("%v operations a second, %d held to the SLO; want 50 and 450", rate, rated)
	}

	first := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Stage == history.Load })
	h.Ops[first].Return += 1500 * time.Millisecond
	if slow := summarise(); *slow.Latency.Before != *sum.Latency.Before || *slow.Throughput.Goodput != *sum.Throughput.Goodput {
		t.Errorf("a slow operation of the warm-up changed %+v to %+v", sum.Latency.Before, slow.Latency.Before)
	}
}
