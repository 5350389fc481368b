package simulate

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A recount follows the same definitions as the summary, so it shares their mistakes. The laws in this file hold runs
// against each other, and against what the faults must do.

// forSeeds tests a law with a few seeds, and with a hundred more in an exhaustive test.
func forSeeds(t *testing.T, few int, law func(t *testing.T, seed int, rng *rand.Rand)) {
	for seed := range few + testenv.Scaled(0, 100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			law(t, seed, rand.New(rand.NewPCG(uint64(seed), 2)))
		})
	}
}

// simulateLine simulates four arguments, followed by flags as "name=value".
func simulateLine(t *testing.T, seed int, format string, args ...any) (*history.History, results.Summary) {
	t.Helper()
	fields := strings.Fields(fmt.Sprintf(format, args...))
	l := ordinaryLine{args: strings.Join(fields[:4], " "), flags: fields[4:]}
	h, _, s := simulated(t, l.args, seed, l.flags...)
	t.Logf("%v --seed %d", l, seed)
	return h, s
}

func measureValue(t *testing.T, s results.Summary, name string) float64 {
	t.Helper()
	m, err := measure.Find(name)
	require.NoError(t, err)
	v := m.Read(measure.From(s)).Value
	return v
}

// With the leader n1, nothing tells n2 from n3.
func TestNumbersOfFollowersAreSimilar(t *testing.T) {
	workloads := []string{"watch", "uniform", "mixed", "append", "set", "sessions", "kubernetes", "lease", "lock"}
	forSeeds(t, len(workloads), func(t *testing.T, seed int, rng *rand.Rand) {
		workload := workloads[seed%len(workloads)]
		line := fmt.Sprintf("etcd wan %s %s balance=pinned leader=n1 duration=16s fault-at=4s fault-for=6s",
			workload, pick(rng, "isolate", "pause", "kill-n"))
		if workload != "lease" && workload != "lock" {
			line += " rate=30"
		}
		_, n2 := simulateLine(t, seed, "%s fault-target=n2", line)
		_, n3 := simulateLine(t, seed, "%s fault-target=n3", line)
		// The slack covers a retransmission's backoff, and the few operations that a fault catches in flight.
		for name, slack := range map[string]float64{
			"client outage": 1000, "member outage": 1000, "watch max": 1000, "errors": 5,
		} {
			a := measureValue(t, n2, name)
			b := measureValue(t, n3, name)
			assert.Equal(t, math.IsNaN(b), math.IsNaN(a), "%s: want similar values", name)
			if !math.IsNaN(a) {
				assert.LessOrEqual(t, max(a, b), 2*min(a, b)+slack, "%s: want similar values", name)
			}
		}
	})
}

// Once a node has rejoined, it serves, however long it was away.
func TestNumbersOfRejoinedNodesHold(t *testing.T) {
	faults := []string{"isolate", "isolate fault-target=follower", "pause", "leader", "partial-partition"}
	forSeeds(t, 2, func(t *testing.T, seed int, rng *rand.Rand) {
		const faultAt, margin = 2, 3 // seconds
		topology := pick(rng, "simple", "wan")
		for _, length := range []int{3, 20 + rng.IntN(70), 90} {
			h, s := simulateLine(t, seed, "etcd %s uniform %s rate=30 fault-at=%ds fault-for=%ds duration=%ds",
				topology, faults[seed%len(faults)], faultAt, length, faultAt+length+20)
			start, _ := h.PhaseStart("load")
			from := *s.FaultTo + measureValue(t, s, "rejoin")/1e3 + margin
			var sent, failed int
			for _, o := range h.In(history.Load) {
				if (o.Due - start).Seconds() >= from {
					sent++
					if o.Outcome != history.OK {
						failed++
					}
				}
			}
			assert.NotZero(t, sent, "after %d s: %.1f", length, from)
			assert.LessOrEqual(t, failed, 0, "after %d s: %.1f", length, from)
		}
	})
}

// A follower that is cut off takes only its own clients down.
func TestNumbersOfAMinorityShowNoGeneralOutage(t *testing.T) {
	forSeeds(t, 8, func(t *testing.T, seed int, rng *rand.Rand) {
		balance := []string{"pinned", "pinned", "pinned", "balanced"}[seed%4]
		_, s := simulateLine(t, seed, "etcd wan uniform %s balance=%s rate=%d arrival-process=%s number-nodes=%d "+
			"duration=100s fault-at=4s fault-for=90s", pick(rng, "partial-partition", "isolate fault-target=follower"),
			balance, pick(rng, 20, 30, 40), pick(rng, "uniform", "poisson"), pick(rng, 3, 3, 3, 5))
		for kind, g := range map[string]*results.Gap{
			"clients": new(s.Unavailability.Total()), "reads": s.Outages.Reads, "writes": s.Outages.Writes,
		} {
			if g.Outage() {
				t.Errorf("got outages of all %s at %v s, want none", kind, g.Outages)
			}
		}
		d := s.Findings.LongestOutage()
		if balance == "pinned" {
			if assert.NotNil(t, d, "want that of the follower's client") {
				assert.Equal(t, results.OfClient, d.Scope, "want that of the follower's client")
				assert.GreaterOrEqual(t, d.Length, 85_000.0, "want that of the follower's client")
			}
		}
	})
}

