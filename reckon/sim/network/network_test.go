package network

import (
	"context"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
)

const ms = time.Millisecond

var ab = link.Path{From: "a", To: "b"}

// wire is a network of hosts a and b that notes what b gets.
type wire struct {
	*testing.T
	loop *loop.Loop
	*Network
	got []string
	at  []time.Duration
}

func newWire(t *testing.T, seed uint64, s link.Shape) *wire {
	l := loop.New(seed)
	w := &wire{T: t, loop: l, Network: New(l, []string{"a", "b"})}
	w.Receive(1, func(p Packet) {
		w.got = append(w.got, fmt.Sprint(p.Payload))
		w.at = append(w.at, l.Now())
	})
	w.must(w.Apply(context.Background(), link.Matrix{ab: s}))
	return w
}

func (w *wire) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *wire) send(payload any) {
	w.Send(Packet{From: 0, To: 1, Size: 100, Payload: payload})
}

func (w *wire) run() { w.must(w.loop.Run(loop.Stop{})) }

func TestDelayAndCut(t *testing.T) {
	w := newWire(t, 1, link.Shape{Delay: 10 * ms})
	w.send("early")
	w.loop.At(5*ms, loop.Label{}, func() { w.must(w.Apply(context.Background(), link.Matrix{ab: {Cut: true}})) })
	w.loop.At(6*ms, loop.Label{}, func() { w.send("cut") })
	w.loop.At(7*ms, loop.Label{}, func() { w.must(w.Apply(context.Background(), link.Matrix{ab: {Delay: 10 * ms}})) })
	w.loop.At(8*ms, loop.Label{}, func() { w.send("late") })
	w.run()
	assert.Equal(t, []string{"late"}, w.got, "got %v at %v: a cut loses what is under way", w.got, w.at)
	assert.Equal(t, 18*ms, w.at[0], "got %v at %v: a cut loses what is under way", w.got, w.at)
	c, _ := w.Counters(context.Background())
	if c[ab] != (link.Counters{Packets: 3, Bytes: 300, Cut: 2}) {
		t.Errorf("counted %+v", c[ab])
	}
}

// Shares of 20,000 packets are within four standard deviations of what the shape says.
func TestShapesAreDrawnAsTheySay(t *testing.T) {
	const n = 20_000
	burst := link.Burst{P: 0.02, R: 0.2, Bad: 1}
	for _, tt := range []struct {
		name  string
		shape link.Shape
		count func(c link.Counters, arrived int) uint64
		p     float64
		slack float64 // correlated losses spread wider
	}{
		{"loss", link.Shape{Loss: 0.1}, func(c link.Counters, got int) uint64 { return n - uint64(got) }, 0.1, 1},
		{"burst", link.Shape{Burst: burst}, func(c link.Counters, got int) uint64 { return n - uint64(got) }, burst.Loss(), 4},
		{
			"correlated loss", link.Shape{Loss: 0.3, Correlation: link.Correlation{Loss: 0.5}},
			func(c link.Counters, _ int) uint64 { return c.Lost }, 0.13, 2, // as in the kernel
		},
		{"duplicate", link.Shape{Duplicate: 0.2}, func(_ link.Counters, got int) uint64 { return uint64(got) - n }, 0.2, 1},
		{"corrupt", link.Shape{Corrupt: 0.05}, func(c link.Counters, got int) uint64 { return n - uint64(got) }, 0.05, 1},
		{"reorder", link.Shape{Delay: ms, Reorder: 0.3}, func(c link.Counters, _ int) uint64 { return c.Reordered }, 0.3, 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newWire(t, 1, tt.shape)
			for i := range n {
				w.send(i)
			}
			w.run()
			c, _ := w.Counters(context.Background())
			share := float64(tt.count(c[ab], len(w.got))) / n
			if bound := 4 * tt.slack * math.Sqrt(tt.p*(1-tt.p)/n); math.Abs(share-tt.p) > bound {
				t.Errorf("a share of %.4f, want %.4f within %.4f", share, tt.p, bound)
			}
		})
	}
}

