package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A leader whose disk stalls does not revoke the leases that its successor keeps alive, as etcd did before 3.5.13.
func TestStalledLeaderRevokesNoLease(t *testing.T) {
	s, err := carry(t, planOf(t, "etcd simple lease stalled-disk", plan.Flags{
		"duration": {"12s"}, "seed": {"860"}, "prefer-leader": {"any"}, // this seed needs it
	}))
	require.NoError(t, err)
	if r := check.Lease(&s.History, time.Second); r.Verdict != check.Valid {
		t.Error(r)
	}
}

// The time for which the only client is cut off does not count as time for which its keys outlived their leases.
func TestCutOffClientSeesNoLateExpiry(t *testing.T) {
	s, err := carry(t, planOf(t, "etcd simple lease cut", plan.Flags{
		"fault-from": {"clients"}, "fault-to": {"nodes"}, "fault-both-ways": {"true"}, "fault-at": {"8s"},
		"fault-for": {"40s"}, "lease-ttl": {"4s"}, "duration": {"60s"}, "link-latency": {"1ms"},
	}))
	require.NoError(t, err)
	r := check.Lease(&s.History, time.Second)
	assert.Equal(t, check.Valid, r.Verdict, "%v; want keys that outlive their leases by at most a second", r)
	assert.LessOrEqual(t, r.Leases.Outlived, 1000.0, "%v; want keys that outlive their leases by at most a second", r)
}

// A keep-alive that was forwarded to a silent leader waits for it, as in etcd, although another has been elected.
func TestForwardedKeepAliveIsNotRedirected(t *testing.T) {
	s, err := carry(t, planOf(t, "etcd simple lease isolate", plan.Flags{
		"leases": {"100"}, "fault-at": {"5s"}, "fault-for": {"12s"}, "duration": {"20s"}, "link-latency": {"1ms"},
		"seed": {"1"},
	}))
	require.NoError(t, err)
	start, _ := s.History.PhaseStart("load")
	cut := start + 5*time.Second
	forwarded := 0
	for _, o := range s.History.Ops {
		if o.Verb != history.KeepAlive || o.Call < cut || o.Call > cut+500*time.Millisecond {
			continue
		}
		forwarded++
		if o.Outcome == history.OK && o.Return > o.Call+500*time.Millisecond {
			t.Errorf("a keep-alive that was sent before the election was acknowledged after %v", o.Return-o.Call)
		}
	}
	if forwarded == 0 {
		t.Error("no keep-alive was sent before the election")
	}
}

// A forwarded keep-alive is sent once. Copies that a lossy link delivered late would renew a lease that must end.
func TestForwardedKeepAliveRenewsOnce(t *testing.T) {
	for _, run := range []struct {
		arguments string
		flags     plan.Flags
	}{
		{"etcd simple uniform,lease intermittent-partial", plan.Flags{
			"link-loss": {"5"}, "leases": {"100"}, "duration": {"45s"}, "seed": {"236"},
		}},
		{"etcd simple watch,lease flaky-link", plan.Flags{
			"block": {"1.1"}, "duration": {"45s"}, "fault-at": {"5s"}, "fault-for": {"15s"}, "number-clients": {"2"},
			"prefer-leader": {"n1"}, "rate": {"20"}, "seed": {"2987646652"},
		}},
	} {
		s, err := carry(t, planOf(t, run.arguments, run.flags))
		require.NoError(t, err)
		if r := check.Lease(&s.History, time.Second); r.Verdict != check.Valid {
			t.Errorf("%s: got %v, want a valid run", run.arguments, r)
		}
	}
}
