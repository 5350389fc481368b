package network

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/link"
)

// One message takes seconds to cross, and arrives at once. The path's traffic must stay even.
func TestDeliveredFollowsTheWire(t *testing.T) {
	const rate, segments, every = 1e6, 500, 500 * ms
	for _, onHost := range []bool{false, true} {
		s := link.Shape{Delay: 20 * ms, Rate: rate}
		if onHost {
			s.Rate = 0
		}
		w := newDuplex(t, 1, s, s)
		if onHost {
			w.LimitHosts(rate)
		}
		w.write(0, segments, "x")
		var last uint64
		for at := every; at <= 5*time.Second; at += every {
			w.do(at, func() {
				now := w.Delivered()[ab].Bytes
				fits := rate / 8 * every.Seconds()
				got := float64(now - last)
				assert.LessOrEqual(t, got, fits+mtu, "on the host: %t, %v", onHost, at)
				assert.GreaterOrEqual(t, got, 0.8*fits, "on the host: %t, %v", onHost, at)
				last = now
			})
		}
		w.run()
		there := w.Delivered()[ab]
		back := w.Delivered()[ab.Back()]
		assert.GreaterOrEqual(t, there.Packets, uint64(segments),
			"on the host: %t; want all segments and their acks", onHost)
		assert.Equal(t, there.Packets*mtu, there.Bytes, "on the host: %t; want all segments and their acks", onHost)
		assert.GreaterOrEqual(t, back.Packets, uint64(segments/2),
			"on the host: %t; want all segments and their acks", onHost)
	}
}

func TestDeliveredLeavesOutWhatACutLoses(t *testing.T) {
	w := newWire(t, 1, link.Shape{Delay: 10 * ms})
	w.send("arrives")
	w.do(8*ms, func() { w.send("is under way") })
	w.do(12*ms, func() { w.shape(ab, link.Shape{Cut: true}) })
	w.do(30*ms, func() { w.send("is cut") })
	w.run()
	if got, want := w.Delivered()[ab], (link.Counters{Packets: 1, Bytes: 100}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestDeliveredCountsMessagesThatShareASegment(t *testing.T) {
	w := newWire(t, 1, link.Shape{Delay: 10 * ms})
	for range 2 {
		w.Send(Packet{To: 1, Size: headerSize + 100, Stream: true})
	}
	w.run()
	if got, want := w.Delivered()[ab], (link.Counters{Packets: 1, Bytes: headerSize + 200}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestSocketThatKeepsTimingOutHasNoBacklog(t *testing.T) {
	w := newDuplex(t, 1, link.Shape{Delay: 10 * ms, Cut: true}, link.Shape{Delay: 10 * ms})
	w.write(0, 20, "x")
	for at, want := range map[time.Duration]bool{100 * ms: true, 3 * time.Second: false} {
		w.do(at, func() {
			if got := w.Sockets()[ab].Unsent > 0; got != want {
				t.Errorf("at %v: got unsent bytes: %t, want %t", at, got, want)
			}
		})
	}
	w.run()
}
