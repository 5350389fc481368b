package compare

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// maxRepeats bounds the number of runs of each side.
const maxRepeats = 1000

// runFlags returns the flags of a run that were given.
func runFlags(fs *pflag.FlagSet) plan.Flags {
	ours := pflag.NewFlagSet("", pflag.ContinueOnError)
	new(compareOptions).bind(ours)
	out := plan.Flags{}
	fs.Visit(func(f *pflag.Flag) {
		if ours.Lookup(f.Name) == nil && f.Name != "help" && !flags.IsAlias(f) {
			out[f.Name] = plan.FlagValues(f)
		}
	})
	return out
}

// runBoth runs both systems and compares them.
func (c *compareOptions) runBoth(cmd *cobra.Command, args []string) error {
	if len(args) == 4 && cmd.Flags().Changed(cli.FaultsFlag) {
		args = append(args, cli.ScheduleFault())
	}
	if len(args) != 5 {
		return fmt.Errorf("compare --run wants five arguments, SYSTEM_A SYSTEM_B <topology> <workload> <fault>, and got %d", len(args))
	}
	if c.repeats < 1 || c.repeats > maxRepeats {
		return fmt.Errorf("--repeats %d: must be from 1 to %d", c.repeats, maxRepeats)
	}
	seeds, err := c.parseSeeds(cmd)
	if err != nil {
		return err
	}
	var sides [2]side
	for i := range sides {
		if sides[i], err = parseSide(args[i], runFlags(cmd.Flags())); err != nil {
			return err
		}
		sides[i].noteSyntax(cmd.Flags())
	}
	if args[0] == args[1] {
		fmt.Fprintln(os.Stderr, "note: both sides are the same system")
	}
	runs := pairedRuns{
		Sides: sides, Args: plan.Args{Topology: args[2], Workload: args[3], Fault: args[4]},
		Flags: runFlags(cmd.Flags()), Repeats: c.repeats, Location: c.location,
		Lab: c.lab, Simulated: c.simulate, Seeds: seeds, Again: c.retry, simulator: c.simulator,
	}
	if err := c.checkBeforeRuns(&runs); err != nil {
		return err
	}
	if c.dryRun {
		return c.printDryRun(&runs)
	}
	return runs.run(func() error {
		if c.out == "" {
			c.out = filepath.Join(runs.Location, "comparison")
		}
		return c.compare([]string{runs.directory(0)}, []string{runs.directory(1)})
	})
}

// checkBeforeRuns returns what the comparison would refuse after the runs, and prints notes on the sides' files.
func (c *compareOptions) checkBeforeRuns(runs *pairedRuns) error {
	a, err := runs.plan(0)
	if err != nil {
		return err
	}
	b, err := runs.plan(1)
	if err != nil {
		return err
	}
	if err := preview.CheckOverlapsOfSeries(a); err != nil {
		return err
	}
	if err := preview.CheckOverlapsOfSeries(b); err != nil {
		return err
	}
	if err := runs.checkSidesDiffer(a, b); err != nil {
		return err
	}
	if err := compare.CheckPlans(a, b); err != nil && !c.force {
		return err
	}
	names := measure.SliceNames{}
	names.AddPlanned(a.Setting)
	names.AddPlanned(b.Setting)
	primary, _ := c.primaryMeasures() // validate has checked them
	if err := names.Check(primary...); err != nil {
		return fmt.Errorf("--measure %w", err)
	}
	if _, err := os.ReadDir(c.out); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("--output: %w", err)
	}
	a.Origin.Warnings = runs.Sides[0].origin.Warnings
	b.Origin.Warnings = runs.Sides[1].origin.Warnings
	cli.PlanWarnings(os.Stderr, a, b)
	notes := slices.Concat(preview.InputNotes(a), preview.InputNotes(b))
	for i, note := range notes {
		if !slices.Contains(notes[:i], note) {
			fmt.Fprintln(os.Stderr, "note:", history.Printable(note))
		}
	}
	return nil
}

