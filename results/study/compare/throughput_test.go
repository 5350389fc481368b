package compare

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestServingAllIsNeverWorseInThroughput(t *testing.T) {
	type phase struct{ sent, acknowledged, unanswered int } // in one second
	side := func(p phase, arrivals string) Side {
		return load(t, resultstest.ComparedSide(t, t.TempDir(), "x", 6, func(int) resultstest.ComparedRun {
			edit := func(s *results.Summary) {
				s.Throughput.Offered = float64(p.sent)
				s.Throughput.After = new(float64(p.acknowledged))
				s.Answers.After = &results.AnswerStats{Sent: p.sent, Unanswered: p.unanswered}
			}
			return resultstest.ComparedRun{Flags: map[string]string{"arrival-process": arrivals}, Edit: edit}
		}))
	}
	m, err := measure.Find("throughput after")
	require.NoError(t, err)
	healthy := phase{1000, 998, 0}
	backlog := phase{1000, 1300, 5}
	for _, c := range []struct {
		name           string
		a, b           phase
		arrivals, want string
	}{
		{"a backlog is gone", backlog, healthy, "uniform", "all load served"},
		{"a backlog is new", healthy, backlog, "uniform", "all load served"},
		{"a few operations fail", healthy, phase{1000, 990, 10}, "uniform", "worse"},
		{"all are answered, but in a later phase", backlog, phase{1000, 500, 0}, "uniform", "worse"},
		{"failures end", phase{1000, 500, 500}, healthy, "uniform", "better"},
		{"a closed loop", backlog, healthy, "closed", "worse"},
		{"two rates are compared", healthy, phase{2000, 2000, 0}, "uniform", "better"},
	} {
		result, err := Compare(side(c.a, c.arrivals), side(c.b, c.arrivals), false, m)
		require.NoError(t, err)
		got := result.Conclusion(result.Cells[0].Result(m.Name))
		assert.True(t, strings.HasPrefix(got, c.want), "%s: %s, want %s", c.name, got, c.want)
		assert.Equal(t, c.want == "worse", result.Regression, c.name)
	}
}
