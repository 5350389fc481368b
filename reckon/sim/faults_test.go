package sim_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

func planOf(t *testing.T, args string, flags plan.Flags) *plan.Plan {
	t.Helper()
	w := strings.Fields(args)
	p, err := plan.Simulated(plan.Args{System: w[0], Topology: w[1], Workload: w[2], Fault: w[3]}, flags)
	require.NoError(t, err, "plan %s", args)
	return p
}

func carry(t *testing.T, p *plan.Plan) (*sim.Simulation, error) {
	t.Helper()
	s, err := sim.New(p)
	require.NoError(t, err)
	t.Cleanup(s.Close)
	return s, s.RunPlan()
}

// Every fault that is made for nodes and links works on simulated stores unchanged, is seen to
// take effect and to heal, and what the stores promise holds. With -short the store is etcd alone.
func TestEveryFaultIsInjected(t *testing.T) {
	for _, w := range reckon.Faults.All() {
		t.Run(w.Name, func(t *testing.T) {
			t.Parallel()
			if reckon.FaultInfoOf(w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError))).Only == reckon.RealOnly {
				t.Skip("only real clusters support it")
			}
			topology := "simple"
			nodes := "5"
			short := "9s"
			switch w.Name {
			case "chained":
				nodes = "3"
			case "churn":
				short = "15s" // for a slot
			case "lose-region", "cut-region":
				topology = "wan"
			case "cut", "shape":
				t.Skip("does what its flags say; TestChosenLinks has some")
			case "kill-worker", "corrupt-data":
				t.Skip("targets the workers of a workload, which cannot be simulated")
			case "starve":
				t.Skip("limits a process, and simulated nodes have none")
			case "timeline":
				t.Skip("has the faults of a file")
			}
			p := planOf(t, "etcd "+topology+" uniform "+w.Name, plan.Flags{"duration": {"30s"}, "rate": {"50"}, "seed": {"1"}, "number-nodes": {nodes}})
			if w.Name == "twin-identity" || w.Name == "lost-flush" { // which Raft excludes
				if _, err := carry(t, p); err == nil {
					t.Error("it went unnoticed that two members have one identity, or one forgot what it had acknowledged")
				}
				return
			}
			checkInjected(t, p)
			if !testing.Short() && !slices.Contains([]string{"move-leader", "bad-sector", "bit-rot", "false-message", "random"}, w.Name) { // which need raft, or move clocks by an hour
				flags := plan.Flags{"duration": {short}, "seed": {"1"}, "number-nodes": {nodes}}
				if strings.HasPrefix(w.Name, "clock-") {
					flags["clock-by"] = []string{"500ms"} // gossip keeps what was deleted until the clocks of all have passed it
				}
				checkInjected(t, planOf(t, "gossip "+topology+" sessions "+w.Name, flags))
			}
		})
	}
}

// checkInjected simulates the plan: all checks of what the store guarantees are valid, and all injections are
// on record.
func checkInjected(t *testing.T, p *plan.Plan) {
	t.Helper()
	s, err := carry(t, p)
	require.NoError(t, err)
	for _, r := range s.Verdicts(context.Background()) {
		if r.Verdict != check.Valid && !r.NotGuaranteed {
			t.Error(r)
		}
	}
	counts := map[history.EventKind]int{}
	for _, e := range s.History.Events {
		counts[e.Kind]++
		assert.NotEqual(t, history.Missed, e.Kind, "%s: %s", e.Kind, e.Detail)
		assert.NotEqual(t, history.Inconclusive, e.Kind, "%s: %s", e.Kind, e.Detail)
	}
	observed := 2 * (len(p.Injections) - len(p.Setting.Spikes)) // spikes are verified by the recorded operations
	n := len(p.Injections)
	assert.Equal(t, n, counts[history.Injected],
		"%d injections were planned, %d injected, %d healed, %d verifications", n, counts[history.Injected], counts[history.Healed], counts[history.Verified])
	assert.Equal(t, n, counts[history.Healed],
		"%d injections were planned, %d injected, %d healed, %d verifications", n, counts[history.Injected], counts[history.Healed], counts[history.Verified])
	assert.GreaterOrEqual(t, counts[history.Verified], observed,
		"%d injections were planned, %d injected, %d healed, %d verifications", n, counts[history.Injected], counts[history.Healed], counts[history.Verified])
	t.Log(s)
}