func TestFullCorrelationKeepsTheDelay(t *testing.T) {
	w := newWire(t, 1, link.Shape{Delay: 10 * ms, Jitter: 4 * ms, Correlation: link.Correlation{Jitter: 1}})
	for i := range 100 {
		w.send(i)
	}
	w.run()
	least, most := slices.Min(w.at), slices.Max(w.at)
	assert.Equal(t, most, least, "expected one random delay")
	assert.NotEqual(t, 10*ms, least, "expected one random delay")
}

func TestJitterSpreadsDelays(t *testing.T) {
	w := newWire(t, 1, link.Shape{Delay: 10 * ms, Jitter: 4 * ms})
	for i := range 5000 {
		w.send(i)
	}
	w.run()
	least := slices.Min(w.at)
	most := slices.Max(w.at)
	assert.GreaterOrEqual(t, least, 6*ms, "want 6 to 14 ms")
	assert.LessOrEqual(t, least, 6*ms+ms/10, "want 6 to 14 ms")
	assert.LessOrEqual(t, most, 14*ms, "want 6 to 14 ms")
	assert.GreaterOrEqual(t, most, 14*ms-ms/10, "want 6 to 14 ms")
	if slices.Equal(w.got[:3], []string{"0", "1", "2"}) {
		t.Error("no packet overtook another")
	}
}

func TestRateQueuesAndOverflows(t *testing.T) {
	w := newWire(t, 1, link.Shape{Rate: 800_000}) // 100 bytes a millisecond
	for i := range 3 {
		w.send(i)
	}
	w.run()
	if want := []time.Duration{ms, 2 * ms, 3 * ms}; !slices.Equal(w.at, want) {
		t.Errorf("left at %v, want %v", w.at, want)
	}
	w = newWire(t, 1, link.Shape{Rate: 800_000})
	const limit = 96_000 / 100
	for i := range limit + 5 {
		w.send(i)
	}
	w.run()
	c, _ := w.Counters(context.Background())
	assert.Len(t, w.got, limit)
	assert.Equal(t, uint64(5), c[ab].Overflow)
}

// An even flow below the rate loses nothing. One above it gets the rate, and waits as long as the manual says.
func TestEvenFlows(t *testing.T) {
	for rate, queueing := range map[uint64]time.Duration{1e6: 768 * ms, 10e6: 100 * ms, 100e6: 100 * ms} {
		for _, size := range []int{64, 500, 1500} {
			for _, delay := range []time.Duration{0, 20 * ms, 200 * ms} {
				s := link.Shape{Delay: delay, Rate: rate}
				if _, _, drops := evenFlow(t, s, size, 0.8, 3*queueing); drops != 0 {
					t.Errorf("%v, %d bytes, at 80 %%: got %d drops, want 0", s, size, drops)
				}
				got, last, drops := evenFlow(t, s, size, 1.5, 3*queueing)
				waited := last - delay
				assert.InDelta(t, 1.0, got/float64(rate), 0.02, "%v, %d bytes, at 150 %%", s, size)
				assert.LessOrEqual(t, (waited - queueing).Abs(), queueing/50, "%v, %d bytes, at 150 %%", s, size)
				assert.NotZero(t, drops, "%v, %d bytes, at 150 %%", s, size)
			}
		}
	}
}

// evenFlow sends a share of the shape's rate. It returns the bits a second that arrived, and how long the last packet
// took.
func evenFlow(t *testing.T, s link.Shape, size int, share float64, length time.Duration) (
	rate float64, last time.Duration, drops uint64,
) {
	w := newWire(t, 1, s)
	bits := 0
	end := time.Duration(0)
	w.Receive(1, func(p Packet) {
		end = w.loop.Now()
		bits = bits + 8*p.Size
		last = end - p.Payload.(time.Duration)
	})
	gap := time.Duration(float64(size) * 8e9 / float64(s.Rate) / share)
	var send func()
	send = func() {
		w.Send(Packet{From: 0, To: 1, Size: size, Payload: w.loop.Now()})
		if w.loop.Now() < length {
			w.loop.At(w.loop.Now()+gap, loop.Label{}, send)
		}
	}
	send()
	w.run()
	c, _ := w.Counters(context.Background())
	return float64(bits) / (end - s.Delay).Seconds(), last, c[ab].Overflow
}

