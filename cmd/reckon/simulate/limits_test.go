package simulate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

func hasRow(s results.Summary, label string) bool {
	return slices.ContainsFunc(scorecard.Of(s).Rows, func(r scorecard.Row) bool { return r.Label == label })
}

// TestNumbersOfRepeatedFaults checks that repeating a fault, or adding a harmless one later, hides no row of a limit.
// It draws at least one fault of each kind.
func TestNumbersOfRepeatedFaults(t *testing.T) {
	for seed := range testenv.Scaled(3, 50) {
		rng := rand.New(rand.NewPCG(uint64(seed), 1))
		node := pick(rng, "n1", "n2", "n3")
		limit := []struct{ fault, row string }{
			{fmt.Sprintf("slow-disk target=%s disk-delay=%dms", node, pick(rng, 50, 200)), "slowest disk"},
			{fmt.Sprintf("shape from=c1 to=%s rate=%dkbit", node, pick(rng, 100, 150)), "busiest link"},
			{fmt.Sprintf("shape from=c1 to=%s rate=%dkbit", node, pick(rng, 20, 40)), "TCP backlog"},
		}[seed%3]
		at := 1000 + rng.IntN(1000)
		length := 3000 + rng.IntN(1000)
		entry := func(delay int) string { return fmt.Sprintf("%s at=%dms for=%dms", limit.fault, at+delay, length) }
		for _, faults := range []string{
			entry(0),
			fmt.Sprint(entry(0), " every=", 10+rng.IntN(3), "s"),
			entry(0) + "; " + entry(12_000),
			entry(0) + "; shape between=c1,n1 latency=1ms at=8s for=10s",
		} {
			h, info, s := simulated(t, "etcd simple uniform timeline", seed, "faults="+faults, "duration=19s",
				"rate=40", "write-ratio=1", "payload-size=2000", "max-key=4")
			checkTraffic(t, h, info)
			if !hasRow(s, limit.row) {
				t.Errorf("seed %d, %s: got no row %q, but %+v", seed, faults, limit.row, scorecard.Of(s).Rows)
			}
		}
	}
}

func TestRowsOfLinks(t *testing.T) {
	for _, tc := range []struct {
		fault string
		flags []string
		row   string
		want  bool
	}{
		{"none", []string{"host-rate=300kbit", "max-key=9", "duration=7s"}, "busiest link", true},
		{"none", []string{"link-rate=200kbit", "payload-size=50000", "max-key=1", "rate=2"}, "busiest link", true},
		{"leader", []string{"link-loss=1", "payload-size=1000", "duration=30s"}, "TCP backlog", true},
		{"leader", []string{"payload-size=1000"}, "TCP backlog", false},
		{"isolate", nil, "TCP backlog", false},
		{"pause", []string{"payload-size=1000"}, "TCP backlog", false},
	} {
		h, info, s := simulated(t, "etcd simple uniform "+tc.fault, 1, append([]string{"duration=12s"}, tc.flags...)...)
		checkTraffic(t, h, info)
		if hasRow(s, tc.row) != tc.want {
			t.Errorf("%s %v: want the row %q: %t; got %+v and %+v", tc.fault, tc.flags, tc.row, tc.want,
				s.Bottlenecks.Link, s.Bottlenecks.Backlog)
		}
	}
}

func TestDelayedFlushesAreWarnedOf(t *testing.T) {
	for faults, want := range map[string]bool{
		"slow-disk at=0s for=1s disk-delay=5ms":                 true,
		"slow-disk at=0s for=1s disk-distribution=1ms-20ms:100": false,
		"stalled-disk at=0s for=100ms":                          false,
	} {
		_, _, s := simulated(t, "etcd simple uniform timeline", 1, "duration=2s", "faults="+faults)
		if got := slices.Contains(s.Findings.SimulatorWarnings(), results.WarnSimulatedFlushes); got != want {
			t.Errorf("%s: got the warning: %t, want %t", faults, got, want)
		}
	}
}