// Killing the leader takes about an election timeout to recover from, as it does in life.
func TestTheLeaderIsMissed(t *testing.T) {
	s, err := carry(t, planOf(t, "etcd simple uniform leader", plan.Flags{"duration": {"30s"}, "seed": {"3"}}))
	require.NoError(t, err)
	var injectedAt, recovered time.Duration
	for _, e := range s.History.Events {
		if e.Kind == history.Injected {
			injectedAt = e.At
		}
	}
	for _, o := range s.History.Ops {
		if o.Outcome == history.OK && o.Kind == history.Write && o.Return > injectedAt && o.Call > injectedAt && (recovered == 0 || o.Return < recovered) {
			recovered = o.Return
		}
	}
	gap := recovered - injectedAt
	assert.GreaterOrEqual(t, gap, 500*time.Millisecond,
		"the first write after the injection was acknowledged after %v", gap)
	assert.LessOrEqual(t, gap, 5*time.Second, "the first write after the injection was acknowledged after %v", gap)
}

// A run of a plan repeats to the bit, and another seed is another run.
func TestPlansRepeat(t *testing.T) {
	digest := func(seed string) uint64 {
		s, err := carry(t, planOf(t, "etcd wan uniform churn", plan.Flags{"duration": {"20s"}, "seed": {seed}}))
		require.NoError(t, err)
		return s.Loop.Digest()
	}
	if a, b := digest("1"), digest("1"); a != b {
		t.Errorf("seed 1 has the digests %016x and %016x", a, b)
	}
	if digest("1") == digest("2") {
		t.Error("seeds 1 and 2 have the same digest")
	}
}

// memory forgets what it acknowledged when it is killed, and a liar lies: the checks of real runs
// say so here too.
func TestMemoryIsFoundOut(t *testing.T) {
	for args, want := range map[string]string{"memory simple uniform leader": "durable", "memory-liar simple uniform none": "durable"} {
		s, err := carry(t, planOf(t, args, plan.Flags{"duration": {"20s"}, "seed": {"1"}}))
		require.NoError(t, err)
		found := false
		for _, r := range s.Verdicts(context.Background()) {
			found = found || r.Name == want && r.Verdict == check.Invalid
		}
		if !found {
			t.Errorf("%s: %s is not found to be broken: %v", args, want, s.Verdicts(context.Background()))
		}
	}
}

func TestWhatCannotBeSimulatedIsRefusedByName(t *testing.T) {
	for _, tt := range []struct {
		args, want string
		flags      plan.Flags
	}{
		{"etcd simple uniform leader", "--pcap", plan.Flags{"pcap": {"true"}}},
		{"etcd simple uniform leader", "--etcd-flag quota-backend-bytes", plan.Flags{"etcd-flag": {"quota-backend-bytes=1000000"}}},
		{"etcd simple kibishii none", "workload kibishii", nil},
	} {
		_, err := sim.New(planOf(t, tt.args, tt.flags))
		assert.ErrorContains(t, err, tt.want, "%s: want one line that names %s", tt.args, tt.want)
		assert.NotContains(t, err.Error(), "\n", "%s: want one line that names %s", tt.args, tt.want)
	}
}

// Links that a run chooses are cut and shaped in virtual time too.
func TestChosenLinks(t *testing.T) {
	flags := plan.Flags{"duration": {"30s"}, "rate": {"50"}, "seed": {"1"}, "fault-between": {"leader,follower"}}
	checkInjected(t, planOf(t, "etcd simple uniform cut", flags))
	flags["fault-loss"] = []string{"20"}
	flags["fault-latency"] = []string{"100ms"}
	checkInjected(t, planOf(t, "etcd simple uniform shape", flags))
}

// etcd dials a silent peer again, so an isolated node serves soon after the heal. TCP alone would wait for its next
// retransmission, which after 20 s of silence is over 7 s away. The entries that the leader sends after the heal may
// still block it on the old connection for 5 s. Real nodes took 1.2 and 5.4 s.
func TestIsolatedNodeReturnsSoon(t *testing.T) {
	s, err := carry(t, planOf(t, "etcd simple uniform isolate", plan.Flags{
		"fault-at": {"2s"}, "fault-for": {"20s"}, "duration": {"40s"}, "rate": {"50"}, "seed": {"1"},
	}))
	require.NoError(t, err)
	start, _ := s.History.PhaseStart("load")
	healed := start + 22*time.Second
	served := map[string]bool{}
	for _, o := range s.History.Ops {
		if o.Outcome == history.OK && o.Return > healed && o.Return < healed+6*time.Second {
			served[o.Member] = true
		}
	}
	if len(served) != 3 {
		t.Errorf("within 6 s of the heal, only %v served", served)
	}
}
