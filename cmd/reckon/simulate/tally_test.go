package simulate

import (
	"bytes"
	"context"
	"io"
	"math"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Runs that did not recover count as longer than all others: they are never left out.
func TestQuantilesCountThoseThatDidNotRecover(t *testing.T) {
	exact := measure.Measure{}.ReadingOf
	all := []measure.Reading{exact(945)}
	for range 19 {
		all = append(all, measure.Reading{State: measure.AtLeast, Low: 700, High: math.Inf(1)})
	}
	got := quantiles(all, "ms")
	assert.True(t, strings.HasPrefix(got, "p50 ≥ 700 ms"), "one of twenty runs recovered: %s", got)
	assert.Contains(t, got, "19 of 20", "one of twenty runs recovered")
	const want = "p50 20.0 ms  p90 30.0 ms  p99 30.0 ms  max 30.0 ms"
	if got := quantiles([]measure.Reading{exact(30), exact(10), exact(20)}, "ms"); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// The run to look into is the first that is invalid, and an inconclusive one only where none is.
func TestFirst(t *testing.T) {
	c := tally{wrong: []outcome{{seed: 5, status: results.StatusInconclusive}}}
	if got := c.first(); got != 5 {
		t.Errorf("seed %d, want 5", got)
	}
	c.wrong = append(c.wrong, outcome{seed: 9, status: results.StatusInvalid}, outcome{seed: 7, status: results.StatusInvalid})
	if got := c.first(); got != 7 {
		t.Errorf("seed %d, want 7", got)
	}
}

func planOf(t *testing.T, args string, flags plan.Flags) *plan.Plan {
	t.Helper()
	w := strings.Fields(args)
	p, err := plan.Simulated(plan.Args{System: w[0], Topology: w[1], Workload: w[2], Fault: w[3]}, flags)
	require.NoError(t, err)
	return p
}

// Named regions refuse a latency that is given, so each seed must have only the flags that the user gave.
func TestManySeedsOnNamedRegions(t *testing.T) {
	p := planOf(t, "etcd wan uniform none", plan.Flags{"duration": {"5s"}, "wan-regions": {"frankfurt,london,madrid"}, "seed": {"3"}})
	var out bytes.Buffer
	cmd := &cobra.Command{}
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	if err := Run(cmd, p, Options{Runs: 10}); err != nil {
		t.Error(err)
	}
	for _, want := range []string{"from seed 3: 10 valid, 0 invalid, 0 unknown, 0 inconclusive", "at most 30 % that a run is"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
}

// A pinned client is down for the 6 s of the partition, while all clients together are not.
func TestManySeedsShowTheOutageOfOneClient(t *testing.T) {
	p := planOf(t, "etcd wan uniform partial-partition",
		plan.Flags{"duration": {"18s"}, "balance": {"pinned"}, "seed": {"1"}})
	c := newTally(io.Discard, 1)
	c.simulate(t.Context(), p, false)
	var out bytes.Buffer
	c.print(&out, p)
	_, _, s := simulated(t, "etcd wan uniform partial-partition", 1, "duration=18s", "balance=pinned")
	longest := s.Findings.LongestOutage().Length
	want := "outage p50 " + human.Length(longest)
	assert.GreaterOrEqual(t, longest, 5500.0)
	assert.Contains(t, singleSpaced(&out), want)
}

// Seeds that could not be simulated measured nothing, and say nothing about how probable a violation is.
func TestSeedsThatWereNotSimulated(t *testing.T) {
	p := planOf(t, "etcd simple uniform none", plan.Flags{"seed": {"0"}})
	c := newTally(io.Discard, 20)
	for seed := range uint64(11) {
		c.fail(seed, io.ErrUnexpectedEOF)
	}
	for seed := range uint64(9) {
		values := map[string]measure.Reading{measure.Outage: measure.Measure{}.ReadingOf(30)}
		c.add(outcome{seed: 11 + seed, status: results.StatusValid, values: values})
	}
	var out bytes.Buffer
	c.print(&out, p)
	s := singleSpaced(&out)
	assert.Contains(t, s, "outage p50 30.0 ms")
	assert.NotContains(t, s, "time to recover")
	assert.NotContains(t, s, "probability")
	assert.Contains(t, s, "--replay 0 ")
}

// The checks of a run that was cut short are not decided, so it counts as none.
func TestSeedsThatWereInterrupted(t *testing.T) {
	p := planOf(t, "etcd simple uniform none", plan.Flags{"duration": {"5s"}, "seed": {"1"}})
	ctx, stop := context.WithCancel(t.Context())
	c := newTally(io.Discard, 2)
	c.simulate(ctx, p, false)
	assert.Equal(t, 2, c.runs, "%v", c.wrong)
	assert.False(t, c.bad(), "got %d runs and the failures %v, want 2 and none", c.runs, c.wrong)
	stop()
	c.simulate(ctx, p, false)
	assert.Equal(t, 2, c.runs, "interrupted: %v; want no more than before", c.wrong)
	assert.False(t, c.bad(), "interrupted: got %d runs and the failures %v, want no more than before", c.runs, c.wrong)
}

func singleSpaced(out *bytes.Buffer) string { return strings.Join(strings.Fields(out.String()), " ") }
