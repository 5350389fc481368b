package proc

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestSignalsThatArriveTogetherAreOneInterrupt(t *testing.T) {
	const ms = time.Millisecond
	for _, tc := range []struct {
		name     string
		gaps     []time.Duration // before each signal
		handling time.Duration   // of the first interrupt
		want     int
	}{
		{name: "none"},
		{name: "one", gaps: []time.Duration{time.Second}, want: 1},
		{name: "GNU timeout", gaps: []time.Duration{time.Second, 0}, want: 1},
		{name: "forwarded twice", gaps: []time.Duration{0, 20 * ms, 100 * ms}, want: 1},
		{name: "a blocked output", gaps: []time.Duration{0, 0}, handling: time.Second, want: 1},
		{name: "by hand", gaps: []time.Duration{0, 300 * ms}, want: 2},
		{name: "timeout, then by hand", gaps: []time.Duration{0, 0, time.Second}, want: 2},
		{name: "a key held down", gaps: []time.Duration{0, 100 * ms, 100 * ms, 100 * ms}, want: 2},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				signals := make(chan os.Signal, len(tc.gaps))
				done := make(chan struct{})
				go func() {
					for _, gap := range tc.gaps {
						time.Sleep(gap)
						signals <- os.Interrupt
					}
					time.Sleep(time.Minute)
					close(done)
				}()
				got := 0
				onFirst := func() {
					got++
					time.Sleep(tc.handling)
				}
				if AwaitSecondInterrupt(signals, done, onFirst) {
					got++
				}
				if got != tc.want {
					t.Errorf("got %d interrupts, want %d", got, tc.want)
				}
				<-done
			})
		})
	}
}
