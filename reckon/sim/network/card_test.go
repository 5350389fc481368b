package network

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

func TestPathsShareTheirHostsRate(t *testing.T) {
	const rate, packets = 4e6, 4
	for _, hosts := range []int{3, 5, 9} {
		for _, size := range []int{100, mtu} {
			l := loop.New(1)
			n := New(l, strings.Split("abcdefghi", "")[:hosts])
			n.LimitHosts(rate)
			bits := 0
			last := time.Duration(0)
			for to := 1; to < hosts; to++ {
				n.Receive(to, func(p Packet) {
					bits = bits + 8*p.Size
					last = l.Now()
				})
				for range packets {
					n.Send(Packet{From: 0, To: to, Size: size})
					n.Send(Packet{From: to, To: 0, Size: size}) // through another card
				}
			}
			require.NoError(t, l.Run(loop.Stop{}))
			assert.Equal(t, 8*size*packets*(hosts-1), bits, "%d hosts, packets of %d bytes", hosts, size)
			assert.InDelta(t, 1.0, float64(bits)/last.Seconds()/rate, 0.001,
				"%d hosts, packets of %d bytes", hosts, size)
		}
	}
}

func TestHeartbeatWaitsForTheQueueButNotForTheBacklog(t *testing.T) {
	w := newWire(t, 1, link.Shape{})
	w.LimitHosts(8 * mtu * 500) // a full packet takes 2 ms, and the queue holds 64
	w.Send(Packet{From: 0, To: 1, Size: 1000 * mss, Stream: true, Entries: true, Payload: "backlog"})
	w.do(time.Second, func() { w.Send(Packet{From: 0, To: 1, Size: 100, Stream: true, Payload: "heartbeat"}) })
	w.run()
	waited := w.at[0] - time.Second
	assert.Equal(t, "heartbeat", w.got[0], "got %v at %v", w.got, w.at)
	assert.GreaterOrEqual(t, waited, 20*ms, "got %v at %v", w.got, w.at)
	assert.LessOrEqual(t, waited, 130*ms, "got %v at %v", w.got, w.at)
}

func TestCardQueueIsLimitedInBytes(t *testing.T) {
	w := newWire(t, 1, link.Shape{})
	w.LimitHosts(1e6)
	const limit = 96_000 / 100
	for i := range limit + 5 {
		w.send(i)
	}
	w.run()
	c, _ := w.Counters(context.Background())
	drops := c[link.Path{From: "a", To: "all"}].Overflow
	assert.Len(t, w.got, limit, "%d of %d arrived, and %d were dropped", len(w.got), limit+5, drops)
	assert.Equal(t, uint64(5), drops, "%d of %d arrived, and %d were dropped", len(w.got), limit+5, drops)
}

func TestPacketsToAnExemptHostBypassTheQueue(t *testing.T) {
	w := newWire(t, 1, link.Shape{})
	w.LimitHosts(8, "b")
	w.send("changes")
	w.run()
	if !slices.Equal(w.at, []time.Duration{0}) {
		t.Errorf("arrived at %v", w.at)
	}
}
