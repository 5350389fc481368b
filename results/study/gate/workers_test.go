package gate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// The last night is twice as slow. Its passes are excused only if a fixed seed now gives the workers other nodes.
func TestOtherNodesOfWorkersRestartOnlyTheirMeasures(t *testing.T) {
	for _, tc := range []struct {
		then, now, balance string
		restarts           bool
	}{
		{"1.1", "1.1:workers", "", true},
		{"1.1:n1,n2", "1.1:n1,n2:workers", "", true},
		{"1.1", "2.1:workers", "", false},
		{"1.1", "1.1:workers", "pinned", false},
		{"1.1", "1.1:workers", "sticky", false},
		{"1.1", "1.1:workers", "least-request", true},
		{"1.1:workers", "1.1:workers", "", false},
		{"", "", "", false},
	} {
		w := &nightly{TB: t, seed: 1}
		var says string
		for night, block := range []string{tc.then, tc.then, tc.now} {
			says = describe(w.next(func(_ int, s *settings) {
				s.targetOnly = true
				s.repeats = 5
				s.speed = float64(max(1, night))
				s.request.Measures = []string{"p99", "longest pass"}
				s.run = func(_ int, r *archive.Record) {
					r.Plan.Block = block
					r.Summary.Setup = &results.Setup{Balance: tc.balance}
					r.Summary.Kibishii = &results.Kibishii{}
					r.Summary.Kibishii.Longest.All = new(r.Summary.Latency.All.P99)
				}
			}))
		}
		want := "2 regressions"
		if tc.restarts {
			want = "1 regressions"
		}
		hasNote := strings.Contains(says, "New baseline, as the workers")
		assert.Contains(t, says, want, "%+v: want %q, and a note on any new baseline; got\n%s", tc, want, says)
		assert.Equal(t, tc.restarts, hasNote, "%+v: want %q, and a note on any new baseline; got\n%s", tc, want, says)
	}
}
