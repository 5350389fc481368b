package network

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/link"
)

func TestAQueueDrainsAtTheNewRate(t *testing.T) {
	const packets, delay = 100, 20 * ms // 80,000 bits, which take 10 s at first
	for rate, want := range map[uint64]time.Duration{
		4000: 19 * time.Second, 16_000: 5500 * ms, 72_000_000: 1001 * ms, 0: time.Second,
	} {
		w := newWire(t, 1, link.Shape{Rate: 8000, Delay: delay})
		for i := range packets {
			w.send(i)
		}
		w.do(time.Second, func() { w.must(w.Apply(context.Background(), link.Matrix{ab: {Rate: rate, Delay: delay}})) })
		w.run()
		checkOrder(t, w.got, packets)
		if got := w.at[packets-1] - delay; (got - want).Abs() > time.Microsecond {
			t.Errorf("at %d bit/s: the last packet left at %v, want %v", rate, got, want)
		}
	}
}

// The rates come from a trace, or from faults that overlap on a limited link.
func TestAPathDeliversWhatItsRatesAllow(t *testing.T) {
	const step, rows, size = 500 * ms, 40, 1000
	for name, tc := range map[string]struct {
		faults   [2][]uint64 // in even and in odd rows
		mean     float64
		hostRate uint64
	}{
		"unequal rows":       {faults: [2][]uint64{{250_000}, {150_000}}, mean: 200_000},
		"a tenfold rate":     {faults: [2][]uint64{{50_000}, {500_000}}, mean: 275_000},
		"overlapping faults": {faults: [2][]uint64{{250_000}, {250_000, 100_000}}, mean: 175_000},
		"behind a card":      {faults: [2][]uint64{{250_000}, {150_000}}, mean: 200_000, hostRate: 10e6},
	} {
		for _, isStream := range []bool{false, true} {
			w := newWire(t, 1, link.Shape{})
			w.LimitHosts(tc.hostRate)
			net, err := link.NewNet(t.Context(), w.Network, link.Matrix{ab: {Delay: 20 * ms, Rate: 1e6}})
			w.must(err)
			var heals []func(context.Context) error
			for row := range rows {
				w.do(time.Duration(row)*step, func() {
					ended := heals
					heals = nil
					for _, rate := range tc.faults[row%2] {
						heal, err := net.Degrade(t.Context(), link.Matrix{ab: {Rate: rate}})
						w.must(err)
						heals = append(heals, heal)
					}
					for _, heal := range ended {
						w.must(heal(t.Context()))
					}
					for range 60 {
						w.Send(Packet{From: 0, To: 1, Size: size, Stream: isStream})
					}
				})
			}
			var got float64
			w.do(rows*step, func() { got = float64(w.Delivered()[ab].Bytes) * 8 / (rows * step).Seconds() })
			w.run()
			assert.LessOrEqual(t, got, tc.mean, "%s, stream %t: want just below %.0f", name, isStream, tc.mean)
			assert.GreaterOrEqual(t, got, 0.95*tc.mean, "%s, stream %t: want just below %.0f", name, isStream, tc.mean)
		}
	}
}

func TestALowerRateDoesNotStretchJitter(t *testing.T) {
	w := newWire(t, 1, link.Shape{Rate: 1e9, Delay: 20 * ms, Jitter: 10 * ms})
	for i := range 10 {
		w.send(i)
	}
	w.do(0, func() { w.must(w.Apply(t.Context(), link.Matrix{ab: {Rate: 1e6, Delay: 20 * ms}})) })
	w.run()
	checkOrder(t, w.got, 10)
	if last := w.at[9]; last > 40*ms {
		t.Errorf("the last packet arrived at %v, want within the delay, the jitter and 8 ms for the queue", last)
	}
}

func checkOrder(t *testing.T, got []string, messages int) {
	t.Helper()
	if len(got) != messages {
		t.Fatalf("got %d messages, want %d", len(got), messages)
	}
	for i, payload := range got {
		if payload != fmt.Sprint(i) {
			t.Fatalf("got the messages %v, want them in order", got)
		}
	}
}

// Whatever the rates were, a stream delivers each message once and in order, soon after the last of them has ended.
func TestStreamsSurviveChangingRates(t *testing.T) {
	const messages, rows, step = 60, 6, 500 * ms
	rates := []uint64{0, 32_000, 200_000, 201_000, 5e6, 1e9}
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 0))
		w := newWire(t, seed, link.Shape{Delay: 20 * ms})
		for row := range rows + 1 {
			m := link.Matrix{ab: {Delay: 20 * ms, Rate: 1e9}, ab.Back(): {Delay: 20 * ms, Rate: 1e9}}
			if row < rows {
				for _, p := range m.Paths() {
					m[p] = link.Shape{Delay: 20 * ms, Rate: rates[rng.IntN(len(rates))]}
				}
			}
			w.do(time.Duration(row)*step, func() { w.must(w.Apply(context.Background(), m)) })
		}
		for i := range messages {
			w.do(time.Duration(i)*50*ms, func() { w.Send(Packet{From: 0, To: 1, Size: 2000, Stream: true, Payload: i}) })
		}
		w.run()
		checkOrder(t, w.got, messages)
		if last := w.at[messages-1]; last > rows*step+time.Second {
			t.Errorf("seed %d: the last message arrived at %v, want within 1s of %v", seed, last, rows*step)
		}
	}
}
