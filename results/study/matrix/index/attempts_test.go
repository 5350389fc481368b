package index

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

func TestReasonNamesAttemptsWithAFailedCheck(t *testing.T) {
	c := &Cell{Cell: &matrix.Cell{}, State: Finished, Outcome: &Outcome{Verdict: results.StatusValid}}
	c.Outcome.Attempts = []Attempt{{Dir: "aside/leader/1"}, {Dir: "aside/leader/2", Found: "failed durable"}}
	x := &Index{Cells: []*Cell{c}}
	x.Settle()
	const want = " Warning: an earlier, inconclusive attempt failed durable; see aside/leader/2."
	assert.True(t, strings.HasSuffix(x.Reason, want), "got %q, want it to end with %q", x.Reason, want)
	assert.NotContains(t, x.Reason, "leader/1", "want it to end with %q", want)
}
