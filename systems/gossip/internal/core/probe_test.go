package core

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// request passes a ticket to the call, and returns the operation that gets its answer.
func (w *world) request(h *host, call func(Time, uint64) Effects) *op {
	o := &op{host: h.i, ticket: uint64(len(w.ops) + 1), key: "none"}
	w.ops = append(w.ops, o)
	w.do(h, call(w.time(h), o.ticket))
	return o
}

func (w *world) join(h *host, addrs ...string) *op {
	return w.request(h, func(t Time, ticket uint64) Effects { return h.node.Join(t, ticket, addrs...) })
}

// beginJoining tells the host to join n1, and returns as soon as that has answered.
func (w *world) beginJoining(t *testing.T, h *host) {
	t.Helper()
	for o := w.join(h, "n1"); !h.node.joining.active; w.run(10 * time.Microsecond) {
		if o.done {
			t.Fatalf("the join ended with %v before it began", o.err)
		}
	}
}

func (w *world) reboot(h *host) {
	w.crash(h)
	w.start(h)
	w.run(5 * time.Second)
}

func TestAJoinThatNobodyAnswersChangesNothing(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		w := calmWorld(nodes)
		h := w.hosts[0]
		id := h.node.id
		o := w.join(h, "n8", "n9")
		for i := range 50 {
			if i == 40 {
				w.reboot(h)
			}
			w.run(100 * time.Millisecond)
			err, live := h.node.Ready(), len(h.node.liveIDs())
			require.NoError(t, err, "step %d", i)
			require.Equal(t, id, h.node.id, "step %d", i)
			require.Equal(t, nodes, live, "step %d", i)
		}
		if !errors.Is(o.err, errNoPeer) {
			t.Errorf("got %v, want %v", o.err, errNoPeer)
		}
	}
}

func TestJoinTakesTheAddressThatAnswers(t *testing.T) {
	for _, forgotten := range []bool{false, true} {
		w, h := newJoiner(t, forgotten, 0)
		w.isolate(h) // the first probes are lost
		o := w.join(h, "n9", "n2", "n1")
		w.run(time.Second)
		clear(w.cut)
		w.run(5 * time.Second)
		got := w.value(w.hosts[0], "k0")
		assert.True(t, o.acked, "forgotten %v: %v; want it joined with its key", forgotten, o.err)
		assert.Equal(t, "mine", got, "forgotten %v: %v; want it joined with its key", forgotten, o.err)
		id := h.node.id
		o = w.join(h, "n01") // another spelling of n1
		w.run(time.Second)
		assert.True(t, o.acked, "joining its own cluster: %v", o.err)
		assert.Equal(t, id, h.node.id, "joining its own cluster: %v", o.err)
	}
}

func TestLeaveCuresAMemberThatCannotJoin(t *testing.T) {
	for _, restarted := range []bool{false, true} {
		w, h := newJoiner(t, false, 0)
		w.beginJoining(t, h)
		w.isolate(h)
		w.run(time.Second)
		if restarted {
			w.reboot(h)
		}
		if err := h.node.Ready(); !errors.Is(err, ErrNotReady) {
			t.Fatalf("got %v, want %v", err, ErrNotReady)
		}
		left := w.request(h, h.node.Leave)
		written := w.write(h, "k2", "alone")
		w.run(time.Second)
		w.reboot(h)
		err := h.node.Ready()
		require.NoError(t, err, "restarted %v", restarted)
		require.True(t, left.acked, "restarted %v", restarted)
		require.True(t, written.acked, "restarted %v", restarted)
		clear(w.cut)
		w.join(h, "n1")
		w.run(5 * time.Second)
		assert.Equal(t, "mine", w.value(w.hosts[1], "k0"), "restarted %v: want both keys after a later join", restarted)
		assert.Equal(t, "alone", w.value(w.hosts[1], "k2"),
			"restarted %v: want both keys after a later join", restarted)
	}
}
