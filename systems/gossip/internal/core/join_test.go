package core

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// newJoiner returns a member that is about to join a cluster which has long since collected what is as old as the
// member's own k0. A forgotten one still has k1, which the cluster deleted, and its clock is off by so many
// milliseconds since before it wrote k0.
func newJoiner(t *testing.T, forgotten bool, off int64) (*world, *host) {
	t.Helper()
	w := calmWorld(2)
	first := w.hosts[0]
	h := &host{i: 2, name: "n3"}
	w.hosts = append(w.hosts, h)
	if forgotten {
		h.join = "n1"
	} else {
		w.spec.config.Initial = nil
	}
	w.start(h)
	w.run(time.Second)
	if forgotten {
		w.write(h, "k1", "deleted elsewhere")
		w.run(time.Second)
		w.crash(h)
		w.isolate(h)
		h.offset = off
		w.start(h)
		w.run(3 * time.Second)
	}
	o := w.write(h, "k0", "mine")
	require.NoError(t, o.err)
	w.run(time.Second)
	if forgotten {
		w.do(first, first.node.Forget(w.time(first), 98, h.node.id))
	}
	w.write(first, "k1", "")
	w.run(5 * time.Second)
	covered := off > 0 || first.node.Horizon() >= h.node.data.Get("k0").Time
	require.True(t, covered, "the horizon does not cover the key")
	require.LessOrEqual(t, first.node.data.Tombstones(), 0, "the horizon does not cover the key")
	clear(w.cut)
	w.run(time.Second)
	return w, h
}

// TestJoinIsInterrupted: a member that crashes at any moment of its joining, or is told to join once more, keeps
// what was acknowledged, and does not bring back what was deleted, also where its log was compacted.
func TestJoinIsInterrupted(t *testing.T) {
	type how struct {
		forgotten, crash, compact bool
		off                       int64
	}
	for _, c := range testenv.Few(1, []how{
		{false, true, false, 0}, {false, false, false, 0}, {true, true, false, 0}, {true, true, true, 0}, {true, false, false, 0},
		{true, true, false, 3_600_000}, {true, true, true, 3_600_000}, {true, true, false, -3_600_000},
	}) {
		interrupted := 0
		for after := time.Duration(0); ; after += 3 * time.Millisecond {
			w, h := newJoiner(t, c.forgotten, c.off)
			join := func() { w.do(h, h.node.Join(w.time(h), 99, "n1")) }
			w.beginJoining(t, h)
			w.run(after)
			if h.node.Ready() == nil {
				break
			}
			if c.forgotten && c.crash && !h.node.joining.durable {
				continue // it starts as one that was removed: what only such a member has may be lost
			}
			interrupted++
			if c.compact && len(h.writes) == 0 {
				h.disk = slices.Collect(func(yield func([]byte) bool) { h.node.Snapshot()(yield) })
			}
			if c.crash {
				w.crash(h)
				w.start(h)
				w.run(3 * time.Second)
			}
			if h.node.Ready() != nil {
				join()
			}
			w.run(5 * time.Second)
			e := w.hosts[1].node.data.Get("k0")
			kept := e != nil && e.Value == "mine" && e.Version == 1
			err := w.agree()
			if assert.NoError(t, err, "%+v, after %v", c, after) {
				if assert.True(t, kept, "%+v, after %v", c, after) {
					assert.Empty(t, w.value(h, "k1"), "%+v, after %v", c, after)
				}
			}
		}
		if interrupted < 10 {
			t.Errorf("%+v: it joined within %d steps", c, interrupted)
		}
	}
}

// TestJoinFromAnOldSnapshot: where a snapshot has the identity before the starts, it does not say what the member
// wrote since it was started. Then nothing that was deleted comes back.
func TestJoinFromAnOldSnapshot(t *testing.T) {
	w, h := newJoiner(t, true, 0)
	w.beginJoining(t, h)
	for !h.node.joining.durable || len(h.writes) > 0 {
		w.run(100 * time.Microsecond)
	}
	identity := h.node.recordIdentity()
	h.disk = [][]byte{identity}
	for r := range h.node.Snapshot() {
		if r[0] != recordKindClock && r[0] != recordKindIdentity {
			h.disk = append(h.disk, r)
		}
	}
	w.crash(h)
	w.start(h)
	w.run(5 * time.Second)
	err := w.agree()
	if assert.NoError(t, err) {
		assert.Empty(t, w.value(h, "k1"))
	}
}

// TestTwoOfOneName: a process that is called as a live member is not let in, and says why. Under another name it is,
// and once that member is dead it takes its place.
func TestTwoOfOneName(t *testing.T) {
	for _, name := range []string{"n1", "n2"} { // that of the member through which it joins, and of another
		w := calmWorld(2)
		first := w.hosts[0]
		old := w.hosts[0]
		other := w.hosts[1]
		if name == "n2" {
			old, other = other, old
		}
		h := &host{i: 2, name: "n3", called: name, join: first.name}
		w.hosts = append(w.hosts, h)
		w.start(h)
		for range 300 {
			w.run(100 * time.Millisecond)
			err := old.node.Ready()
			require.NoError(t, err, "%s: the member that was there", name)
		}
		const why = "is called "
		answered := strings.Contains(h.node.Ready().Error(), "the member at "+old.name+" "+why)
		if n := strings.Count(strings.Join(h.notes, "\n"), why+name); n != 1 || !answered {
			t.Errorf("%s: it noted %q, and answers %v", name, h.notes, h.node.Ready())
		}
		if n := len(first.node.members); n != 2 {
			t.Errorf("%s: %d members are known", name, n)
		}
		members := 2
		if old == first { // nobody else is asked
			w.crash(h)
			h.called = "another"
			members = 3
			w.start(h)
		} else {
			w.crash(old)
			old.gone = true
		}
		w.run(10 * time.Second)
		err := h.node.Ready()
		if assert.NoError(t, err, name) {
			assert.Len(t, other.node.liveIDs(), members, name)
		}
	}
}

// TestJoinsItself: a new member that is to join only itself says that it will not serve.
func TestJoinsItself(t *testing.T) {
	w := calmWorld(1)
	if h := w.add("n2"); !strings.Contains(strings.Join(h.notes, "\n"), "is to join itself") {
		t.Errorf("it noted %q", h.notes)
	}
	if h := w.add("n1"); len(h.notes) > 0 {
		t.Errorf("another noted %q", h.notes)
	}
}
