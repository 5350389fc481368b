package simulate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/show/scorecard"
)

func TestEachTypedFaultHasOneRow(t *testing.T) {
	for _, tc := range []struct {
		fault, flag, name string
		rows              int
	}{
		{"leader", "fault-every=8s", "(leader, 2 kills of 4 s)", 1},
		{"timeline", "faults=kill target=follower every=8s", "(follower, 2 kills of 4 s)", 1},
		{"timeline", "faults=kill target=follower every=8s signal=term", "(follower, 2 terminations of 4 s)", 1},
		{"timeline", "faults=kill target=n1 every=8s", "(2 kills of 4 s)", 1}, // n1 leads only at first
		{"timeline", "faults=kill target=all every=8s", "(2 kills of 4 s)", 1},
		{"isolate", "fault-every=8s", "(isolate, 2 cuts of 4 s)", 1},
		{"rolling", "rate=20", "(rolling, 3 ", 1},
		{"timeline", "faults=leader at=3s for=2s; leader at=12s for=2s", " killed)", 2},
		{"timeline", "faults=leader at=3s for=2s every=8s; slow-link at=1s for=1s", " killed)", 2},
		{"timeline", "faults=kill target=n3 at=3s for=2s; pause at=12s for=5s", "(leader n1 paused)", 2},
		{"timeline", "faults=kill target=n3 at=3s for=9s; pause at=8s for=3s", "n1 paused, amid other faults)", 2},
		{"timeline", "faults=kill target=n3 at=3s for=2s; kill target=n2 at=12s for=2s", "No outage (2 faults)", 2},
	} {
		_, _, s := simulated(t, "etcd simple uniform "+tc.fault, 1, "duration=24s", "rate=20", tc.flag)
		rows := 0
		for _, r := range scorecard.Of(s).Rows {
			if strings.HasPrefix(r.Label, "fault") {
				rows++
			}
		}
		assert.Equal(t, tc.rows, rows, "tc.fault %s, tc.flag %s", tc.fault, tc.flag)
		assert.Contains(t, s.Answer, tc.name, "tc.fault %s, tc.flag %s", tc.fault, tc.flag)
	}
}
