package e2e_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
)

// The default client sends a third of its requests to the follower that is cut off.
func TestClientPoliciesHalveThePartitionsMisses(t *testing.T) {
	t.Parallel()
	needHosts(t)
	missedShare := func(flags string) float64 {
		s := runWithFault(t, faultRun{args: "etcd partial-partition --duration 8s --fault-at 1s --fault-for 6s " +
			"--op-timeout 2s --slo 1s --link-latency 12ms " + flags})
		if s.Verdict != results.StatusValid {
			t.Fatalf("%s: got %s, want a valid run: %s", flags, s.Verdict, s.Reason)
		}
		return 1 - s.Degradation.WithinSLO.During.Ratio
	}
	control := missedShare("--balance balanced")
	if control < 0.2 {
		t.Fatalf("the default client missed %.0f %% during the fault, want about a third", 100*control)
	}
	for _, flags := range []string{"--balance least-request", "--require-leader retry"} {
		if got := missedShare(flags); got > control/2 {
			t.Errorf("%s: missed %.0f %%, want at most half of %.0f %%", flags, 100*got, 100*control)
		}
	}
}

// All disks ignore flushes, and then lose power.
func TestClientPoliciesHideNoLostWrite(t *testing.T) {
	t.Parallel()
	needHosts(t)
	s := runWithFault(t, faultRun{
		args:  "etcd --duration 7s --fault-at 1s --fault-for 3s --balance least-request --require-leader retry",
		flags: []string{"--faults", "lost-flush target=n1; lost-flush target=n2; lost-flush target=n3"},
	})
	lost := s.Findings.Lost
	assert.Equal(t, results.StatusInvalid, s.Verdict, "want an invalid run that lost some: %s", s.Reason)
	if assert.NotNil(t, lost, "want an invalid run that lost some: %s", s.Reason) {
		assert.NotZero(t, lost.N, "want an invalid run that lost some: %s", s.Reason)
	}
}

// c1 is nearest to the leader n1, and balanced clients would send only a third of their load to the paused node.
func TestAllClientsStayOnTheirFollower(t *testing.T) {
	t.Parallel()
	needHosts(t)
	s := runWithFault(t, faultRun{args: "etcd pause --balance follower --fault-target follower --leader n1 " +
		"--duration 5s --fault-at 1s --fault-for 3s --slo 500ms"})
	missed := 1 - s.Degradation.WithinSLO.During.Ratio
	assert.Equal(t, results.StatusValid, s.Verdict, "want a valid run with over 60 %%: %s", s.Reason)
	assert.GreaterOrEqual(t, missed, 0.6, "want a valid run with over 60 %%: %s", s.Reason)
}