func TestMessageMayBeLargerThanTheQueue(t *testing.T) {
	w := newWire(t, 1, link.Shape{Rate: 8e6})
	w.Send(Packet{From: 0, To: 1, Size: 1e6})
	w.run()
	if want := []time.Duration{time.Second}; !slices.Equal(w.at, want) {
		t.Errorf("arrived at %v, want %v", w.at, want)
	}
}

// A stream loses nothing to loss, keeps its order, and pays in time.
func TestStreams(t *testing.T) {
	w := newWire(t, 1, link.Shape{Delay: ms, Jitter: ms, Loss: 0.3, Duplicate: 0.5})
	var want []string
	for i := range 300 {
		w.loop.At(time.Duration(i)*ms, loop.Label{}, func() {
			w.Send(Packet{From: 0, To: 1, Size: 100, Payload: i, Stream: true})
		})
		want = append(want, fmt.Sprint(i))
	}
	w.run()
	assert.True(t, slices.Equal(w.got, want), "%d of 300 arrived, or not in order", len(w.got))
	assert.True(t, slices.IsSorted(w.at), "%d of 300 arrived, or not in order", len(w.got))
	if last := w.at[299]; last > 5*time.Second {
		t.Errorf("the last arrives at %v: what follows a lost packet tells of the gap", last)
	}

	// What follows a lost packet waits for it: until the next has shown that it is missing, or else for the
	// timeout.
	w = newWire(t, 1, link.Shape{Cut: true})
	send := func(at time.Duration, x string) {
		w.loop.At(at, loop.Label{}, func() { w.Send(Packet{From: 0, To: 1, Payload: x, Stream: true}) })
	}
	send(0, "lost")
	w.loop.At(5*ms, loop.Label{}, func() { w.must(w.Apply(context.Background(), link.Matrix{ab: {Delay: 3 * ms}})) })
	send(50*ms, "next")
	send(51*ms, "last")
	w.run()
	// it is sent again when next was acknowledged, and takes 3 ms
	assert.Equal(t, []string{"lost", "next", "last"}, w.got)
	assert.Equal(t, 56*ms, w.at[0])
}

// After a cut a stream is silent until the next attempt is due, also for what is sent meanwhile. Another
// connection has a time-out of its own, and a new one is not affected.
func TestStreamsAfterACut(t *testing.T) {
	w := newWire(t, 1, link.Shape{Delay: 10 * ms})
	w.booted = 0 // the kernel's timers fire at multiples of 4 ms, and of 32 ms if they are for 252 ms and more
	send := func(at time.Duration, channel int, payload string) {
		w.loop.At(at, loop.Label{}, func() {
			w.Send(Packet{From: 0, To: 1, Entries: channel == 1, Payload: payload, Stream: true})
		})
	}
	send(95*ms, 0, "under way") // lost at 105 ms
	send(110*ms, 0, "behind")
	send(500*ms, 1, "other")
	send(1200*ms, 0, "after the heal")
	w.loop.At(100*ms, loop.Label{}, func() { w.must(w.Apply(context.Background(), link.Matrix{ab: {Delay: 10 * ms, Cut: true}})) })
	w.loop.At(1100*ms, loop.Label{}, func() { w.must(w.Apply(context.Background(), link.Matrix{ab: {Delay: 10 * ms}})) })
	w.run()
	// A timeout is 200 ms and the round trip of 10 ms, which makes 212. The two segments are probed for at 136 ms,
	// and time out at 352, 800 and 1,664 ms. The single one of 500 ms is sent again at 716, 932 and 1,376 ms. After a
	// timeout the window has one segment, so the rest follows a round trip later.
	want := []string{"other", "under way", "behind", "after the heal"}
	assert.True(t, slices.Equal(w.got, want), "got %v at %v", w.got, w.at)
	assert.Equal(t, 1386*ms, w.at[0])
	assert.Equal(t, 1674*ms, w.at[1])
	assert.Equal(t, 1684*ms, w.at[3])

	w = newWire(t, 1, link.Shape{Cut: true})
	send(0, 0, "lost with its connection")
	w.loop.At(time.Second, loop.Label{}, func() { w.must(w.Apply(context.Background(), link.Matrix{ab: {}})) })
	w.loop.At(1100*ms, loop.Label{}, func() { w.Reset(1, 0) })
	send(1101*ms, 0, "new")
	w.run()
	assert.Equal(t, []string{"new"}, w.got, "on a new connection")
	assert.Equal(t, 1101*ms, w.at[0], "on a new connection")
}

