package gate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/study/archive"
)

// The third night is the first with steady leases, and three times slower.
func TestSteadyLeasesRestartOnlyTheirConfigurations(t *testing.T) {
	for workload, want := range map[string]string{
		"uniform":       "Worse: p99",
		"uniform,lease": "New baseline, as the load of leases was in waves and is now steady",
	} {
		w := &nightly{TB: t, seed: 1}
		var says string
		for _, night := range []struct{ version, speed int }{{1, 1}, {2, 1}, {3, 3}} {
			says = describe(w.next(func(_ int, s *settings) {
				s.targetOnly = true
				s.repeats = 5
				s.speed = float64(night.speed)
				s.request.Measures = []string{"p99"}
				s.run = func(_ int, r *archive.Record) {
					r.Plan.LoadVersion = night.version
					r.Plan.Args.Workload = workload
				}
			}))
		}
		assert.Contains(t, says, want, workload)
		assert.NotEqual(t, strings.Contains(says, "New baseline"), strings.Contains(says, "Worse"), workload)
	}
}
