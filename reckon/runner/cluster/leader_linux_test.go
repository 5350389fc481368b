package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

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
	if err != nil || n.Name() != "n1" {
		t.Fatalf("%v leads, %v", n, err)
	}
	_, err = n.Hold(t.Context(), reckon.Dead)
	require.NoError(t, err)
	if n, err := second.Leader(t.Context()); err != nil || n.Name() != "n1" || n.State() != reckon.Running {
		t.Errorf("the second is told that %v led, %v", n, err)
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
	if n, err := b.ViewFor(3, later).Leader(t.Context()); err != nil || n.Name() != "n2" {
		t.Errorf("%v leads, %v", n, err)
	}
	b.find("n2").recordStatus(reckon.Status{Ready: true}, nil)
	if n, err := b.ViewFor(4, later).Leader(ctx); err != nil || n.Name() != "n2" {
		t.Errorf("the next is told that %v leads, %v", n, err)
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
	if held := b.Clock.Now(); !ok || first < before || first >= held {
		t.Errorf("it acted at %v, %v; it was asked at %v and held at %v", first, ok, before, held)
	}
	require.NoError(t, release(t.Context()))
	_, err = v.Nodes()[0].Hold(t.Context(), reckon.Paused)
	require.NoError(t, err)
	if at, _ := v.FirstActionTime(); at != first {
		t.Errorf("what it did later counts: %v, and the first was %v", at, first)
	}
}
