// Command agreement compares the simulator with recorded real runs, for docs/studies/twin.md.
//
//	agreement compare    simulate the command lines, and print the results; the exit status is 1 if too few agree
//	agreement publish    the same, and write the results to docs/studies/twin.md and twin.csv
//	agreement runs       print the directory and the arguments of each real run
//	agreement read DIR   print real.csv for the real runs in DIR
//
// scripts/studies/twin/record makes the real runs.
//
// A command line is borderline if its result changes within the 95 % confidence interval of the simulated medians. It
// then gets more seeds, up to 300.
//
// Besides the tuning and held-out lines, four are the cells of examples/link-loss.yaml with 5 and 10 % loss. Where the
// real runs of three and five nodes do not overlap, the simulator must rank the two sizes alike.
package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

//go:embed real.csv
var recorded string

// The numbers of real and of simulated runs of a line. Their seeds are from 1. Overloaded runs vary so much that the
// median of five simulated ones is mostly chance. A borderline line gets further sets of simulated runs.
const (
	repeats             = 5
	simulatedRepeats    = 25
	maxSimulatedRepeats = 300
)

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) == 1 && (args[0] == "compare" || args[0] == "publish"):
		err = compare(args[0] == "publish")
	case len(args) == 1 && args[0] == "runs":
		for seed := 1; seed <= repeats; seed++ {
			for _, l := range allLines() {
				fmt.Printf("%s %s --seed %d\n", runDir(l, seed), l.args, seed)
			}
		}
	case len(args) == 2 && args[0] == "read":
		err = readRuns(args[1])
	default:
		fmt.Fprintln(os.Stderr, "usage: agreement compare | publish | runs | read DIR")
		os.Exit(2)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "agreement:", err)
		os.Exit(1)
	}
}

func runDir(l line, seed int) string { return fmt.Sprintf("%s-r%d", l.name, seed) }

// readRuns prints the results of the real runs. It leaves out those that were not made.
func readRuns(root string) error {
	samples := map[string]*sample{}
	for _, l := range allLines() {
		samples[l.name] = &sample{}
		for seed := 1; seed <= repeats; seed++ {
			path := filepath.Join(root, runDir(l, seed))
			if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
				continue
			}
			dir, err := results.Open(path)
			if err != nil {
				return err
			}
			h, info, err := summary.Read(dir)
			if err != nil {
				return err
			}
			if s := summary.Of(h, info, nil); s.Ops.Offered > 0 { // else the cluster never got ready
				samples[l.name].add(s)
			}
		}
	}
	return writeSamples(os.Stdout, allLines(), samples)
}

// A result is both sides of a line.
type result struct {
	line
	measured, simulated *sample
	warnings            []string // those that most simulated runs have about the simulator
}

func simulateLine(l line, measured *sample) (result, error) {
	r := result{line: l, measured: measured, simulated: &sample{}}
	args := strings.Fields(l.args)
	flags := plan.Flags{}
	for pair := range slices.Chunk(args[4:], 2) {
		flags[strings.TrimPrefix(pair[0], "--")] = pair[1:]
	}
	p, err := plan.Simulated(plan.Args{System: args[0], Topology: args[1], Workload: args[2], Fault: args[3]}, flags)
	if err != nil {
		return r, err
	}
	warnings := results.WarningCounts{}
	for seed := uint64(1); needsMoreRuns(measured, r.simulated); seed++ {
		s, _, _, err := simulate.Seed(context.Background(), p, seed, sim.Machine{})
		if err != nil {
			return r, err
		}
		if s.Ops.Offered == 0 {
			return r, fmt.Errorf("seed %d sent no load: %s", seed, s.Reason)
		}
		r.simulated.add(s)
		warnings.Add(s.Findings.SimulatorWarnings())
	}
	for w, runs := range warnings {
		if 2*runs > len(r.simulated.p50) {
			r.warnings = append(r.warnings, strings.TrimPrefix(string(w), "simulated-"))
		}
	}
	slices.Sort(r.warnings)
	return r, nil
}
