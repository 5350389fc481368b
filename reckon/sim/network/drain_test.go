package network

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

func TestAQueueDrainsAtTheNewRate(t *testing.T) {
	const packets, delay = 100, 20 * ms // 80,000 bits, which take 10 s at first
	for rate, want := range map[uint64]time.Duration{
		4000: 10 * time.Second, 16_000: 5500 * ms, 72_000_000: 1001 * ms, 0: time.Second,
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
