package matrix

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestNoRetryIsAdvisedForFailedWorkers(t *testing.T) {
	for _, tc := range []struct {
		findings *results.Findings
		want     int
	}{{nil, 2}, {&results.Findings{}, 2}, {&results.Findings{WorkersFailed: true}, 0}} {
		outcome := &index.Outcome{Verdict: results.StatusInconclusive, Findings: tc.findings}
		x := &index.Index{Cells: []*index.Cell{{State: index.Finished, Outcome: outcome}}}
		if got := retriesToRepeat(x); got != tc.want {
			t.Errorf("%+v: got %d retries, want %d", tc.findings, got, tc.want)
		}
	}
}
