package simulate

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestNumbersUnderASpike(t *testing.T) {
	for _, c := range []struct {
		args  string
		flags []string
		want  []float64 // the throughput before, during and after; nil if it depends on chance or on a failover
	}{
		{"etcd simple uniform load-spike", nil, []float64{20, 100, 20}},
		{"etcd wan uniform load-spike", []string{"spike-rate=60", "warmup=2s"}, []float64{20, 60, 20}},
		{"etcd simple uniform load-spike", []string{"fault-every=4s", "fault-at=2s"}, []float64{20, 73.3, 20}},
		{"etcd simple uniform load-spike", []string{"arrival-process=poisson", "number-clients=3"}, nil},
		{"etcd simple uniform load-spike", []string{"fault-at=0s", "fault-for=12s"}, nil},
		{"etcd simple uniform load-spike", []string{"fault-for=1ms"}, nil},
		{"etcd simple uniform timeline", []string{"faults=load-spike at=3s for=6s; leader at=5s for=3s"}, nil},
		{"gossip simple set load-spike", nil, []float64{20, 100, 20}},
		{"gossip simple sessions load-spike", nil, []float64{20, 100, 20}},
	} {
		t.Run(c.args+" "+strings.Join(c.flags, " "), func(t *testing.T) {
			t.Parallel()
			h, info, s := simulated(t, c.args, 1, append([]string{"rate=20", "duration=12s"}, c.flags...)...)
			require.Equal(t, results.StatusValid, s.Verdict, "%s; want a valid run with a verified spike", s.Reason)
			require.True(t, s.Injections[0].Verified, "%s; want a valid run with a verified spike", s.Reason)
			checkNumbers(t, h, s)
			if !strings.Contains(c.args, "timeline") {
				checkNoOutage(t, s)
			}
			if s.Warmup == 0 { // the recount knows no warm-up
				for _, wrong := range resultstest.Recount(h, info, s) {
					t.Error(wrong)
				}
			}
			got := []*float64{s.Throughput.Before, s.Throughput.During, s.Throughput.After}
			for phase, want := range c.want {
				if math.Abs(*got[phase]-want) > 0.02*want {
					t.Errorf("throughput in phase %d: got %v, want %v", phase, *got[phase], want)
				}
			}
		})
	}
}

// The mean rate of this run is 47 operations a second, which no phase has.
func TestMeasuresUseTheRateOfEachPhase(t *testing.T) {
	_, _, s := simulated(t, "etcd simple uniform load-spike", 1, "rate=20", "duration=12s")
	o := measure.From(s)
	if got := mustFind(t, "p99 before").Read(o).Value; !math.IsNaN(got) {
		t.Errorf("p99 of the 80 operations before the spike: got %v, want none", got)
	}
	if got := mustFind(t, "p99 during").Read(o).Value; !(got > 0) {
		t.Errorf("p99 of the 400 operations in the spike: got %v, want a latency", got)
	}
	o.Throughput.During = new(60.0)
	if mustFind(t, "throughput during").ServedAll(o) {
		t.Error("with 60 of 100 operations a second: got that it kept up, want that it did not")
	}
}

// The clients send other spikes than the plan has.
func TestSpikeThatWasNotSentAsPlannedIsInconclusive(t *testing.T) {
	const from, to = 3 * time.Second, 6 * time.Second
	for name, c := range map[string]struct {
		sent     []reckon.Spike
		observed bool // by the number of operations alone
	}{
		"none":      {nil, false},
		"too low":   {[]reckon.Spike{{From: from, To: to, Rate: 50}}, false},
		"too early": {[]reckon.Spike{{To: from, Rate: 100}}, false},
		"too long":  {[]reckon.Spike{{From: from, To: to + time.Second, Rate: 100}}, true},
	} {
		args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "load-spike"}
		p, err := plan.Simulated(args, plan.Flags{"rate": {"20"}, "duration": {"9s"}})
		require.NoError(t, err)
		wrong := *p
		wrong.Setting.Spikes = c.sent
		run, err := sim.New(&wrong)
		require.NoError(t, err)
		defer run.Close()
		require.NoError(t, run.RunPlan())
		s := judge.Of(p, results.PlanFile{Backend: results.Simulated}, &run.History, run.Verdicts(t.Context()))
		differs := strings.Contains(strings.Join(s.Inconclusive, "\n"), "its plan has")
		assert.Equal(t, results.StatusInconclusive, s.Verdict,
			"%s: %q; want operations that differ from the plan, verified: %v", name, s.Inconclusive, c.observed)
		assert.True(t, differs,
			"%s: %q; want operations that differ from the plan, verified: %v", name, s.Inconclusive, c.observed)
		assert.Equal(t, c.observed, s.Injections[0].Verified,
			"%s: %q; want operations that differ from the plan, verified: %v", name, s.Inconclusive, c.observed)
	}
}
