package hunt

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

var (
	hunts   = flag.Int("hunts", 40, "how many hunts are made for each planted defect, by seeds in turn and with a Picker")
	defects = flag.String("defects", "skip-replay,keep-conflicts,local-reads", "which")
	most    = flag.Uint64("most", 300, "after how many runs a hunt gives up")
)

// planted is simulated etcd with a defect. Only what clients see gives it away, as in a hunt of real runs:
// nobody listens to the invariants, which would name most defects at once.
type planted struct {
	reckon.System
	defect etcdmodel.Defect
}

var _ reckon.Describer[reckon.SystemInfo] = (*planted)(nil)

func (p planted) Info() reckon.SystemInfo {
	return reckon.SystemInfo{Serving: reckon.SystemInfoOf(p.System).Serving}
}

var _ world.Simulable = planted{}

func (p planted) Simulate(s reckon.Setting, _ *invariant.Checker) (node.System, error) {
	honest, err := p.System.(world.Simulable).Simulate(s, nil)
	if err != nil {
		return nil, err
	}
	o, _ := etcdmodel.OptionsOf(honest)
	o.Defect = p.defect
	o.Checker = invariant.New(func(n int) string { return fmt.Sprint(n) }, func(*invariant.Violation) {})
	return etcdmodel.System(o), nil
}

// simulate makes the run, and reports what it shows and whether it is invalid.
func simulate(t *testing.T, d etcdmodel.Defect, try NovelTry) (traits []string, found bool) {
	given := plan.Flags{"duration": {"6s"}, "churn-slot": {"1200ms"}, "failure-timeout": {"200ms"}, "rate": {"100"}}
	maps.Copy(given, try.Flags())
	p, err := plan.Simulated(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "churn"}, given)
	require.NoError(t, err, "%v", try)
	p.System = planted{p.System, d}
	s, err := sim.New(p)
	require.NoError(t, err)
	defer s.Close()
	_ = s.RunPlan() // a member that ends by itself is no answer to a client
	for _, r := range s.Verdicts(context.Background()) {
		found = found || r.Verdict == check.Invalid && !r.NotGuaranteed
	}
	return traitsOf(&s.History), found
}

// TestMeasure prints how many runs a hunt needs to find each planted defect:
//
//	RECKON_EXHAUSTIVE=1 go test ./results/study/hunt -run Measure -v
func TestMeasure(t *testing.T) {
	if !testenv.Exhaustive() {
		t.Skip("it takes minutes: RECKON_EXHAUSTIVE=1 runs it")
	}
	for d := range strings.SplitSeq(*defects, ",") {
		var took [2][]float64
		for h := range *hunts {
			for way := range took {
				var p Picker
				n := uint64(0)
				for found := false; !found && n < *most; n++ {
					number := uint64(h)*1000 + n + 1
					try := NovelTry{Seed: number}
					if way == 1 {
						try = p.Next(number, 6e9)
					}
					var traits []string
					traits, found = simulate(t, etcdmodel.Defect(d), try)
					p.AddTraits(try, traits)
				}
				took[way] = append(took[way], float64(n))
			}
			report(d, took)
		}
	}
}

// report prints what the hunts have come to so far.
func report(defect string, took [2][]float64) {
	between, _ := stats.DifferenceOfMedians(took[0], took[1], rand.New(rand.NewPCG(1, 2)))
	fmt.Printf("%s, %d hunts: runs until found, median (mean): seeds in turn %v (%.1f), varied %v (%.1f); difference of medians %v to %v, p = %.2f\n",
		defect, len(took[0]), stats.Median(took[0]), mean(took[0]), stats.Median(took[1]), mean(took[1]), between.Low, between.High, stats.MannWhitney(took[0], took[1]).P)
}

func mean(x []float64) (sum float64) {
	for _, v := range x {
		sum += v
	}
	return sum / float64(cmp.Or(len(x), 1))
}
