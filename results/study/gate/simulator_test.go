package gate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// The third night is the first with version 7 of the simulator, and three times slower.
func TestSingleKeepAlivesRestartOnlyTheirConfigurations(t *testing.T) {
	const restart = "New baseline, as the simulator's version was"
	for _, tc := range []struct{ workload, earlier, want string }{
		{"uniform", "6", "Worse: p99"},
		{"watch,kubernetes", "6", "Worse: p99"},
		{"uniform", "5", restart},
		{"uniform,lease", "6", restart},
		{"lock", "6", restart},
	} {
		w := &nightly{TB: t, seed: 1}
		var says string
		for night, version := range []string{tc.earlier, tc.earlier, "7"} {
			says = describe(w.next(func(_ int, s *settings) {
				s.targetOnly = true
				s.simulated = true
				s.repeats = 5
				s.speed = float64(1 + 2*(night/2))
				s.request.Measures = []string{"p99"}
				s.run = func(_ int, r *archive.Record) {
					r.Plan.Versions = map[string]string{"system": results.Simulated, "simulator": version}
					r.Plan.Args.Workload = tc.workload
				}
			}))
		}
		assert.Contains(t, says, tc.want, "%s after version %s", tc.workload, tc.earlier)
		assert.NotEqual(t, strings.Contains(says, "New baseline"), strings.Contains(says, "Worse"),
			"%s after version %s", tc.workload, tc.earlier)
	}
}
