package cluster

import (
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// quota is a store that can be filled, unless it fails with err.
type quota struct {
	dead
	administered
	err  error
	full string
}

type administered struct{ admin.System }

var errRefused = errors.New("not now")

func (administered) Refusal(err error) string {
	if errors.Is(err, errRefused) {
		return errRefused.Error()
	}
	return ""
}

var _ admin.System = (*quota)(nil)

func (q *quota) Full(_ context.Context, _ reckon.Member, full bool, _ reckon.Dial) error {
	if q.full = ""; full && q.err == nil {
		q.full = "NOSPACE"
	}
	return q.err
}

func (q *quota) Status(context.Context, reckon.Member, reckon.Dial) (reckon.Status, error) {
	return reckon.Status{Full: q.full}, nil
}

var _ admin.Compactor = (*quota)(nil)

func (*quota) Defragment(context.Context, reckon.Member, reckon.Dial) error { return nil }

// A member that another fault has killed at the same time is not ready to be filled, which spoils no run. One that
// runs has no such excuse.
func TestFilledAndKilled(t *testing.T) {
	for running, notReady := range map[string]bool{"n1": true, "n2": false} {
		o := operate(t, running)
		o.System = &quota{err: errors.New("connection reset")}
		_, err := o.Do(t.Context(), unseen{}, "n2", admin.Fill)
		assert.Error(t, err, "%s runs", running)
		assert.Equal(t, notReady, errors.Is(err, reckon.ErrNotReady), "%s runs", running)
		assert.Zero(t, o.Filled.Load(), "%s runs", running)
	}
}

// A member that lags raises its alarm after the heal: the cluster still knows then that it was filled on purpose.
func TestAlarmAfterTheHeal(t *testing.T) {
	o := operate(t, "n2")
	store := &quota{}
	o.System = store
	o.Changes = emptyLog{}
	_, heal, err := task{o, unseen{}, o.member("n2")}.fill(t.Context(), store)
	require.NoError(t, err)
	require.NoError(t, heal(t.Context()))
	o.Verified()
	if store.full != "" || o.Filled.Load() != 1 {
		t.Errorf("the store answers %q, and was filled %d times", store.full, o.Filled.Load())
	}
}

// reports is a store that reports these spaces in turn, and then repeats the last. It fails in place of a nil.
type reports struct {
	dead
	administered
	spaces []*admin.Space
}

var _ admin.System = (*reports)(nil)

func (r *reports) Space(context.Context, reckon.Member, reckon.Dial) (admin.Space, error) {
	s := r.spaces[0]
	if len(r.spaces) > 1 {
		r.spaces = r.spaces[1:]
	}
	if s == nil {
		return admin.Space{}, errors.New("no answer")
	}
	return *s, nil
}

func TestCompactionIsCountedByTheStore(t *testing.T) {
	type spaces = []*admin.Space
	before := &admin.Space{OldestRevision: 100, Compactions: 1, Compacted: 30}
	ended := &admin.Space{Compactions: 2, Compacted: 30}
	counted := &admin.Space{Compactions: 2, Compacted: 42}
	const unknown = -1
	for _, tc := range []struct {
		name, running string
		revision      int64
		spaces        spaces
		want          int64
	}{
		{"finished", "n2", 5000, spaces{counted}, 12},
		{"nothing was overwritten", "n2", 5000, spaces{ended}, 0},
		{"still running", "n2", 5000, spaces{before, nil, before, ended, counted}, 12},
		{"already compacted", "n2", 100, spaces{counted}, 0},
		{"killed", "n1", 5000, spaces{nil}, unknown},
		{"restarted", "n2", 5000, spaces{{}, counted}, unknown},
	} {
		o := operate(t, tc.running)
		o.System = &reports{spaces: tc.spaces}
		o.Bound = time.Hour
		got := *cmp.Or(task{o, unseen{}, o.member("n2")}.awaitCompaction(*before, tc.revision), new(int64(unknown)))
		if got != tc.want {
			t.Errorf("%s: got %d, want %d", tc.name, got, tc.want)
		}
	}
}

type emptyLog struct{ ChangeLog }

func (emptyLog) Newest() int64 { return reckon.FirstRevision }