// A sender who waits no longer than its Patience is told.
func TestBrokenStreams(t *testing.T) {
	w := newWire(t, 1, link.Shape{Cut: true})
	w.booted = 0
	var told time.Duration
	w.Receive(0, func(p Packet) {
		if _, ok := p.Payload.(Broken); ok && p.From == 1 {
			told = w.loop.Now()
		}
	})
	w.Send(Packet{From: 0, To: 1, Payload: "x", Stream: true, Patience: 3 * time.Second})
	w.run()
	// three seconds after the first timeout, which follows a probe
	assert.Empty(t, w.got)
	assert.Equal(t, 3412*ms, told)
}

func TestFaultHooks(t *testing.T) {
	w := newWire(t, 1, link.Shape{Delay: ms})
	w.must(w.IgnoreNext(ab, 2))
	for i := range 3 {
		w.send(i)
	}
	release, err := w.Hold(ab)
	w.must(err)
	for i := range 4 {
		w.send(10 + i)
	}
	kept := w.Kept(ab)
	if assert.Len(t, kept, 4) {
		assert.True(t, kept[0].Payload == 10, "kept %v", kept)
	}
	assert.True(t, w.DeliverNow(ab, 2), "delivers what it does not hold, or not what it does")
	assert.False(t, w.DeliverNow(ab, 3), "delivers what it does not hold, or not what it does")
	w.Reorder(ab)
	w.run()
	if !slices.Equal(w.got, []string{"12", "2"}) {
		t.Errorf("got %v before the release", w.got)
	}
	release()
	release()
	w.Inject(Packet{From: 0, To: 1, Payload: "false"})
	w.run()
	if want := []string{"12", "2", "13", "11", "10", "false"}; !slices.Equal(w.got, want) {
		t.Errorf("got %v, want %v", w.got, want)
	}
	if _, err := w.Hold(link.Path{From: "a", To: "z"}); err == nil {
		t.Error("held a path that is not there")
	}
}

// A Net of package link lays overlays over the simulated network as over real links.
func TestIsAFabric(t *testing.T) {
	w := newWire(t, 1, link.Shape{})
	net, err := link.NewNet(context.Background(), w.Network, link.Matrix{ab: {Delay: 10 * ms}})
	w.must(err)
	heal, err := net.Degrade(context.Background(), link.Matrix{ab: {Delay: 5 * ms}})
	w.must(err)
	w.send("slow")
	w.run()
	w.must(heal(context.Background()))
	w.send("back")
	w.run()
	if want := []time.Duration{15 * ms, 25 * ms}; !slices.Equal(w.at, want) {
		t.Errorf("arrived at %v, want %v", w.at, want)
	}
	if err := w.Apply(context.Background(), link.Matrix{{From: "a", To: "z"}: {}}); err == nil {
		t.Error("shaped a path that is not there")
	}
}
