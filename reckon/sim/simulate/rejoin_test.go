package simulate

import (
	"math/rand/v2"
	"testing"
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
			got, want := measureValue(t, with, "rejoin"), measureValue(t, without, "rejoin")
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
