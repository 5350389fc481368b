package simulate

import (
	"fmt"
	"iter"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

type keyedWorkload interface {
	reckon.Workload
	reckon.Preloader
	reckon.FinalReader
}

// serializableLoad is a workload whose reads all ask to be serializable.
type serializableLoad struct{ keyedWorkload }

func (l serializableLoad) Ops(s reckon.Setting, client int, rng *rand.Rand) iter.Seq[reckon.Op] {
	return func(yield func(reckon.Op) bool) {
		for op := range l.keyedWorkload.Ops(s, client, rng) {
			op.Serializable = op.Kind == history.Read
			if !yield(op) {
				return
			}
		}
	}
}

// withSerializableReads returns the record and the summary of a line with --reads serializable. The simulator refuses
// that flag. So the load asks for such reads itself, and the record then loses their marks, which a real one lacks.
func withSerializableReads(t *testing.T, line string) (*history.History, summary.Info, results.Summary) {
	t.Helper()
	t.Log(line)
	planWith := func(reads string) *plan.Plan {
		w := strings.Fields(line)
		given := plan.Flags{"reads": {reads}}
		for _, flag := range w[4:] {
			name, value, _ := strings.Cut(flag, "=")
			given[name] = []string{value}
		}
		p, err := plan.Simulated(plan.Args{System: w[0], Topology: w[1], Workload: w[2], Fault: w[3]}, given)
		require.NoError(t, err)
		return p
	}
	p := planWith("linearizable")
	p.Workloads[0].Value = serializableLoad{p.Workloads[0].Value.(keyedWorkload)}
	s, err := sim.NewOn(p, sim.Machine{})
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, s.RunPlan())
	h := s.History.Unpacked()
	for i := range h.Ops {
		h.Ops[i].Serializable = false
	}
	p = planWith("serializable")
	info := summary.InfoOfPlan(p, results.PlanFile{Backend: results.Simulated}, nil)
	var checks []check.Result
	for _, c := range p.Checks() {
		r := c.Run(t.Context(), h)
		r.Name = c.Name
		r.NotGuaranteed = c.NotGuaranteed
		checks = append(checks, r)
	}
	return h, info, summary.Of(h, info, checks)
}

// A node that answers reads from its own state has rejoined when it takes writes again.
func TestNumbersOfSerializableReads(t *testing.T) {
	faults := []string{"detach-follower", "isolate fault-target=n2", "pause fault-target=n2", "kill-n fault-target=n2"}
	forSeeds(t, 2, func(t *testing.T, seed int, rng *rand.Rand) {
		h, info, s := withSerializableReads(t, fmt.Sprintf(
			"etcd %s uniform %s seed=%d leader=n1 balance=pinned number-clients=3 rate=60 max-key=20 write-ratio=%v "+
				"fault-at=3s fault-for=%ds duration=25s",
			pick(rng, "simple", "wan"), faults[seed%len(faults)], seed, pick(rng, 0.5, 0.8), 4+rng.IntN(5)))
		require.NotNil(t, s.Rejoin, "want one in a valid run: %s", s.Reason)
		require.Equal(t, results.StatusValid, s.Verdict, "want one in a valid run: %s", s.Reason)
		start, _ := h.PhaseStart("load")
		firstWrite := math.Inf(1) // in milliseconds after the heal
		for _, o := range h.In(history.Load) {
			at := 1e3 * ((o.Return - start).Seconds() - *s.FaultTo)
			if o.Via == s.Rejoin.Node && o.Kind == history.Write && o.Outcome == history.OK && at > 0 {
				firstWrite = min(firstWrite, at)
			}
		}
		if s.Rejoin.Took < firstWrite-1 {
			t.Errorf("got %+v, want at least the %.0f ms until its first write", s.Rejoin, firstWrite)
		}
		for _, wrong := range resultstest.Recount(h, info, s) {
			t.Error(wrong)
		}
	})
}
