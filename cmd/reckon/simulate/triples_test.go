package simulate

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
)

// planWorkloads plans a short simulation of the workloads, without a fault.
func planWorkloads(names ...string) (*plan.Plan, error) {
	flags := plan.Flags{"seed": {"1"}, "duration": {"8s"}}
	args := plan.Args{System: "etcd", Topology: "simple", Workload: strings.Join(names, ","), Fault: "none"}
	if slices.Contains(names, "script") {
		flags["script"] = []string{"put s 2 times; get s; delete s"}
	}
	p, err := plan.Simulated(args, flags)
	flags["rate"] = []string{"10"}
	if slower, err := plan.Simulated(args, flags); err == nil { // some workloads have no rate
		return slower, nil
	}
	return p, err
}

func TestEveryTripleOfWorkloadsIsValid(t *testing.T) {
	var names []string
	for _, w := range reckon.Workloads.All() {
		// Workers are real processes, and a frontend cannot share a run.
		if p, err := planWorkloads(w.Name); err == nil && len(p.Launchers()) == 0 && p.Front() == nil {
			names = append(names, w.Name)
		}
	}
	if !slices.Contains(names, "script") {
		t.Fatalf("got the simulated workloads %v, want script among them", names)
	}
	triples := [][]string{{"uniform", "set", "sessions"}} // two of them write the same values
	for i := range names {
		for j := range i {
			for k := range j {
				triples = append(triples, []string{names[k], names[j], names[i]})
			}
		}
	}
	for _, triple := range testenv.Few(1, triples) {
		t.Run(strings.Join(triple, ","), func(t *testing.T) {
			t.Parallel()
			p, err := planWorkloads(triple...)
			require.NoError(t, err)
			s, _, _, err := Seed(t.Context(), p, p.Options.Seed, sim.Machine{})
			require.NoError(t, err)
			if s.Verdict != results.StatusValid {
				t.Errorf("got %s (%s), want valid", s.Verdict, s.Reason)
			}
		})
	}
}

func TestTheWritesOfSeveralWorkloadsAreAddedUp(t *testing.T) {
	_, _, s := simulated(t, "etcd simple uniform,set none", 1, "duration=3s", "rate=20")
	if got, want := s.Writes.Followed, s.Stages.Writes(); got != want {
		t.Errorf("got %d followed writes, want all %d", got, want)
	}
}
