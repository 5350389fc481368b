package index

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

func TestReasonNamesAttemptsWithAFailedCheck(t *testing.T) {
	c := &Cell{Cell: &matrix.Cell{}, State: Finished, Outcome: &Outcome{Verdict: results.StatusValid}}
	c.Outcome.Attempts = []Attempt{{Dir: "aside/leader/1"}, {Dir: "aside/leader/2", Found: "failed durable"}}
	x := &Index{Cells: []*Cell{c}}
	x.Settle()
	const want = " Warning: an earlier, inconclusive attempt failed durable; see aside/leader/2."
	if !strings.HasSuffix(x.Reason, want) || strings.Contains(x.Reason, "leader/1") {
		t.Errorf("got %q, want it to end with %q", x.Reason, want)
	}
}
