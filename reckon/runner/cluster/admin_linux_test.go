package cluster

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestLeadNeedsALeader(t *testing.T) {
	a := operate(t, "n1", "n2")
	a.Can.LeadershipMover = struct{ reckon.LeadershipMover }{}
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // so that it tries once
	if err := a.Lead(ctx, "n1"); !errors.Is(err, reckon.ErrNoLeader) {
		t.Errorf("while nobody leads: %v", err)
	}
	a.Monitor.RecordStatus(1, "n1", reckon.Status{Leader: true, Term: 2}, nil)
	if err := a.Lead(ctx, "n1"); err != nil {
		t.Errorf("while n1 leads: %v", err)
	}
}

func (unseen) Enter(_ string, undo undoFunc) undoFunc { return undo }

func TestFailedHealIsRecordedAtOnce(t *testing.T) {
	a := operate(t, "n1", "n2")
	var last history.Event
	a.Event = func(e history.Event) { last = e }
	heal, err := a.Do(t.Context(), unseen{}, "n2", admin.Promote) // the store has no learners
	require.NoError(t, err)
	err = heal(t.Context())
	assert.Error(t, err, "the heal returned %v, and recorded %v", err, last)
	assert.Equal(t, history.Missed, last.Kind, "the heal returned %v, and recorded %v", err, last)
	assert.Equal(t, history.EndHealed, last.End, "the heal returned %v, and recorded %v", err, last)
	assert.Equal(t, "n2", last.Subject, "the heal returned %v, and recorded %v", err, last)
}

func TestTheDeadlineDoesNotReplaceTheLastError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	attempts := 0
	err := eventually(ctx, func() error {
		if attempts++; attempts == 1 {
			return errRefused
		}
		cancel()
		return ctx.Err()
	})
	if err != errRefused {
		t.Errorf("got %v, want %v", err, errRefused)
	}
}
