package conductor

import (
	"context"
	"iter"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A refusingStore takes a second for an answer. It refuses at once in its spans of time.
type refusingStore struct {
	reckon.System
	start time.Time
	spans [][2]time.Duration
}

func (s refusingStore) Dial(context.Context, []reckon.Member, reckon.Dial) (reckon.Client, error) {
	return s, nil
}

func (refusingStore) Close() error { return nil }

func (s refusingStore) Do(_ context.Context, op reckon.Op) reckon.Op {
	for _, span := range s.spans {
		if now := time.Since(s.start); span[0] <= now && now < span[1] {
			op.Outcome = history.Failed
			return op
		}
	}
	time.Sleep(time.Second)
	op.Outcome = history.OK
	return op
}

type finalKeys struct {
	reckon.Workload
	n int
}

var _ reckon.FinalReader = (*finalKeys)(nil)

func (k finalKeys) Final(reckon.Setting) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for i := 0; i < k.n && yield(reckon.Op{Kind: history.Read, Key: strconv.Itoa(i)}); i++ {
		}
	}
}

type answerCounter struct {
	events
	answered atomic.Int64
}

func (c *answerCounter) Op(op reckon.Op) error {
	if op.Outcome == history.OK {
		c.answered.Add(1)
	}
	return nil
}

func TestFinalReadsOutlastChangesOfLeader(t *testing.T) {
	const s = time.Second
	const keys, election = 3 * plan.AtOnce, 10 * s
	for _, tc := range []struct {
		name         string
		refuses      [][2]time.Duration
		wantTime     time.Duration
		wantAnswered int64
	}{
		{"no change", nil, 3 * s, keys},
		{"one change", [][2]time.Duration{{0, s}}, 3*s + election, keys},
		{"two changes", [][2]time.Duration{{0, s}, {election + s, election + 2*s}}, 3*s + 2*election, keys},
		{"the member refuses for good", [][2]time.Duration{{0, time.Hour}}, election, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			p := &plan.Plan{}
			rec := &answerCounter{}
			p.System = refusingStore{start: start, spans: tc.refuses}
			p.Workloads = []plan.Named[reckon.Workload]{{Value: finalKeys{n: keys}}}
			p.Options.FailureTimeout = election
			reads := FinalReads{
				Plan: p, Dial: func(string) reckon.Dial { return nil }, timeout: time.Minute,
				Journal: NewJournal(rec, clock.NewMonotonic(clock.Epoch()), new(capture.Set), func(error) {}),
			}
			require.NoError(t, reads.readMember(t.Context(), reckon.Member{Name: "n1"}))
			got, took := rec.answered.Load(), time.Since(start)
			assert.Equal(t, tc.wantAnswered, got, tc.name)
			assert.Equal(t, tc.wantTime, took, tc.name)
		})
	}
}
