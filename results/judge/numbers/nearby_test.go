package numbers

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/results/judge/outage"
)

func TestIndexFindsTheSameCause(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	upTo := func(tenths int) time.Duration { return time.Duration(rng.IntN(tenths)) * 100 * time.Millisecond }
	sometimes := func() bool { return rng.IntN(4) == 0 }
	for range 200 {
		faults := make([]outage.Fault, rng.IntN(30))
		at := time.Duration(0)
		for i := range faults {
			at += upTo(40)
			faults[i] = outage.Fault{
				Acted: at, Healed: at + upTo(1+rng.IntN(80)),
				Leader: sometimes(), Majority: sometimes(), Impaired: sometimes(), Redundant: sometimes(), Mild: sometimes(),
			}
			if sometimes() {
				faults[i].Felled = at + upTo(30)
			}
		}
		index := newFaultIndex(faults)
		for range 50 {
			s := outage.Stretch{From: upTo(700), Unseen: upTo(20)}
			floor := upTo(20)
			want := outage.CauseOf(outage.Began(s.From, s.Unseen, faults), faults, floor)
			if got := index.causeOf(s, floor); got != want {
				t.Fatalf("%+v, floor %v: got %+v, want %+v among %+v", s, floor, got, want, faults)
			}
		}
	}
}

func TestIndexReturnsFewFaults(t *testing.T) {
	faults := []outage.Fault{{Healed: outage.Never}}
	for i := range time.Duration(10_000) {
		faults = append(faults, outage.Fault{Acted: 2 * i * time.Second, Healed: (2*i + 1) * time.Second})
	}
	if got := newFaultIndex(faults).near(5000*time.Second, 5001*time.Second); len(got) != 3 {
		t.Errorf("got %v, want the endless fault, the one in the span and the one before it", got)
	}
}
