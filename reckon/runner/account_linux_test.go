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
	"github.com/reckon-bench/reckon/reckon/runner/cluster"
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

var errCompacted = errors.New("compacted")

// A refusingStore fails the requests for its history and for its hash with these errors.
type refusingStore struct {
	sleepers
	admin.System
	historyErr, hashErr error
	forgets             bool
}

var (
	_ admin.System     = refusingStore{}
	_ reckon.Hasher    = refusingStore{}
	_ admin.Compactor  = refusingStore{}
	_ reckon.Historian = refusingStore{}
)

func (s refusingStore) Forgets() bool { return s.forgets }

func (refusingStore) Refusal(err error) string {
	if errors.Is(err, errCompacted) {
		return errCompacted.Error()
	}
	return ""
}

func (s refusingStore) Changes(context.Context, reckon.Member, reckon.Dial) iter.Seq2[history.Change, error] {
	return func(yield func(history.Change, error) bool) {
		if s.historyErr != nil {
			yield(history.Change{}, s.historyErr)
		}
	}
}

func (s refusingStore) Hash(context.Context, reckon.Member, int64, reckon.Dial) (int64, uint32, error) {
	return 2, 1, s.hashErr
}

func TestARefusalAfterTheLoadIsNotReckonsFault(t *testing.T) {
	errLost := errors.New("connection refused")
	for name, tc := range map[string]struct {
		store        refusingStore
		wantErr      error
		wantRefusals int
	}{
		"the hash":                  {refusingStore{hashErr: errCompacted}, nil, 1},
		"the history":               {refusingStore{historyErr: errCompacted}, nil, 1},
		"no answer":                 {refusingStore{hashErr: errLost}, errLost, 0},
		"the store compacts itself": {refusingStore{historyErr: errCompacted, forgets: true}, errCompacted, 0},
	} {
		r := newMaintainedRun(t, plan.Options{}, nil)
		r.plan.System = tc.store
		r.administrator = cluster.NewAdministrator(cluster.AdministratorConfig{Cluster: cluster.New(cluster.Config{})})
		if err := r.collect(t.Context(), r.plan.Members); !errors.Is(err, tc.wantErr) {
			t.Errorf("%s: got the error %v, want %v", name, err, tc.wantErr)
		}
		if got := len(r.events(history.CollectRefusedKind, "")); got != tc.wantRefusals {
			t.Errorf("%s: got %d refusals on record, want %d", name, got, tc.wantRefusals)
		}
	}
}
