package sim_test

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
)

// A slower machine shows in the latency of writes: a flush on the way, and a wait for every message.
func TestMachine(t *testing.T) {
	latency := func(m sim.Machine) time.Duration {
		p := planOf(t, "etcd simple uniform none", plan.Flags{"duration": {"5s"}, "rate": {"20"}, "seed": {"1"}, "link-latency": {"1ms"}})
		s, err := sim.NewOn(p, m)
		require.NoError(t, err)
		defer s.Close()
		require.NoError(t, s.RunPlan())
		sum := time.Duration(0)
		n := 0
		for _, o := range s.History.Ops {
			if o.Stage == history.Load && o.Kind == history.Write && o.Outcome == history.OK {
				sum = sum + o.Return - o.Call
				n = n + 1
			}
		}
		return sum / time.Duration(n)
	}
	idle := latency(sim.Machine{})
	flush := latency(sim.Machine{Flush: 20 * time.Millisecond})
	wait := latency(sim.Machine{Wait: 10 * time.Millisecond})
	more := flush - idle
	assert.GreaterOrEqual(t, more, 15*time.Millisecond, "flushes of 20 ms make writes %v slower", more)
	assert.LessOrEqual(t, more, 60*time.Millisecond, "flushes of 20 ms make writes %v slower", more)
	more = wait - idle
	// to a member and back, and between two of them
	assert.GreaterOrEqual(t, more, 30*time.Millisecond, "waits of 10 ms make writes %v slower", more)
	assert.LessOrEqual(t, more, 80*time.Millisecond, "waits of 10 ms make writes %v slower", more)
}

// A leader that stood still hears of its successor and finds the proposals that waited for it, at once. Where
// goroutines wait for a core, chance says which comes first, and proposals that it takes for itself are lost.
func TestPausedLeaderMayTakeProposals(t *testing.T) {
	const seeds = 16
	lose := func(m sim.Machine) (runs int) {
		for seed := range seeds {
			p := planOf(t, "etcd simple uniform pause", plan.Flags{"duration": {"12s"}, "rate": {"50"}, "seed": {strconv.Itoa(seed)}})
			s, err := sim.NewOn(p, m)
			require.NoError(t, err)
			require.NoError(t, s.RunPlan())
			if slices.ContainsFunc(s.History.Ops, func(o history.Op) bool { return o.Outcome == history.Unknown }) {
				runs++
			}
			s.Close()
		}
		return runs
	}
	if n := lose(sim.Machine{}); n != 0 {
		t.Errorf("where processors are free, operations are lost in %d of %d runs", n, seeds)
	}
	n := lose(sim.Machine{Wait: time.Millisecond})
	assert.NotZero(t, n)
	assert.NotEqual(t, seeds, n)
}
