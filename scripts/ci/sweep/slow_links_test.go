package sweep

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
)

var (
	slowCells     = flag.Int("cells", testenv.Scaled(8, 2000), "how many simulated runs are drawn, on slow links and with disk faults")
	firstSlowSeed = flag.Int("first-seed", 1, "the seed of the first of them")
)

// drawSlowLinks draws a run of etcd whose links lose packets or have a rate, and may be too slow for its load.
func drawSlowLinks(seed int) string {
	rng := rand.New(rand.NewPCG(uint64(seed), 1))
	pick := func(values ...string) string { return values[rng.IntN(len(values))] }
	workload := pick("uniform", "uniform", "uniform,lease", "uniform,lease", "watch,lease", "mixed", "lease", "lock")
	fault := pick("none", "none", "leader", "kill-n", "pause", "isolate", "partial-partition", "intermittent-partial",
		"intermittent-full", "flaky-link")
	line := []string{
		workload, fault, pick("simple", "simple", "wan"), fmt.Sprint("--seed=", seed),
		"--duration=" + pick("20s", "30s", "45s"), "--link-loss=" + pick("0", "1", "2", "5", "10", "15"),
		"--link-latency=" + pick("1ms", "20ms", "20ms", "50ms", "100ms"), "--number-nodes=" + pick("3", "3", "5"),
		"--number-clients=" + pick("1", "2"),
		pick("", "", "--link-rate=1mbit", "--link-rate=2mbit", "--link-rate=10mbit", "--host-rate=4mbit"),
	}
	if workload != "lease" && workload != "lock" {
		line = append(line, "--max-key=20", "--rate="+pick("20", "50", "100"),
			"--payload-size="+pick("10", "1000", "4000", "10000"))
	}
	return strings.Join(line, " ")
}

func TestHealthyOnSlowLinksIsNeverInvalid(t *testing.T) {
	seeds := []int{
		107,    // no leader stays
		2525,   // the backlog moves to a new leader
		2328,   // the first node stays behind
		2527,   // a second node waits for the slow one
		501985, // at the same revision, one node lacks a grant
	}
	for i := range *slowCells {
		seeds = append(seeds, *firstSlowSeed+i)
	}
	for _, seed := range testenv.Few(2, seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			line := drawSlowLinks(seed)
			p, h := simulateLine(t, line)
			for _, c := range sim.Judge(t.Context(), p, h) {
				if c.Verdict == check.Invalid {
					t.Errorf("%s: got %v, want no violation", line, c)
				} else if c.Verdict == check.Unknown && c.Name == "recovers" {
					t.Logf("%s: %v", line, c)
				}
			}
		})
	}
}

// A node that stands still for ever is the store's bug, however lossy its links are.
func TestDeadlockOnLossyLinksIsInvalid(t *testing.T) {
	for _, loss := range testenv.Few(1, []int{1, 2, 10}) {
		for seed, flags := range []string{
			"", "--payload-size=4000", "--number-nodes=5 --link-rate=2mbit", "--leader=n2",
			"--leader=n1 --rate=100 --payload-size=10000 --link-latency=100ms", // its backlog outlasts the wait
		} {
			line := fmt.Sprintf("uniform none simple --duration=10s --rate=30 --max-key=20 --link-loss=%d --seed=%d %s",
				loss, seed+1, flags)
			p := simulatedPlan(t, row{line})
			got := summarise(t, p, simulateFrozen(t, p, 1, func(h *history.History) bool {
				_, isDraining := h.PhaseStart("drain")
				return isDraining
			}))
			assert.Equal(t, results.StatusInvalid, got.Verdict,
				"%s: %s; want an invalid run in which n2 did not serve", line, got.Answer)
			if assert.NotNil(t, got.Unsettled, "%s: %s; want an invalid run in which n2 did not serve", line, got.Answer) {
				assert.Contains(t, got.Unsettled.NotServing, "n2",
					"%s: %s; want an invalid run in which n2 did not serve", line, got.Answer)
			}
		}
	}
}

// simulateFrozen simulates the plan, and freezes the node for ever once the record satisfies isDue.
func simulateFrozen(t *testing.T, p *plan.Plan, node int, isDue func(*history.History) bool) *history.History {
	t.Helper()
	s, err := sim.New(p)
	require.NoError(t, err)
	defer s.Close()
	isFrozen := false
	afterEach(s.Loop.AfterEach, func() {
		if !isFrozen && isDue(&s.History) {
			isFrozen = true
			s.Nodes[node].Freeze()
		}
	})
	require.NoError(t, s.RunPlan())
	return s.History.Unpacked()
}

// afterEach has f called after each event of a simulation. The events' type is internal to the simulator.
func afterEach[Event any](register func(func(Event)), f func()) { register(func(Event) { f() }) }

// A node that is still catching up when the wait ends is no violation, and returns if the run waits longer.
func TestNodeThatCatchesUpIsUnknown(t *testing.T) {
	const line = "uniform kill-n simple --link-loss=5 --link-latency=100ms --seed=4 --duration=60s"
	p, h := simulateLine(t, line)
	s := summarise(t, p, h)
	expectFlood(t, p, h, s)
	assert.Contains(t, s.Reason, "raise --settle-timeout",
		"%s; want the advice to wait longer, and the run's numbers", s.Answer)
	assert.NotNil(t, s.Latency.All, "%s; want the advice to wait longer, and the run's numbers", s.Answer)
	if got := simulatedSummary(t, line+" --settle-timeout=1h"); got.Verdict != results.StatusValid {
		t.Errorf("with a longer wait: got %s, want a valid run", got.Answer)
	}
	unsettled := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Unsettled })
	crash := history.NewEnded("n3", "exit status 2").When(h.Events[unsettled].At)
	h.Events = slices.Insert(h.Events, unsettled, crash)
	if got := summarise(t, p, h); got.Verdict != results.StatusInvalid {
		t.Errorf("with a crash: got %s, want an invalid run", got.Answer)
	}
}
