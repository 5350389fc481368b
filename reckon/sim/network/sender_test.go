package network

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

// newDuplex returns a wire with both directions shaped.
func newDuplex(t *testing.T, seed uint64, there, back link.Shape) *wire {
	w := newWire(t, seed, there)
	w.shape(ab.Back(), back)
	return w
}

func (w *wire) shape(p link.Path, s link.Shape) {
	w.must(w.Apply(context.Background(), link.Matrix{p: s}))
}

func (w *wire) do(at time.Duration, f func()) { w.loop.At(at, loop.Label{}, f) }

// write sends a message of that many full segments on a stream.
func (w *wire) write(at time.Duration, segments int, payload any) {
	w.do(at, func() { w.Send(Packet{To: 1, Size: headerSize + segments*mss, Stream: true, Payload: payload}) })
}

func TestSlowStartDoublesTheWindow(t *testing.T) {
	for segments, roundTrips := range map[int]time.Duration{1: 0, 10: 0, 11: 1, 30: 1, 31: 2, 70: 2, 71: 3, 310: 4} {
		w := newDuplex(t, 1, link.Shape{Delay: 10 * ms}, link.Shape{Delay: 10 * ms})
		w.write(0, segments, "x")
		w.run()
		if want := []time.Duration{10*ms + roundTrips*20*ms}; !slices.Equal(w.at, want) {
			t.Errorf("%d segments arrived at %v, want %v", segments, w.at, want)
		}
	}
}

func TestWindowShrinksWhileIdle(t *testing.T) {
	for pause, want := range map[time.Duration]time.Duration{100 * ms: 10 * ms, 5 * time.Second: 50 * ms} {
		w := newDuplex(t, 1, link.Shape{Delay: 10 * ms}, link.Shape{Delay: 10 * ms})
		w.write(0, 70, "first")
		w.write(pause, 70, "second")
		w.run()
		if got := w.at[1] - pause; got != want {
			t.Errorf("after %v, 70 segments took %v, want %v", pause, got, want)
		}
	}
}

// Under random loss, CUBIC with small windows carries what Reno does: 1.22 segments per round trip, divided by the root
// of the loss (Mathis et al., 1997). Timeouts take a little of that.
func TestThroughputUnderLossFitsMathis(t *testing.T) {
	const segments = 10_000
	for _, loss := range []float64{0.005, 0.01, 0.02} {
		for _, delay := range []time.Duration{10 * ms, 25 * ms} {
			w := newDuplex(t, 1, link.Shape{Delay: delay, Loss: loss}, link.Shape{Delay: delay})
			w.write(0, segments, "x")
			w.run()
			got := segments / w.at[0].Seconds()
			want := 1.22 / math.Sqrt(loss) / (2 * delay).Seconds()
			assert.GreaterOrEqual(t, got, 0.7*want, "loss %v, delay %v", loss, delay)
			assert.LessOrEqual(t, got, 1.2*want, "loss %v, delay %v", loss, delay)
		}
	}
}

// After a loss, the window returns to its former size in K seconds, and then grows ever faster (RFC 9438, 4.2).
func TestWindowFollowsTheCubicFunction(t *testing.T) {
	const rtt, before = 200 * ms, 1000
	w := newWindow()
	w.size = before
	w.noteLoss()
	w.size = w.threshold
	k := math.Cbrt(before * 0.3 / 0.4)
	for now := time.Duration(0); now < 15*time.Second; now += rtt {
		want := before + 0.4*math.Pow(now.Seconds()-k, 3)
		if math.Abs(float64(w.size)/want-1) > 0.02 {
			t.Fatalf("after %v: got a window of %d, want %.0f", now, w.size, want)
		}
		for i, acks := 0, w.size; i < acks; i++ {
			w.grow(now+rtt*time.Duration(i)/time.Duration(acks), rtt, 1)
		}
	}
}

func TestBulkTransferFillsARateAndLosesLittle(t *testing.T) {
	const segments = 5000
	for _, rate := range []uint64{1e6, 10e6} {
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
			w.run()
			share := segments * mtu * 8 / w.at[0].Seconds() / float64(rate)
			resent := w.Sockets()[ab].Retransmitted
			assert.GreaterOrEqual(t, share, 0.9, "rate %d, of the host: %t", rate, onHost)
			assert.LessOrEqual(t, share, 1.0, "rate %d, of the host: %t", rate, onHost)
			assert.LessOrEqual(t, resent, uint64(segments/50), "rate %d, of the host: %t", rate, onHost)
		}
	}
}

func TestOpenWindowNeedsOneEventPerMessage(t *testing.T) {
	const messages = 1000
	w := newDuplex(t, 1, link.Shape{Delay: 10 * ms}, link.Shape{Delay: 10 * ms})
	for i := range messages {
		w.write(time.Duration(i)*10*ms, 3, i)
	}
	w.run()
	if got := w.loop.Steps() - messages; got != messages { // without the writes
		t.Errorf("got %d events for %d messages", got, messages)
	}
}

