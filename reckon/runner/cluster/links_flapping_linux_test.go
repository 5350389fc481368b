package cluster

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/link"
)

// Flapping links are witnessed each time, however soon they are healed, and the injections do not wait
// for it.
func TestFlappingIsVerified(t *testing.T) {
	t.Parallel()
	l := newLabOf(t, wires, honest)
	l.survey(wires)
	cut := link.Cut([]string{"n1"}, []string{"n2"})
	for i := range 10 {
		heal := l.inject(i, cut)
		heal()
	}
	l.allSeen()
}

// flood sends packets from one host to the other as fast as it can, until the test ends.
func (l *linkLab) flood(from, to string) {
	l.Helper()
	conn, err := l.hosts[from].Dial(l.Context(), "udp", netip.AddrPortFrom(l.hosts[to].Port().Addr, 9).String())
	if err != nil {
		l.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			if _, err := conn.Write(make([]byte, 100)); errors.Is(err, net.ErrClosed) { // others say that nobody listens there
				return
			}
			time.Sleep(20 * time.Microsecond)
		}
	}()
	l.Cleanup(func() { conn.Close(); <-done })
}

// Others' packets on the same paths, which are cut and counted too, make nobody believe too early
// that the probes were: every one of many short cuts is seen, and no probe that a heal let pass is
// held against the cut.
func TestFlappingUnderLoadIsVerified(t *testing.T) {
	t.Parallel()
	l := newLabOf(t, wires, honest)
	l.survey(wires)
	l.flood("n1", "n2")
	l.flood("n2", "n1")
	cut := link.Cut([]string{"n1"}, []string{"n2"})
	for i := range 60 {
		l.inject(i, cut)()
	}
	l.allSeen()
}

// A heal that does not heal is found out each time, not only the last, though the next cut comes at
// once.
func TestFlappingThatNeverHeals(t *testing.T) {
	t.Parallel()
	heard := 0
	l := newLabOf(t, wires, func(p link.Path, s link.Shape) link.Shape {
		if p == path("n1", "n2") { // the Net asks one at a time
			heard++
			s.Cut = heard > 1 && heard < 20 // the first is the plan
		}
		return s
	})
	l.survey(wires)
	l.flood("n1", "n2")
	for i := range 10 {
		l.inject(i, link.Cut([]string{"n1"}, []string{"n2"}))()
	}
	why, _ := l.verdict()
	if assert.GreaterOrEqual(t, len(why), 5) {
		assert.Contains(t, why[0], "which is no longer cut")
	}
}

// Of two cuts of a path the second may heal while the heal of the first is looked at: what it cut
// until then is not held against either.
func TestHealsAtOneInstant(t *testing.T) {
	t.Parallel()
	p := path("n1", "n2")
	l := newLabOf(t, wires, honest)
	l.survey(wires)
	l.flood("n1", "n2")
	cut := link.Matrix{p: {Cut: true}}
	first := l.inject(0, cut)
	second := l.inject(1, cut)
	l.verifier.Wait()
	f := &heard{Fabric: l.verifier.Fabric}
	f.then = func() { // once the counters have been read
		for before := l.packets(p); l.packets(p) == before; {
			time.Sleep(millisecond)
		}
		second()
	}
	l.verifier.Fabric = f
	first()
	l.allSeen()
}

// heard is a fabric that does something once its counters have been read.
type heard struct {
	link.Fabric
	first atomic.Bool
	then  func()
}

func (h *heard) Counters(ctx context.Context) (map[link.Path]link.Counters, error) {
	c, err := h.Fabric.Counters(ctx)
	if h.first.CompareAndSwap(false, true) {
		h.then()
	}
	return c, err
}
