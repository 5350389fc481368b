package core

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// isolate cuts the host off, both ways.
func (w *world) isolate(h *host) {
	for _, o := range w.hosts {
		w.cut[[2]int{h.i, o.i}] = true
		w.cut[[2]int{o.i, h.i}] = true
	}
}

// TestClocksAreSetBackMeanwhile: where all clocks were an hour ahead, and right once the members are
// started again, nobody knows better than another. They serve and agree all the same, with a member
// missing, too, and a cluster of one as well, which others can join.
func TestClocksAreSetBackMeanwhile(t *testing.T) {
	for _, c := range []struct{ members, missing int }{{1, 0}, {2, 0}, {3, 0}, {3, 1}, {5, 2}} {
		w := calmWorld(c.members)
		for _, h := range w.hosts {
			w.crash(h)
			h.disk = nil
			h.offset = 3_600_000
			w.start(h)
		}
		w.run(3 * time.Second)
		w.write(w.hosts[0], "k0", "old")
		w.write(w.hosts[0], "k1", "old")
		w.run(time.Second)
		w.write(w.hosts[0], "k1", "")
		w.run(3 * time.Second)
		for _, h := range w.hosts {
			w.crash(h)
			h.offset = 0
			h.gone = h.i < c.missing
		}
		for _, h := range w.hosts[c.missing:] {
			w.start(h)
		}
		w.run(3 * time.Second)
		last := w.hosts[len(w.hosts)-1]
		if o := w.write(last, "k0", "new"); o.err != nil {
			t.Errorf("%v: %v", c, o.err)
		}
		w.run(15 * time.Second)
		w.add(last.name)
		w.run(3 * time.Second)
		if err := w.agree(); err != nil {
			t.Errorf("%v: %v", c, err)
			continue
		}
		for _, h := range w.hosts[c.missing:] {
			w.write(h, "k2", h.name)
			w.run(time.Second)
			for _, o := range w.hosts[c.missing:] {
				if got := w.value(o, "k0") + w.value(o, "k1") + w.value(o, "k2"); got != "new"+h.name {
					t.Errorf("%v: %s has %s", c, o.name, w.show(o))
				}
			}
		}
	}
}

// TestLongLinks: where every answer takes longer than clocks may be apart, writes spread all the same.
func TestLongLinks(t *testing.T) {
	s := usual()
	s.loss = 0
	s.dup = 0
	s.link = 300 * time.Millisecond
	w := newWorld(1, s)
	w.calm = true
	w.run(3 * time.Second)
	w.write(w.hosts[0], "k0", "v")
	w.run(3 * time.Second)
	assert.Equal(t, "v", w.value(w.hosts[1], "k0"), "the write did not spread")
	assert.Equal(t, "v", w.value(w.hosts[2], "k0"), "the write did not spread")
}

// TestAckOfAMemberThatStartsAlone: its writes are answered in time, though nobody is given them yet.
func TestAckOfAMemberThatStartsAlone(t *testing.T) {
	w := calmWorld(3)
	for _, h := range w.hosts {
		w.crash(h)
	}
	w.spec.config.Ack = AckMajority
	w.start(w.hosts[0])
	w.run(3 * time.Second)
	o := w.write(w.hosts[0], "k0", "v")
	w.run(2 * time.Second)
	if assert.True(t, o.done, "answered %v", o.done) {
		assert.ErrorIs(t, o.err, ErrUnknown, "answered %v", o.done)
	}
}

// TestJoinWithAWrongClock: a new member takes over the cluster's time, and so does one that brings data
// with stamps of its own.
func TestJoinWithAWrongClock(t *testing.T) {
	for _, members := range []int{1, 2, 3} {
		for _, off := range []int64{3_600_000, -3_600_000, 5000} {
			for _, data := range []bool{false, true} {
				w := calmWorld(members)
				w.write(w.hosts[0], "k0", "v")
				w.run(time.Second)
				h := &host{i: members, name: fmt.Sprint("n", members+1), offset: off}
				if !data {
					h.join = "n1"
				}
				w.spec.config.Initial = nil
				w.hosts = append(w.hosts, h)
				w.start(h)
				w.run(time.Second)
				if data {
					w.write(h, "k1", "mine")
					w.run(time.Second)
					w.do(h, h.node.Join(w.time(h), 99, "n1"))
				}
				w.run(3 * time.Second)
				w.write(h, "k0", "by the new one")
				w.run(time.Second)
				w.write(w.hosts[0], "k2", "x")
				w.run(time.Second)
				err := w.agree()
				if assert.NoError(t, err, "%d members, clock off by %d, with data %v", members, off, data) {
					assert.Equal(t, "by the new one", w.value(h, "k0"),
						"%d members, clock off by %d, with data %v", members, off, data)
					assert.Equal(t, "x", w.value(h, "k2"),
						"%d members, clock off by %d, with data %v", members, off, data)
					assert.Equal(t, w.value(h, "k1") == "mine", data,
						"%d members, clock off by %d, with data %v", members, off, data)
				}
			}
		}
	}
}

