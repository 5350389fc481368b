package runner

import (
	"context"
	"errors"
	"iter"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A compactingStore ends its first watch with an error. Later ones succeed without a change.
type compactingStore struct {
	sleepers
	admin.Compactor
	firstErr error
	once     *sync.Once
}

func (compactingStore) Forgets() bool { return true }

var _ admin.Compactor = (*compactingStore)(nil)

func (s compactingStore) ChangesSince(
	context.Context, reckon.Member, int64, reckon.Dial,
) iter.Seq2[history.Change, error] {
	return func(yield func(history.Change, error) bool) {
		s.once.Do(func() { yield(history.Change{}, s.firstErr) })
	}
}

// A later watch that succeeds must not hide one that was out of order. Silence or a lost connection proves nothing.
func TestOnlyADisorderedWatchDuringTheLoadIsKept(t *testing.T) {
	for _, tc := range []struct {
		err      error
		wantKept bool
	}{
		{&answers.WatchError{Node: "n1", What: "delivered revision 7 after revision 9"}, true},
		{&answers.WatchError{Node: "n1", What: "fell silent", Stalled: true}, false},
		{errors.New("connection refused"), false},
	} {
		r := newMaintainedRun(t, plan.Options{}, nil)
		store := compactingStore{firstErr: tc.err, once: new(sync.Once)}
		r.plan.System = store
		require.NoError(t, r.followChanges(t.Context()))
		err := r.collectChanges(t.Context(), store, r.plan.Members) // it waits for the first watch of each member
		assert.Equal(t, tc.wantKept, err != nil, "%v: want it kept: %v", tc.err, tc.wantKept)
		assert.False(t, tc.wantKept && !errors.Is(err, tc.err),
			"%v: got the error %v, want it kept: %v", tc.err, err, tc.wantKept)
	}
}
