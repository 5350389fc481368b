package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestTwoDisksAreLost: a member that lost its disk joins through another that has just lost its own and
// does not know yet. The third, which both cannot reach, has everything that is left, below its horizon
// too: once it is back all have that.
func TestTwoDisksAreLost(t *testing.T) {
	w := calmWorld(3)
	first := w.hosts[0]
	second := w.hosts[1]
	third := w.hosts[2]
	lose := func(h *host) {
		w.crash(h)
		h.disk = nil
		w.start(h)
	}
	w.write(first, "k0", "kept")
	w.run(time.Second)
	w.write(first, "k1", "")
	w.run(5 * time.Second)
	if first.node.Horizon() < first.node.data.Get("k0").Time {
		t.Fatal("the horizon does not cover the key")
	}
	for _, h := range []*host{second, third} {
		w.cut[[2]int{0, h.i}] = true
		w.cut[[2]int{h.i, 0}] = true
	}
	lose(second)
	for range 1000 {
		if second.node.joining.active {
			break
		}
		w.run(time.Millisecond)
	}
	lose(third)
	w.run(10 * time.Second)
	require.NoError(t, second.node.Ready(), "the second member did not join through the third")
	require.Empty(t, w.value(second, "k0"), "the second member did not join through the third")
	w.heal()
	w.settled(t)
	for _, h := range w.hosts {
		if w.value(h, "k0") != "kept" {
			t.Errorf("%s: %s", h.name, w.show(h))
		}
	}
	if second.node.Counters.Repaired+third.node.Counters.Repaired == 0 {
		t.Error("nothing was repaired")
	}
}

// TestOldDisk: a member whose disk is of before a deletion does not bring back what was deleted, unless it
// trusts that disk.
func TestOldDisk(t *testing.T) {
	for defect, want := range map[Defect]string{"": "", TrustOldDisk: "old"} {
		s := usual()
		s.config.Defect = defect
		w := calmed(1, s)
		first := w.hosts[0]
		h := w.hosts[2]
		w.write(first, "k0", "old")
		w.run(time.Second)
		w.backup(h)
		w.write(first, "k0", "")
		w.settled(t)
		w.crash(h)
		w.restart(h, true)
		w.run(5 * time.Second)
		if got := w.value(first, "k0"); got != want {
			t.Errorf("defect %q: %q, want %q", defect, got, want)
		}
	}
}

// TestDeletionBelowTheHorizon: one that a member missed, though its horizon covers it, leaves no tombstone:
// the others have none, and would differ until the next deletion.
func TestDeletionBelowTheHorizon(t *testing.T) {
	w := calmWorld(1)
	h := w.hosts[0]
	w.write(h, "k0", "v")
	w.run(100 * time.Millisecond)
	e := *h.node.data.Get("k0")
	e.Time = e.Time + 1
	e.Value = ""
	e.Deleted = true
	e.Version = 0
	h.node.horizon = e.Time + 1
	if h.node.accept(&e, h.node.horizon) != entryAccepted {
		t.Fatal("it was refused")
	}
	w.do(h, h.node.takeEffects())
	w.run(20 * time.Millisecond)
	if h.node.data.Len() != 0 {
		t.Error(w.show(h))
	}
}