// TestForgottenWhileAlone: a member that is forgotten while it is cut off keeps what it wrote meanwhile,
// whatever its clock showed, once it is told to join again.
func TestForgottenWhileAlone(t *testing.T) {
	for _, off := range []int64{0, 3_600_000, -3_600_000} {
		w := calmWorld(3)
		first := w.hosts[0]
		alone := w.hosts[2]
		w.isolate(alone)
		w.crash(alone)
		alone.offset = off
		w.start(alone)
		w.run(3 * time.Second)
		w.write(alone, "k0", "alone")
		w.run(time.Second)
		w.do(first, first.node.Forget(w.time(first), 98, alone.node.id))
		w.write(first, "k1", "x")
		w.run(time.Second)
		w.write(first, "k1", "")
		w.run(5 * time.Second)
		if first.node.data.Tombstones() > 0 {
			t.Fatal("the horizon did not rise")
		}
		clear(w.cut)
		w.run(5 * time.Second)
		if err := alone.node.Ready(); !errors.Is(err, ErrForgotten) {
			t.Errorf("clock off by %d ms: a forgotten member is back: %v", off, err)
		}
		w.do(alone, alone.node.Join(w.time(alone), 99, "n1"))
		w.run(5 * time.Second)
		err := w.agree()
		if assert.NoError(t, err, "clock off by %d ms", off) {
			assert.Equal(t, "alone", w.value(first, "k0"), "clock off by %d ms", off)
		}
	}
}

// TestJoinWhileTombstonesAreCollected: a forgotten member joins again just when the others, who do not
// wait for it any more, drop a tombstone. What was deleted does not come back with it.
func TestJoinWhileTombstonesAreCollected(t *testing.T) {
	forgotten := func(seed uint64) (*world, *host) { // a world with a member that knows that it was forgotten
		w := calmed(seed, usual())
		first := w.hosts[0]
		dead := w.hosts[2]
		w.write(first, "k0", "a")
		w.run(time.Second)
		w.isolate(dead)
		w.write(first, "k0", "")
		w.run(time.Second)
		w.do(first, first.node.Forget(w.time(first), 98, dead.node.id))
		clear(w.cut)
		for dead.node.Ready() == nil {
			w.run(time.Millisecond)
		}
		return w, dead
	}
	for seed := range uint64(10) {
		w, _ := forgotten(seed)
		began := w.now
		for w.hosts[0].node.data.Tombstones() > 0 {
			w.run(time.Millisecond)
		}
		collected := w.now - began
		w, dead := forgotten(seed)
		w.run(collected - min(collected, 20*time.Millisecond))
		w.do(dead, dead.node.Join(w.time(dead), 99, "n1"))
		w.run(5 * time.Second)
		err := w.agree()
		if assert.NoError(t, err, "seed %d", seed) {
			assert.Empty(t, w.value(dead, "k0"), "seed %d", seed)
		}
	}
}

// TestTheLastOneServes: a member that has to join again serves with what it has once all others are
// forgotten.
func TestTheLastOneServes(t *testing.T) {
	w := calmWorld(2)
	h := w.hosts[0]
	other := w.hosts[1]
	w.write(h, "k0", "v")
	w.run(time.Second)
	old := len(h.disk)
	w.write(h, "k1", "v")
	w.run(time.Second)
	w.crash(h)
	h.disk = h.disk[:old]
	w.start(h)
	for !h.node.joining.active {
		w.run(100 * time.Microsecond)
	}
	id := other.node.id
	w.crash(other)
	other.gone = true
	w.run(5 * time.Second)
	if h.node.Ready() == nil {
		t.Fatal("it serves though it lacks what the other has")
	}
	w.do(h, h.node.Forget(w.time(h), 98, id))
	w.run(time.Second)
	err := h.node.Ready()
	if assert.NoError(t, err) {
		assert.Equal(t, "v", w.value(h, "k0"))
	}
}

// TestJoinsOneThatIsNotSure: the only other member was started alone, too, and has written. It hears the
// time from the one that joins, who could not join before.
func TestJoinsOneThatIsNotSure(t *testing.T) {
	w := calmWorld(2)
	h := w.hosts[0]
	other := w.hosts[1]
	w.write(h, "k0", "v")
	w.run(time.Second)
	w.crash(h)
	h.disk = nil
	w.start(h)
	for !h.node.joining.active {
		w.run(100 * time.Microsecond)
	}
	w.isolate(h)
	w.crash(other)
	other.offset = 3_600_000
	w.start(other)
	w.run(3 * time.Second)
	w.write(other, "k1", "v")
	w.run(time.Second)
	clear(w.cut)
	w.run(5 * time.Second)
	err := w.agree()
	if assert.NoError(t, err) {
		assert.Equal(t, "v", w.value(h, "k1"))
	}
}
