package core

import (
	"errors"
	"testing"
	"time"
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
			if err, live := h.node.Ready(), len(h.node.liveIDs()); err != nil || h.node.id != id || live != nodes {
				t.Fatalf("step %d: got %v, id %x, %d members; want nil, %x, %d", i, err, h.node.id, live, id, nodes)
			}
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
		if got := w.value(w.hosts[0], "k0"); !o.acked || got != "mine" {
			t.Errorf("forgotten %v: got %v, k0 = %q; want it joined with its key", forgotten, o.err, got)
		}
		id := h.node.id
		o = w.join(h, "n01") // another spelling of n1
		w.run(time.Second)
		if !o.acked || h.node.id != id {
			t.Errorf("joining its own cluster: got %v, id %x; want nil, %x", o.err, h.node.id, id)
		}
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
		if err := h.node.Ready(); err != nil || !left.acked || !written.acked {
			t.Fatalf("restarted %v: leave: %v, write: %v, ready: %v; want no error", restarted, left.err, written.err, err)
		}
		clear(w.cut)
		w.join(h, "n1")
		w.run(5 * time.Second)
		if w.value(w.hosts[1], "k0") != "mine" || w.value(w.hosts[1], "k2") != "alone" {
			t.Errorf("restarted %v: got %s, want both keys after a later join", restarted, w.show(w.hosts[1]))
		}
	}
}
