package simulate

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
)

// With a write between its cuts, constrained leaves the cluster without a leader. Without one, the run warns.
func TestConstrainedWaitsForAWrite(t *testing.T) {
	for _, c := range []struct {
		flags    []string
		hasWrite bool
	}{
		{[]string{"rate=50"}, true},
		{[]string{"rate=1", "write-ratio=1"}, true},
		{[]string{"rate=1", "write-ratio=1", "failure-timeout=50ms", "link-latency=100us"}, true},
		{[]string{"rate=20", "write-ratio=0"}, false},
	} {
		for seed := range 3 {
			flags := append([]string{"number-nodes=5", "duration=19s", "fault-at=2500ms", "fault-for=12s"}, c.flags...)
			_, _, s := simulated(t, "etcd simple uniform constrained", seed+1, flags...)
			second := s.Injections[1]
			waited := *second.Acted - second.Planned[0]
			warns := slices.Contains(s.Findings.WarningKinds, results.WarnNoEffect)
			assert.Equal(t, results.StatusValid, s.Verdict, "%v, seed %d: %v", c.flags, seed+1, s.Findings.WarningKinds)
			assert.NotEqual(t, c.hasWrite, warns, "%v, seed %d: %v", c.flags, seed+1, s.Findings.WarningKinds)
			assert.LessOrEqual(t, waited, 3.001, "%v, seed %d: %v", c.flags, seed+1, s.Findings.WarningKinds)
			if leader := s.Leaders.Leading(*second.Healed - 1); (leader == "") != c.hasWrite {
				t.Errorf("%v, seed %d: got the leader %q before the heal", c.flags, seed+1, leader)
			}
		}
	}
}
