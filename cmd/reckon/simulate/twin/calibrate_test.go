package twin

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// Named regions have their own latencies, which refuse that of a flag also where it has its default.
func TestNamedRegions(t *testing.T) {
	p, err := plan.New(plan.Args{System: "etcd", Topology: "wan", Workload: "uniform", Fault: "leader"},
		plan.Flags{"duration": {"6s"}, "wan-regions": {"frankfurt,london,madrid"}, "seed": {"1"}})
	require.NoError(t, err)
	runs, err := simulateAll(t.Context(), p, 2, sim.Machine{})
	require.NoError(t, err)
	for _, s := range runs {
		if s.Verdict != results.StatusValid {
			t.Errorf("%s: %s", s.Verdict, s.Reason)
		}
	}
}

// A machine that made some runs is found again from what they show before the fault.
func TestCalibrate(t *testing.T) {
	p, err := plan.Simulated(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "leader"},
		plan.Flags{"duration": {"6s"}, "rate": {"50"}, "seed": {"1"}})
	require.NoError(t, err)
	for _, wait := range []time.Duration{0, 12 * time.Millisecond} {
		runs, err := simulateAll(t.Context(), p, 16, sim.Machine{Wait: wait})
		require.NoError(t, err)
		m, err := calibrate(t.Context(), p, runs)
		require.NoError(t, err)
		off := math.Abs(float64(m.Wait - wait))
		assert.Zero(t, m.Flush, "%v", wait)
		assert.LessOrEqual(t, off, float64(2*time.Millisecond), "%v", wait)
	}
}
