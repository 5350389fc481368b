// Command agreement compares the simulator with recorded real runs, for docs/studies/twin.md.
//
//	agreement compare [SET...]   simulate the lines, and print tables; the exit status is 1 if too few agree
//	agreement runs               print the directory and the arguments of each real run
//	agreement read DIR           print real.csv for the real runs in DIR
//
// The sets are main, new and loss. scripts/studies/twin/record makes the real runs.
package main

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/internal/syntax/markdown"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/simulate"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/summary"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

//go:embed real.csv
var recorded string

// repeats is the number of runs on each side of a line. Their seeds are from 1.
const repeats = 5

func main() {
	var err error
	switch args := os.Args[1:]; {
	case len(args) > 0 && args[0] == "compare":
		err = compare(args[1:])
	case len(args) == 1 && args[0] == "runs":
		for seed := 1; seed <= repeats; seed++ {
			for _, l := range allLines() {
				fmt.Printf("%s %s --seed %d\n", runDir(l, seed), l.args, seed)
			}
		}
	case len(args) == 2 && args[0] == "read":
		err = readRuns(args[1])
	default:
		fmt.Fprintln(os.Stderr, "usage: agreement compare [SET...] | runs | read DIR")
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

func simulateLine(l line) (result, error) {
	r := result{line: l, simulated: &sample{}}
	args, flags := strings.Fields(l.args), plan.Flags{}
	for pair := range slices.Chunk(args[4:], 2) {
		flags[strings.TrimPrefix(pair[0], "--")] = pair[1:]
	}
	p, err := plan.Simulated(plan.Words{System: args[0], Topology: args[1], Workload: args[2], Fault: args[3]}, flags)
	if err != nil {
		return r, err
	}
	warnings := results.Doubts{}
	for seed := range uint64(repeats) {
		s, _, _, err := simulate.Seed(context.Background(), p, seed+1, sim.Machine{})
		if err != nil {
			return r, err
		}
		if s.Ops.Offered == 0 {
			return r, fmt.Errorf("seed %d sent no load: %s", seed+1, s.Reason)
		}
		r.simulated.add(s)
		warnings.Add(s.Findings.SimulatorWarnings())
	}
	for w, runs := range warnings {
		if 2*runs > repeats {
			r.warnings = append(r.warnings, strings.TrimPrefix(string(w), "simulated-"))
		}
	}
	slices.Sort(r.warnings)
	return r, nil
}

func compare(sets []string) error {
	if len(sets) == 0 {
		sets = []string{mainSet, heldOutSet, lossSet}
	}
	samples, err := readSamples(strings.NewReader(recorded))
	if err != nil {
		return fmt.Errorf("read real.csv: %w", err)
	}
	var failures []error
	for _, set := range sets {
		var all []result
		for _, l := range allLines() {
			if !strings.HasPrefix(l.name, set+"-") {
				continue
			}
			r, err := simulateLine(l)
			if err != nil {
				return fmt.Errorf("simulate %s: %w", l.name, err)
			}
			if r.measured = samples[l.name]; r.measured == nil {
				return fmt.Errorf("real.csv has no run of %s", l.name)
			}
			all = append(all, r)
		}
		if len(all) == 0 {
			return fmt.Errorf("set %s: want main, new or loss", set)
		}
		describeRuns(set, all)
		if set == lossSet {
			failures = append(failures, compareOrder(all))
		} else {
			failures = append(failures, compareLines(set, all))
		}
	}
	return errors.Join(failures...)
}

// describeRuns prints the set's heading, and how its real runs were made.
func describeRuns(set string, all []result) {
	var runs, pressure []float64
	for _, r := range all {
		runs, pressure = append(runs, float64(len(r.measured.p50))), append(pressure, r.measured.pressure...)
	}
	fmt.Printf("### The set %s\n\nReal runs of each line: %s. CPU pressure during them, in %%: %s.\n\n",
		set, withRange(runs), withRange(pressure))
}

// compareLines prints a table of the lines, and returns an error if they miss the set's limits.
func compareLines(set string, all []result) error {
	t := markdown.NewTable("line", "p50, ms: real", "simulated", "unanswered, %: real", "simulated",
		"elections: real", "simulated", "differs in", "warning")
	var differing, unwarned, needless int
	for _, r := range all {
		names := differences(r.measured, r.simulated)
		switch differs, warned := len(names) > 0, len(r.warnings) > 0; {
		case differs && !warned:
			differing, unwarned = differing+1, unwarned+1
		case differs:
			differing++
		case warned:
			needless++
		}
		t.AddRow(r.name, withRange(r.measured.p50), number(median(r.simulated.p50)),
			withRange(r.measured.unanswered), number(median(r.simulated.unanswered)),
			withRange(r.measured.elections), number(median(r.simulated.elections)),
			strings.Join(names, ", "), strings.Join(r.warnings, ", "))
	}
	tally := fmt.Sprintf("%d of %d lines agree, of which %d have a warning. Lines that differ without one: %d.",
		len(all)-differing, len(all), needless, unwarned)
	fmt.Printf("%s\n%s\n\n", t, tally)
	if l := limits[set]; differing > l.differing || unwarned > l.unwarned || needless > l.needless {
		return fmt.Errorf("set %s: %s The limits are %+v", set, tally, l)
	}
	return nil
}

// limits has, for each set, how many lines may differ, differ without a warning, and agree despite a warning.
// They are the results with real.csv, so the simulator cannot get worse unnoticed. The aim for main is 4, 0 and 4.
var limits = map[string]struct{ differing, unwarned, needless int }{
	mainSet:    {5, 0, 3},
	heldOutSet: {0, 0, 4},
}

// compareOrder prints a table of three against five nodes, which alternate in all. It returns an error if the
// simulator orders them otherwise than the real runs, where those do not overlap.
func compareOrder(all []result) (err error) {
	t := markdown.NewTable("line", "measure", "real: 3 nodes", "5 nodes", "simulated: 3 nodes", "5 nodes", "order")
	for pair := range slices.Chunk(all, 2) {
		three, five := pair[0], pair[1]
		for _, m := range []struct {
			name string
			of   func(*sample) []float64
		}{
			{"p50", func(s *sample) []float64 { return s.p50 }},
			{"p99", func(s *sample) []float64 { return s.p99 }},
			{"goodput", func(s *sample) []float64 { return s.goodput }},
		} {
			name := strings.TrimSuffix(three.name, "-3")
			a, b := median(m.of(three.simulated)), median(m.of(five.simulated))
			order := "same"
			if want := clearOrder(m.of(three.measured), m.of(five.measured)); want == 0 {
				order = "unclear"
			} else if cmp.Compare(a, b) != want {
				order = "differs"
				err = errors.Join(err, fmt.Errorf("%s: the simulator orders the %s otherwise", name, m.name))
			}
			t.AddRow(name, m.name, withRange(m.of(three.measured)), withRange(m.of(five.measured)),
				number(a), number(b), order)
		}
	}
	fmt.Println(t)
	return err
}

func number(v float64) string {
	if v > 0 && v < 10 && v != float64(int(v)) {
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.0f", v)
}

// withRange formats the median of the values, and their range.
func withRange(values []float64) string {
	mid, low, high := number(median(values)), number(slices.Min(values)), number(slices.Max(values))
	if low == high {
		return mid
	}
	return fmt.Sprintf("%s (%s to %s)", mid, low, high)
}
