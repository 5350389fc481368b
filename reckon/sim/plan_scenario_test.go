package sim_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// scenarioOf carries the plan out, and returns it as a scenario that has been written and read.
func scenarioOf(t *testing.T, args string, flags plan.Flags) scenario.Scenario {
	t.Helper()
	s, _ := carry(t, planOf(t, args, flags)) // what it finds is in the scenario
	found, err := s.Scenario()
	require.NoError(t, err, args)
	again, err := scenario.Read(bytes.NewReader(found.Encode()))
	require.NoError(t, err, args)
	return again
}

// A failing run of gossip, with sessions or a set, is reduced by the check that failed.
func TestGossipIsReduced(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real reduces them: that takes hundreds of runs")
	}
	for args, flags := range map[string]plan.Flags{
		"gossip simple set restart-all": {"duration": {"9s"}, "gossip-defect": {"forget-log"}},
		"gossip simple sessions none":   {"duration": {"9s"}, "gossip-defect": {"one-stamp-a-second"}},
	} {
		t.Run(args, func(t *testing.T) {
			t.Parallel()
			flags["seed"] = []string{"1"}
			s := scenarioOf(t, args, flags)
			h := scenario.Shrinker{}
			small, tries, err := h.Reduce(s)
			require.NoError(t, err)
			assert.NotEmpty(t, s.Finds, "tries %d", tries)
			assert.Equal(t, s.Finds, small.Finds, "tries %d", tries)
			assert.LessOrEqual(t, len(small.Operations), 3, "tries %d", tries)
			assert.LessOrEqual(t, len(small.Timeline), 1, "tries %d", tries)
		})
	}
}

// Two members lose their logs one after the other, and with them a deletion that both had acknowledged: the
// scenario shows the same, because damaged disks are among its calls.
func TestLostDisksAreInTheScenario(t *testing.T) {
	s := scenarioOf(t, "gossip wan sessions random", plan.Flags{
		"duration": {"10s"}, "failure-timeout": {"500ms"}, "link-latency": {"5ms"}, "op-timeout": {"1s"}, "ack": {"majority"}, "seed": {"334"},
		"random-weights": {"clock-jump=0,clock-skew=0"},
	})
	_, err := s.Run()
	var f *world.Failure
	if assert.ErrorAs(t, err, &f, "finds %q", s.Finds) {
		assert.Equal(t, "lost-update", f.Name, "finds %q", s.Finds)
		assert.Equal(t, f.Name, s.Finds, "finds %q", s.Finds)
		assert.Equal(t, "majority", s.Cluster.Options["ack"], "finds %q", s.Finds)
	}
}

// A run that an invariant stopped right after an injection has a scenario that lasts long enough to be stopped too.
func TestStoppedRunsLastLongEnough(t *testing.T) {
	s := scenarioOf(t, "etcd simple sessions lost-flush", plan.Flags{"duration": {"12s"}, "seed": {"1"}})
	_, err := s.Run()
	var f *world.Failure
	if assert.ErrorAs(t, err, &f, "finds %q", s.Finds) {
		assert.Equal(t, s.Finds, f.Name, "finds %q", s.Finds)
		assert.Equal(t, invariant.EntryDurable, s.Finds, "finds %q", s.Finds)
	}
}

// What faults do to disks, clocks and members' identities has a fault hook that does the same.
func TestNodeFaultsAreCalls(t *testing.T) {
	for _, fault := range []string{
		"slow-disk", "stalled-disk", "failing-disk", "full-disk", "bad-sector", "bit-rot", "lost-flush", "torn-write", "clock-skew", "clock-jump", "false-message", "twin-identity",
	} {
		s := scenarioOf(t, "etcd simple uniform "+fault, plan.Flags{"duration": {"20s"}, "rate": {"5"}, "seed": {"1"}})
		w, err := s.Run()
		if w == nil || len(s.Timeline) == 0 {
			t.Errorf("%s: %d calls, %v", fault, len(s.Timeline), err)
			continue
		}
		for _, e := range w.History.Events {
			if e.Kind == history.Missed {
				t.Errorf("%s: %s did not happen: %s", fault, e.Subject, e.Detail)
			}
		}
	}
}
