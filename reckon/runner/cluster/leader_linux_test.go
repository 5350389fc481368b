package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
)

// Who leads first since a snapshot when nobody did, may have been dead then: whoever asks for the
// leader is told how things are now.
func TestALeaderThatCameBack(t *testing.T) {
	b := newBed(t, "n1")
	release := b.hold(t, 0, reckon.Dead)
	told := b.TakeSnapshot()
	release()
	b.find("n1").recordStatus(reckon.Status{Ready: true, Leader: true, Term: 2}, nil)
	if n, err := b.ViewFor(1, told).Leader(t.Context()); err != nil || n.State() != reckon.Running {
		t.Errorf("%v leads, and is told to be %s, %v", n.Name(), n.State(), err)
	}
}

// Injections that are due together are told who led before any of them acted, and how the nodes were.
func TestTheSnapshotIsOfBefore(t *testing.T) {
	b := newBed(t, "n1", "n2")
	b.find("n1").recordStatus(reckon.Status{Ready: true, Leader: true, Term: 1}, nil)
	told := b.TakeSnapshot()
	first := b.ViewFor(0, told)
	second := b.ViewFor(1, told)
	n, err := first.Leader(t.Context())
	require.NoError(t, err)
	require.Equal(t, "n1", n.Name())
	_, err = n.Hold(t.Context(), reckon.Dead)
	require.NoError(t, err)
	n, err = second.Leader(t.Context())
	if assert.NoError(t, err, "the second is told that %v led, %v", n, err) {
		assert.Equal(t, "n1", n.Name(), "the second is told that %v led, %v", n, err)
		assert.Equal(t, reckon.Running, n.State(), "the second is told that %v led, %v", n, err)
	}
	if got := b.ViewFor(2, b.TakeSnapshot()).Nodes()[0].State(); got != reckon.Dead {
		t.Errorf("a later injection is told that n1 is %s", got)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if n, err := b.ViewFor(2, b.TakeSnapshot()).Leader(ctx); err == nil {
		t.Errorf("a later injection is told that %s leads", n.Name())
	}
	later := b.TakeSnapshot() // has no leader, so its views share the first that one of them finds
	b.find("n2").recordStatus(reckon.Status{Ready: true, Leader: true, Term: 2}, nil)
	n, err = b.ViewFor(3, later).Leader(t.Context())
	if assert.NoError(t, err) {
		assert.Equal(t, "n2", n.Name())
	}
	b.find("n2").recordStatus(reckon.Status{Ready: true}, nil)
	n, err = b.ViewFor(4, later).Leader(ctx)
	if assert.NoError(t, err, "the next is told that %v leads, %v", n, err) {
		assert.Equal(t, "n2", n.Name(), "the next is told that %v leads, %v", n, err)
	}
}

// No leader for twenty election timeouts is an error that gives the injection a new snapshot.
func TestNoLeader(t *testing.T) {
	b := newBed(t, "n1")
	b.ElectionTimeout = time.Millisecond
	if _, err := b.ViewFor(0, b.TakeSnapshot()).Leader(t.Context()); !errors.Is(err, reckon.ErrNoLeader) {
		t.Errorf("got %v", err)
	}
}

// What an injection does first is known to the instant before it was done, however long it then takes
// to be seen.
func TestWhenAViewActed(t *testing.T) {
	b := newBed(t, "n1")
	v := b.ViewFor(0, b.TakeSnapshot())
	if at, ok := v.FirstActionTime(); ok {
		t.Fatalf("before it did anything, it acted at %v", at)
	}
	before := b.Clock.Now()
	release, err := v.Nodes()[0].Hold(t.Context(), reckon.Dead)
	require.NoError(t, err)
	first, ok := v.FirstActionTime()
	held := b.Clock.Now()
	assert.True(t, ok, "it acted at %v, %v; it was asked at %v and held at %v", first, ok, before, held)
	assert.GreaterOrEqual(t, first, before,
		"it acted at %v, %v; it was asked at %v and held at %v", first, ok, before, held)
	assert.Less(t, first, held, "it acted at %v, %v; it was asked at %v and held at %v", first, ok, before, held)
	require.NoError(t, release(t.Context()))
	_, err = v.Nodes()[0].Hold(t.Context(), reckon.Paused)
	require.NoError(t, err)
	if at, _ := v.FirstActionTime(); at != first {
		t.Errorf("what it did later counts: %v, and the first was %v", at, first)
	}
}
