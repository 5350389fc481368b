package simulate

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Operations that are held up when the load ends have no latency. That must neither meet a threshold, nor make a store
// that is down look fast.
func TestHeldUpOperationsDoNotImproveLatency(t *testing.T) {
	const follower, toTheEnd = "fault-target=follower ", "fault-at=4s fault-for=6s "
	for _, c := range []struct {
		fault, flags, threshold string
		want                    check.Verdict
		unbounded               bool
	}{
		{"kill-n", follower + "balance=pinned number-clients=3", "p99 < 1s", check.Invalid, false},
		{"kill-n", follower + "balance=pinned number-clients=3", "p50 < 1s", check.Valid, false},
		{"pause", follower + toTheEnd, "p99 < 1s", check.Invalid, false},
		{"pause", follower + toTheEnd, "max reads < 1s", check.Invalid, false},
		{"pause", follower + toTheEnd, "p99{client=*} during < 1s", check.Invalid, false},
		{"pause", follower + toTheEnd, "p99 before < 1s", check.Valid, false},
		{"kill-n", follower, "p99 < 1s", check.Valid, false},
		{"kill-n", "fault-target=leader fault-at=4s", "p99 < 4s (value only)", check.Valid, false},
		{"slow-link", "fault-target=leader link-latency=200us fault-latency=1s fault-at=7s fault-for=2s",
			"p99 < 1s", check.Invalid, true},
		{"kill-n", "kill-n=2 fault-at=4s", "p99 < 1s", check.Invalid, true},
		{"kill-n", "kill-n=2 fault-at=4s", "p99 before < 1s", check.Valid, false},
	} {
		t.Run(c.fault+" "+c.flags+" "+c.threshold, func(t *testing.T) {
			t.Parallel()
			_, _, s := simulated(t, "etcd simple uniform "+c.fault, 1, strings.Fields(c.flags+" duration=10s")...)
			threshold, err := measure.ParseThreshold(c.threshold)
			require.NoError(t, err)
			if got, why := threshold.Apply(measure.From(s), time.Second); got != c.want {
				t.Errorf("got %v (%s), want %v", got, why, c.want)
			}
			if got := threshold.Measure.Read(measure.From(s)).Value; math.IsInf(got, 1) != c.unbounded {
				t.Errorf("got %v ms, want unbounded to be %v", got, c.unbounded)
			}
		})
	}
}
