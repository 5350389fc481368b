package gate

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// benchHistories returns how many histories a benchmark plays.
func benchHistories() int { return testenv.Sized(50, 1) }

// recoveryTimes returns the times to recover from 500 simulated leader kills, in milliseconds.
func recoveryTimes(b *testing.B) []float64 {
	must := (&nightly{TB: b}).must
	all := make([]float64, testenv.Sized(500, 5))
	ttr, err := measure.Find("ttr")
	must(err)
	args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "leader"}
	flags := plan.Flags{"duration": {"9s"}, "failure-timeout": {"1s"}}
	for i := range all {
		flags["seed"] = []string{fmt.Sprint(1000 + i)}
		p, err := plan.Simulated(args, flags)
		must(err)
		s, err := sim.New(p)
		must(err)
		must(s.RunPlan())
		outcome := measure.From(judge.Of(p, results.PlanFile{Backend: results.Simulated}, &s.History, nil))
		s.Close()
		all[i] = ttr.Read(outcome).Value
	}
	return all
}

// BenchmarkPullRequestGate measures how often compare finds a slower recovery, with 12 pairs of runs. As in real runs,
// a pair's elections are independent.
func BenchmarkPullRequestGate(b *testing.B) {
	const repeats = 12
	trials := testenv.Sized(1000, 10)
	pool := recoveryTimes(b)
	rng := rand.New(rand.NewPCG(1, 1))
	runs := func(slower float64) (all []compare.Run) {
		for seed := range uint64(repeats) {
			values := map[string]float64{measure.TimeToRecover: pool[rng.IntN(len(pool))] + slower}
			all = append(all, compare.Run{Seed: seed, Values: values})
		}
		return all
	}
	for _, slower := range []float64{0, 200, 400} {
		var gates rate
		for range trials {
			cell := &compare.Cell{Runs: [2][]compare.Run{runs(0), runs(slower)}}
			c := compare.CompareCells([]*compare.Cell{cell})
			gates.count(c.Regression || c.ExplainTooFewRuns() != "")
		}
		b.Logf("%.0f ms slower than %.0f ms: %.1f %% fail", slower, stats.Median(pool), gates.percent())
	}
}
