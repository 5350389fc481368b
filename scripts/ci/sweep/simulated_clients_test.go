package sweep

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim"
)

// unansweredShare simulates the run, and returns the share of its load that got no answer.
func unansweredShare(t *testing.T, line string) float64 {
	_, h := simulateLine(t, line)
	var all, unanswered float64
	for _, o := range h.In(history.Load) {
		if all++; !o.Answered() {
			unanswered++
		}
	}
	return unanswered / all
}

// A third of the operations go to the silent node, until the client closes that connection. The fault lasts 30 of 40 s.
func TestASimulatedClientLeavesASilentNodeAsItsKeepaliveSays(t *testing.T) {
	for _, tc := range []struct {
		fault, flags string
		low, high    float64 // seconds; TCP counts the timeout from its first retransmission
	}{
		{"isolate-follower", "", 3, 5},
		{"isolate-follower", "--client-timeout=10s", 10, 12},
		{"isolate-follower", "--client-keepalive=0", 25, 35},
		{"pause", "--fault-target=follower", 8, 14},
		{"pause", "--fault-target=follower --client-keepalive=20s", 18, 24},
		{"pause", "--fault-target=follower --client-keepalive=0", 24, 31},
	} {
		line := fmt.Sprintf("uniform %s simple --duration=40s --fault-at=5s --fault-for=30s --rate=30 --max-key=9 "+
			"--write-ratio=1 %s", tc.fault, tc.flags)
		got := 3 * 40 * unansweredShare(t, line)
		assert.GreaterOrEqual(t, got, tc.low, "tc.fault %s, tc.flags %s", tc.fault, tc.flags)
		assert.LessOrEqual(t, got, tc.high, "tc.fault %s, tc.flags %s", tc.fault, tc.flags)
	}
}

func TestALockHoldersPauseTimesNoWriteOut(t *testing.T) {
	for seed := range 3 {
		if got := unansweredShare(t, fmt.Sprint("lock none simple --duration=60s --seed=", seed)); got > 0 {
			t.Errorf("seed %d: got %.1f %% unanswered, want none", seed, 100*got)
		}
	}
}

func TestTheSimulatorRefusesDefragmentation(t *testing.T) {
	_, err := sim.New(simulatedPlan(t, row{"uniform none simple --defrag-every=3s"}))
	assert.ErrorContains(t, err, "--defrag-every", "want a refusal of --defrag-every")
}
