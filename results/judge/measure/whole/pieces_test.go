package whole

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// The clients of b reach only one node that can serve them, and so get a third of their operations through for 20 s.
func TestASiteThatIsServedAtAThirdHasOneOutage(t *testing.T) {
	testenv.Long(t)
	for seed := range 3 {
		h, info, checks := simulated(fmt.Sprint("etcd wan uniform cut wan-regions=a,a,b,b,w client-regions=a,b leader=a ",
			"fault-between=a,b link-latency=2ms max-key=9 duration=24s fault-at=2s fault-for=20s seed=", seed+1,
		)).read(t)
		s := summary.Of(h, info, checks)
		got := s.Findings.LongestOutage()
		if assert.NotNil(t, got, "seed %d: want about 20 s", seed+1) {
			assert.GreaterOrEqual(t, got.Length, 15_000.0, "seed %d: want about 20 s", seed+1)
			assert.LessOrEqual(t, got.Length, 23_000.0, "seed %d: want about 20 s", seed+1)
		}
		for _, wrong := range resultstest.Recount(h, info, s) {
			t.Errorf("seed %d: %s", seed+1, wrong)
		}
	}
}

// A client sends two writes a second, so fewer than ten fit between two faults.
func TestRepeatedFaultsKeepTheirOutagesAtALowRate(t *testing.T) {
	for _, faults := range []string{
		"restart-all at=2s for=5s every=10s", "isolate target=n2 at=2s for=7s every=10s",
	} {
		run := runWithFaults("etcd wan write-ratio=0.2 balance=pinned leader=n1", faults)
		expectFirst(t, run, map[string]check.Verdict{"outage < 10s": met, "outage < 5s": missed})
		h, info, checks := run.read(t)
		for _, wrong := range resultstest.Recount(h, info, summary.Of(h, info, checks)) {
			t.Errorf("%s: %s", faults, wrong)
		}
	}
}
