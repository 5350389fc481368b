package outage

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// leastRequestService returns the service of 30 s of load. Each operation goes to one of three members that has the
// fewest open. Those that meet the condition time out.
func leastRequestService(seed uint64, rate int, timeout time.Duration, hangs func(*history.Op) bool) Part {
	rng := rand.New(rand.NewPCG(seed, 0))
	load := NewLoad(Config{})
	var open [3][]time.Duration // when the operations end
	for i := range 30 * rate {
		due := time.Duration(i) * time.Second / time.Duration(rate)
		for m := range open {
			open[m] = slices.DeleteFunc(open[m], func(end time.Duration) bool { return end <= due })
		}
		m := slices.MinFunc(rng.Perm(3), func(a, b int) int { return len(open[a]) - len(open[b]) })
		o := history.Op{
			Stage: history.Load, Client: "c1", Via: fmt.Sprint("n", 1+m), Kind: history.Kind(rng.IntN(2)),
			Due: due, Call: due, Return: due + time.Duration(10+50*m)*time.Millisecond, Outcome: history.OK,
		}
		if hangs(&o) {
			o.Outcome = history.Unknown
			o.Return = due + timeout
		}
		open[m] = append(open[m], o.Return)
		load.Add(&o)
	}
	return load.Parts(Window{Fault: 10 * time.Second, End: 30 * time.Second}).All
}

func TestAnUnevenSpreadNeitherMakesNorHidesAnOutage(t *testing.T) {
	oneMember := func(o *history.Op) bool { return between(o, 10, 20) && o.Via == "n1" }
	withElection := func(o *history.Op) bool { return oneMember(o) || between(o, 14, 16) }
	for _, rate := range []int{10, 30, 200} {
		for _, timeout := range []time.Duration{time.Second / 2, 5 * time.Second} {
			for seed := range uint64(10) {
				p := leastRequestService(seed, rate, timeout, oneMember)
				if got := max(p.Down(), p.Reads.Down(), p.Writes.Down()); got > 0 {
					t.Errorf("%d ops/s, timeout %v, seed %d: down for %v, want no outage", rate, timeout, seed, got)
				}
				got := leastRequestService(seed, rate, timeout, withElection).Down().Seconds()
				assert.GreaterOrEqual(t, got, 1.8, "%d ops/s, timeout %v, seed %d", rate, timeout, seed)
				assert.LessOrEqual(t, got, 2.5, "%d ops/s, timeout %v, seed %d", rate, timeout, seed)
			}
		}
	}
}
