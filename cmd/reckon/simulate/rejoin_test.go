package simulate

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A client gives up a connection that was cut for five seconds, whatever message waits in it. After the heal it dials
// again, instead of waiting for TCP's backoff.
func TestNumbersOfRejoinDoNotDependOnWatches(t *testing.T) {
	forSeeds(t, 2, func(t *testing.T, seed int, _ *rand.Rand) {
		const line = "etcd wan %s isolate leader=n1 fault-target=%s balance=pinned duration=15s rate=45"
		const slack = 1000 // ms between two SYNs
		for _, target := range []string{"n2", "n3"} {
			_, with := simulateLine(t, seed, line, "watch", target)
			_, without := simulateLine(t, seed, line, "uniform", target)
			got := measureValue(t, with, "rejoin")
			want := measureValue(t, without, "rejoin")
			if !(got <= want+slack) {
				t.Errorf("%s: got a rejoin of %v ms with watches, want about the %v ms without", target, got, want)
			}
		}
	})
}

// A new connection does not inherit the backoff of the one that timed out.
func TestNumbersOfAClientsOutageEndWithItsCut(t *testing.T) {
	forSeeds(t, 2, func(t *testing.T, seed int, _ *rand.Rand) {
		const line = "etcd simple %s cut number-clients=3 fault-between=c1,nodes fault-at=8s fault-for=%ds " +
			"duration=36s rate=30"
		const slack = 1200 // ms between two SYNs, and a few round trips
		for _, workload := range []string{"uniform", "watch"} {
			for _, seconds := range []int{8, 20} {
				_, s := simulateLine(t, seed, line, workload, seconds)
				if got, most := measureValue(t, s, "part outage"), float64(1000*seconds+slack); !(got <= most) {
					t.Errorf("%s, cut for %d s: got an outage of %v ms, want at most %v", workload, seconds, got, most)
				}
			}
		}
	})
}

// A second stage of severe loss is no part of a node's return. A mild one leaves the whole return to be counted.
func TestNumbersOfRejoinUnderStagedLoss(t *testing.T) {
	forSeeds(t, 2, func(t *testing.T, seed int, rng *rand.Rand) {
		const firstHeal, secondHeal = 14, 34 // seconds
		second := []int{pick(rng, 50, 80, 95), 1}[seed%2]
		faults := fmt.Sprintf("faults=shape target=n2 loss=%d at=2s for=12s; shape target=n2 loss=%d at=14s for=20s",
			pick(rng, 70, 90), second)
		h, _, s := simulated(t, "etcd simple uniform timeline", seed, "leader=n1", "duration=50s", "rate=30", faults)
		start, _ := h.PhaseStart("load")
		firstAnswer := math.Inf(1)
		lastFailure := float64(secondHeal) // of n2, in seconds
		for _, o := range h.Ops {
			returned := (o.Return - start).Seconds()
			switch {
			case o.Via != "n2":
			case o.Outcome != history.OK || o.Return-o.Call > time.Second:
				lastFailure = max(lastFailure, returned)
			case returned > firstHeal:
				firstAnswer = min(firstAnswer, returned)
			}
		}
		got := measureValue(t, s, "rejoin") / 1e3
		const slack = 3 // seconds until the next probe is answered
		if most := lastFailure - secondHeal + slack; second > 1 && got > most {
			t.Errorf("%s: got a rejoin of %v s, want at most the %.1f s after the second stage", faults, got, most)
		}
		if least := firstAnswer - firstHeal - slack; second == 1 && got < least {
			t.Errorf("%s: got a rejoin of %v s, want at least %.1f s", faults, got, least)
		}
	})
}