func TestOutagesOfPinnedClientsAreRecounted(t *testing.T) {
	h, info, s := simulated(t, "etcd wan uniform partial-partition", 5, "balance=pinned", "rate=30")
	g := s.Outages.Reads
	assert.GreaterOrEqual(t, g.Length, *g.Usual,
		"want a gap of all reads that has the length of an outage, and is none")
	assert.False(t, g.Outage(), "got %+v, want a gap of all reads that has the length of an outage, and is none", g)
	for _, wrong := range resultstest.Recount(h, info, s) {
		t.Error(wrong)
	}
}

// The downtime covers its parts, and a lower rate hides no time without a majority.
func TestNumbersOfDowntimeAreOrdered(t *testing.T) {
	faults := []string{"kill-n kill-n=2", "leader", "restart-all", "pause", "isolate", "pause fault-target=all"}
	forSeeds(t, len(faults), func(t *testing.T, seed int, rng *rand.Rand) {
		line := fmt.Sprintf("etcd %s uniform %s link-latency=1ms max-key=9 failure-timeout=%s duration=15s %s",
			pick(rng, "simple", "wan"), faults[seed%len(faults)], pick(rng, "200ms", "250ms", "1s"),
			pick(rng, "fault-at=9s fault-for=6s", "fault-at=3s fault-for=4s",
				"fault-at=3s fault-for=1s fault-every=4s"))
		for _, rate := range []float64{100, 10, 1, 0.2} {
			_, s := simulateLine(t, seed, "%s rate=%v", line, rate)
			downtime := measureValue(t, s, measure.Downtime)
			failover, _ := measure.FailoverGap(s)
			for _, d := range []*results.Downtime{s.Findings.LongestOutage(), failover} {
				if d != nil && !(downtime >= d.Length-0.01) {
					t.Errorf("rate %v: got a downtime of %v ms, want at least %v", rate, downtime, d.Length)
				}
			}
			least := results.Overlap([2]float64{0, s.LoadEnd}, s.Outages.NoMajority...)
			if slices.ContainsFunc(s.Injections, func(k results.Injection) bool { return k.TookLeader }) {
				least = max(least, s.Setup.ElectionTimeout/2)
			}
			held := measure.ApplyText(fmt.Sprintf("downtime < %.0fms", least-1), s, time.Second)
			assert.NotZero(t, least, "rate %v: %q; want a valid run that does not meet it", rate, held.Detail)
			assert.Equal(t, results.StatusValid, s.Verdict,
				"rate %v: %q; want a valid run that does not meet it", rate, held.Detail)
			assert.NotEqual(t, check.Valid, held.Verdict,
				"rate %v: %q; want a valid run that does not meet it", rate, held.Detail)
		}
	})
}

func TestThresholdsOnDowntime(t *testing.T) {
	const quick = " failure-timeout=250ms link-latency=1ms max-key=9"
	const repeated = " fault-at=2s fault-for=2s fault-every=4s"
	for _, tc := range []struct {
		line, limit string
		want        check.Verdict
	}{
		{"simple uniform none", "= 0", check.Valid},
		{"simple uniform kill-n fault-target=follower", "= 0", check.Valid},
		{"wan kubernetes kill-n fault-target=follower", "= 0", check.Valid},
		{"wan lock none link-latency=60ms", "= 0", check.Valid},
		{"simple uniform leader number-clients=30", "< 2.5s", check.Valid},
		{"simple uniform leader" + quick + repeated, "< 700ms", check.Invalid},
		{"simple uniform leader" + quick + repeated, "< 2s", check.Valid},
		{"simple uniform kill-n kill-n=2 rate=1 fault-at=9s fault-for=6s", "< 1m", check.Unknown},
		{"simple uniform kill-n kill-n=2 rate=1 fault-at=3s fault-for=4s", "< 3s", check.Invalid},
		{"simple uniform kill-n kill-n=2 rate=1 fault-at=3s fault-for=4s", "< 10s", check.Valid},
		{"wan uniform pause fault-target=follower balance=pinned rate=6" + repeated, "< 4s", check.Unknown},
	} {
		_, s := simulateLine(t, 1, "etcd %s duration=15s", tc.line)
		if held := measure.ApplyText("downtime "+tc.limit, s, time.Second); held.Verdict != tc.want {
			t.Errorf("%s: got %v, want %v: %s", tc.line, held.Verdict, tc.want, held.Detail)
		}
	}
}
