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
