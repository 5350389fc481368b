package sim_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A node without a leader holds a write only as long as its client waits, as etcd does.
func TestLeaderlessNodeDropsWritesThatTimedOut(t *testing.T) {
	for _, c := range []struct{ args, timeout string }{
		{"etcd wan uniform partial-partition", "5s"},
		{"etcd simple uniform partial-partition", "1s"},
		{"etcd-no-pre-vote simple uniform isolate", "5s"},
		{"etcd simple uniform isolate", "20s"}, // etcd's own timeout comes first
	} {
		s, err := carry(t, planOf(t, c.args, plan.Flags{
			"fault-at": {"2s"}, "fault-for": {"20s"}, "duration": {"30s"}, "rate": {"30"}, "op-timeout": {c.timeout},
			"seed": {"1"},
		}))
		require.NoError(t, err)
		applied := map[string]bool{}
		for _, change := range s.History.Changes {
			applied[change.Value] = true
		}
		start, _ := s.History.PhaseStart("load")
		leaderless := start + 5*time.Second
		healed := start + 22*time.Second
		timedOut := 0
		late := 0
		for _, o := range s.History.Ops {
			if o.Kind == history.Write && o.Outcome == history.Unknown && o.Call > leaderless && o.Return < healed {
				timedOut++
				if applied[o.Value] {
					late++
				}
			}
		}
		assert.NotZero(t, timedOut,
			"%v: %d of %d writes that timed out during the partition were applied", c, late, timedOut)
		assert.LessOrEqual(t, late, 0,
			"%v: %d of %d writes that timed out during the partition were applied", c, late, timedOut)
	}
}

// In real runs, a follower that was cut off for 10 s at 100 operations a second served again 2 to 4 s after the heal,
// because the leader was blocked in a write to the old connection. The model's socket fills a little sooner.
func TestFullSocketDelaysAFollowersReturn(t *testing.T) {
	for rate, wantDelayed := range map[string]bool{"90": true, "20": false} {
		s, err := carry(t, planOf(t, "etcd wan uniform partial-partition", plan.Flags{
			"duration": {"30s"}, "rate": {rate}, "seed": {"1"},
		}))
		require.NoError(t, err)
		start, _ := s.History.PhaseStart("load")
		delayed := slices.ContainsFunc(s.History.Ops, func(o history.Op) bool {
			return o.Outcome != history.OK && o.Return > start+22*time.Second
		})
		if delayed != wantDelayed {
			t.Errorf("at the rate %s, timeouts 2 s after the heal: %v, want %v", rate, delayed, wantDelayed)
		}
	}
}
