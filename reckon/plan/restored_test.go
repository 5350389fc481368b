package plan

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestOnlyRevisionsThatWentBackReplaceALoss(t *testing.T) {
	write := func(value string, at time.Duration, revision int64) history.Op {
		return history.Op{
			Client: "c1", Stage: history.Load, Kind: history.Write, Key: "k", Value: value, Outcome: history.OK,
			Call: at, Return: at + time.Millisecond, Revision: revision, Store: revision,
		}
	}
	c := withoutReusedRevisions(reckon.Check{Run: func(context.Context, *reckon.History) check.Result {
		return check.Result{Verdict: check.Invalid, Missing: &check.Missing{Writes: 1}}
	}})
	for second, wantLoss := range map[int64]bool{6: true, 4: false} {
		h := &history.History{Ops: []history.Op{write("a", time.Second, 5), write("b", 2*time.Second, second)}}
		r := c.Run(t.Context(), h)
		assert.Equal(t, check.Invalid, r.Verdict, "revision %d after 5: %v", second, r)
		assert.Equal(t, wantLoss, r.Missing != nil, "revision %d after 5: %v", second, r)
	}
}