// parseSide parses a system and the flags that only its side has, such as "etcd --tls all". It refuses --seed, and any
// flag that is also in both.
func parseSide(text string, both plan.Flags) (s side, err error) {
	system, typed, hasFlags := strings.Cut(text, " --")
	s.System = strings.TrimSpace(system)
	if !hasFlags {
		return s, nil
	}
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	cli.AddArgFlags(fs)
	flags.AddAliases(fs)
	if err := fs.Parse(strings.Fields("--" + typed)); err != nil {
		return s, fmt.Errorf("%q: %w", text, err)
	}
	if fs.NArg() > 0 {
		return s, fmt.Errorf("%q: want a system followed by flags, and %s is not a flag", text, fs.Arg(0))
	}
	s.Flags = runFlags(fs)
	s.noteSyntax(fs)
	for name := range s.Flags {
		if _, twice := both[name]; twice || name == "seed" {
			return s, fmt.Errorf("%q: --%s cannot be set for one side here; give --seed for both sides, "+
				"and other flags either for both or per side", text, name)
		}
	}
	return s, nil
}

// noteSyntax adds to the side's origin how the flags were typed.
func (s *side) noteSyntax(fs *pflag.FlagSet) {
	s.origin.Warnings = append(s.origin.Warnings, flags.SyntaxWarnings(fs)...)
	s.origin.Aliases = s.origin.Aliases.With(flags.AliasesIn(fs))
}

// hasWatchers reports whether one of the workloads has watch streams.
func hasWatchers(workloads string) bool {
	return slices.ContainsFunc(strings.Split(workloads, ","), func(name string) bool {
		w, err := reckon.Workloads.Lookup(name)
		if err != nil {
			return false
		}
		_, ok := w.New(pflag.NewFlagSet(name, pflag.ContinueOnError)).(reckon.WatchStarter)
		return ok
	})
}

// printDryRun prints how many runs would be made, whether that is enough, and how long they take.
func (c *compareOptions) printDryRun(runs *pairedRuns) error {
	one, err := runs.estimate()
	if err != nil {
		return err
	}
	tests := len(c.measures)
	if tests == 0 {
		tests = len(slices.DeleteFunc(measure.Compared(), func(m measure.Measure) bool {
			return m.Control || (m.OfWatches && !hasWatchers(runs.Args.Workload))
		}))
	}
	need := compare.Repeats(tests)
	takes := func(repeats int) time.Duration {
		total := time.Duration(2*repeats) * one
		if total < time.Minute {
			return total.Round(time.Second)
		}
		return total.Round(time.Minute)
	}
	fmt.Printf("%s each of %s and %s, about %v\n",
		human.CountOf(c.repeats, "run"), runs.Sides[0], runs.Sides[1], takes(c.repeats))
	measureCount := fmt.Sprintf("%d measures", tests)
	if tests == 1 {
		measureCount = "1 measure"
	}
	fmt.Printf("at least %d each are needed to show any difference in %s, about %v", need, measureCount, takes(need))
	if len(c.measures) == 0 {
		fmt.Printf("; with --measure ttr %d, about %v", compare.Repeats(1), takes(compare.Repeats(1)))
	}
	fmt.Println()
	if c.failOn != "" && c.repeats < need {
		fmt.Printf("%d each cannot show a regression: --fail-on regression would end with status 4\n", c.repeats)
	}
	return nil
}

// parseSeeds parses --seeds, and sets c.repeats to the number of seeds.
func (c *compareOptions) parseSeeds(cmd *cobra.Command) (seeds []uint64, err error) {
	if c.seeds == "" {
		return nil, nil
	}
	if cmd.Flags().Changed("repeats") || cmd.Flags().Changed("seed") {
		return nil, errors.New("--seeds cannot be combined with --repeats or --seed")
	}
	from, to, ok := seed.Range(c.seeds)
	if !ok || to-from >= maxRepeats {
		return nil, fmt.Errorf("--seeds %s: want the first and the last seed, at most %d, as in 1..20", c.seeds, maxRepeats)
	}
	for s := from; s <= to && len(seeds) <= int(to-from); s++ {
		seeds = append(seeds, s)
	}
	c.repeats = len(seeds)
	return seeds, nil
}