// The kernel sends what a killed program has written, and nothing that still waited in the program.
func TestOrphanDrainsItsSendBuffer(t *testing.T) {
	for _, c := range []struct {
		name string
		end  func(w *wire)
		want []string
	}{
		{"reset", func(w *wire) { w.Reset(0, 1) }, []string{"sent", "next program"}},
		{"orphaned", func(w *wire) { w.Orphan(0, 1) }, []string{"sent", "next program", "buffered"}},
		{"orphaned and cut", func(w *wire) {
			w.Orphan(0, 1)
			w.do(15*ms, func() { w.shape(ab, link.Shape{Cut: true}) })
			w.do(time.Minute, func() { w.shape(ab, link.Shape{}) })
		}, []string{"sent", "next program"}},
	} {
		w := newDuplex(t, 1, link.Shape{Delay: 10 * ms}, link.Shape{Delay: 10 * ms})
		send := func(name string, segments int) {
			w.Send(Packet{To: 1, Size: headerSize + segments*mss, Stream: true, ReadTimeout: time.Second, Payload: name})
		}
		send("sent", initialWindow)
		send("buffered", 5)
		send("blocked", 100)
		send("queued", 1)
		w.do(ms, func() { c.end(w); send("next program", 1) })
		w.run()
		if !slices.Equal(w.got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, w.got, c.want)
		}
	}
}

// At 1 Mbit/s, 300 segments take 3.6 s, and 600 longer than the timeout.
func TestSlowWriteDropsWhatWaitsBehindIt(t *testing.T) {
	for segments, want := range map[int][]string{300: {"first", "copy", "late"}, 600: {"first", "late"}} {
		s := link.Shape{Delay: 10 * ms, Rate: 1e6}
		w := newDuplex(t, 1, s, s)
		send := func(name string, segments int) {
			w.Send(Packet{To: 1, Size: segments * mss, Stream: true, ReadTimeout: 5 * time.Second, Payload: name})
		}
		send("first", segments)
		w.do(time.Second, func() { send("copy", 1) })
		w.do(5100*ms, func() { send("late", 1) })
		w.run()
		if !slices.Equal(w.got, want) {
			t.Errorf("%d segments: got %q, want %q", segments, w.got, want)
		}
	}
}

func TestMessagesExpireOnlyInFrontOfTheSendBuffer(t *testing.T) {
	w := newDuplex(t, 1, link.Shape{Delay: 10 * ms}, link.Shape{Delay: 10 * ms})
	const size = initialWindow * bufferPerSegment / 2
	for _, name := range []string{"sent", "buffered", "expired"} {
		w.Send(Packet{To: 1, Size: headerSize + size, Stream: true, Expiry: ms, Payload: name})
	}
	w.Send(Packet{To: 1, Size: 100, Stream: true, Payload: "patient"})
	if got, want := w.Sockets()[ab].Unsent, uint64(2*size-initialWindow*mss); got != want {
		t.Errorf("got %d unsent bytes, want %d", got, want)
	}
	w.run()
	if want := []string{"sent", "buffered", "patient"}; !slices.Equal(w.got, want) {
		t.Errorf("got %v, want %v", w.got, want)
	}
}

func TestPeerQueueIsBounded(t *testing.T) {
	w := newDuplex(t, 1, link.Shape{Delay: ms}, link.Shape{Delay: ms})
	for range 2 * maxPeerMessages {
		w.Send(Packet{To: 1, Size: headerSize + bufferPerSegment, Stream: true, ReadTimeout: time.Minute})
	}
	w.run()
	got, want := len(w.got), maxPeerMessages
	assert.Greater(t, got, want, "want %d and those of the send buffer", want)
	assert.LessOrEqual(t, got, want+initialWindow, "want %d and those of the send buffer", want)
}

// Whatever the links do for a while, each message arrives once, in order, and no sooner than the delay allows.
func TestStreamsDeliverEverythingInOrder(t *testing.T) {
	const messages, delay = 100, 5 * ms
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 1))
		w := newDuplex(t, seed, link.Shape{Delay: delay}, link.Shape{Delay: delay})
		w.LimitHosts([]uint64{0, 0, 2e6}[rng.IntN(3)])
		w.Wait = time.Duration(rng.IntN(2)) * ms
		shapes := []link.Shape{
			{}, {Cut: true}, {Loss: 0.3}, {Loss: 0.02, Rate: 1e6}, {MTU: 1000}, {Delay: 300 * ms, Jitter: 200 * ms},
			{Corrupt: 0.1, Duplicate: 0.5},
		}
		for _, p := range []link.Path{ab, ab.Back()} {
			for range 6 {
				s := shapes[rng.IntN(len(shapes))]
				s.Delay += delay
				w.do(time.Duration(rng.Int64N(int64(3*time.Second))), func() { w.shape(p, s) })
			}
			w.do(3*time.Second, func() { w.shape(p, link.Shape{Delay: delay}) })
		}
		var sent []time.Duration
		for range messages {
			size := []int{0, 100, 100, 1500, 20_000}[rng.IntN(5)]
			w.do(time.Duration(rng.IntN(300))*10*ms, func() {
				w.Send(Packet{To: 1, Size: size, Stream: true, Payload: len(sent)})
				sent = append(sent, w.loop.Now())
			})
		}
		next := 0
		w.Receive(1, func(p Packet) {
			if p.Payload != next || w.loop.Now() < sent[next]+delay {
				t.Fatalf("seed %d: got message %v at %v, want %d", seed, p.Payload, w.loop.Now(), next)
			}
			next++
		})
		w.run()
		if next != messages {
			t.Fatalf("seed %d: %d of %d messages arrived", seed, next, messages)
		}
	}
}
