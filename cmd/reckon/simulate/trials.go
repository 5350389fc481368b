package simulate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
	"github.com/reckon-bench/reckon/reckon/sim/world"
	"github.com/reckon-bench/reckon/results"
)

// trials are the flags of simulate trials.
type trials struct {
	runs   uint64
	stop   bool
	kinds  []string
	defect string
	reach  bool // count what the seeds exercise
	replay replay
	looking
	scenario.Trial
}

const (
	defaultDuration = 6 * time.Second
	defaultRate     = 100
)

// Trials returns the command that simulates etcd in scenarios drawn from seeds.
func Trials() *cobra.Command {
	t := trials{}
	cmd := &cobra.Command{
		Use:   "trials",
		Short: "Simulate etcd in scenarios that are drawn from seeds: its size, links and settings, and the faults",
		Long: `Each seed draws a cluster of etcd, its links, how often it takes snapshots, and a dozen faults of its hosts, disks,
clocks and links. Invariants are checked at every step, and the history at the end. A seed that fails is printed
with the command that repeats it; with --runs 1 so is all that was drawn.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return t.run(cmd) },
	}
	fs := cmd.Flags()
	fs.Uint64Var(&t.runs, "runs", 100, "how many seeds, on all cores")
	fs.Uint64Var(&t.Seed, "seed", 0, "the first of them")
	fs.BoolVar(&t.stop, "break", false, "stop at the first seed that fails")
	flags.CountVar(fs, &t.Nodes, "nodes", 9, "members (default: 3 or 5 are drawn)")
	flags.CountVar(fs, &t.Injections, "injections", 1000, "faults in a run; also --strikes (default: 4 to 24 are drawn)")
	fs.Var(fs.Lookup("injections").Value, "strikes", "the same as --injections")
	fs.Lookup("strikes").Hidden = true
	flags.SecondsVar(fs, &t.Duration, "duration", defaultDuration, "how long the load lasts")
	fs.Float64Var(&t.Rate, "rate", defaultRate, "operations a second")
	fs.StringSliceVar(&t.kinds, "kinds", nil, "kinds of fault to draw from; one named twice is drawn twice as often (default: all but twin and swap-disks, which no store survives)")
	fs.StringVar(&t.defect, "defect", "", "plant a mistake in etcd, to see it found: local-reads, say")
	fs.BoolVar(&t.reach, "coverage", false, "count what the seeds exercise, such as raft's messages and states and which faults overlap, and name what none does")
	t.replay.bind(fs)
	t.looking.bind(fs)
	return cmd
}

// validate returns what is wrong with the flags, nil if nothing is.
func (t *trials) validate() error {
	if t.Defect = etcdmodel.Defect(t.defect); t.defect != "" && !etcdmodel.Known(t.Defect) {
		return fmt.Errorf("--defect: %w", flags.Suggest("defect", t.defect, etcdmodel.Defects()))
	}
	if t.replay.given {
		t.Seed = t.replay.seed
		t.runs = 1
	}
	known := scenario.Kinds()
	for _, k := range t.kinds {
		if !slices.Contains(known, scenario.Kind(k)) {
			return fmt.Errorf("--kinds: %w", flags.Suggest("kind of fault", k, known))
		}
		t.Kinds = append(t.Kinds, scenario.Kind(k))
	}
	switch {
	case t.runs == 0:
		return errors.New("--runs 0: must be at least 1")
	case t.reach && t.breakAt != "":
		return errors.New("--coverage counts whole runs, so it cannot be combined with --break-at")
	case t.Duration < time.Second || t.Duration > time.Hour:
		return fmt.Errorf("--duration %v: must be from 1s to 1h", t.Duration)
	case !(t.Rate >= 1 && t.Rate <= 10_000):
		return fmt.Errorf("--rate %v: must be from 1 to 10,000", t.Rate)
	}
	return nil
}

// A trialEnd is the state of a trial's simulation at its end.
type trialEnd struct {
	virtual        time.Duration
	events, digest uint64
	reached        scenario.Coverage // only with --coverage
}

// trialTally counts what trials came to.
type trialTally struct {
	began   time.Time
	said    time.Time
	virtual time.Duration
	events  uint64
	failed  map[uint64]error
	names   map[string]int
	digests map[uint64]uint64 // of the seeds that failed
	reached scenario.CoverageTally
}

func (t *trials) run(cmd *cobra.Command) error {
	if err := t.validate(); err != nil {
		return err
	}
	sim.CollectRarely()
	if t.replay.digest != 0 {
		w, _ := t.Run() // what it finds is found again below
		if err := t.replay.same(w.Loop.Digest()); err != nil {
			return err
		}
	}
	if t.breakAt != "" {
		if t.runs != 1 && cmd.Flags().Changed("runs") {
			return errors.New("--break-at stops a single run, so it cannot be combined with --runs")
		}
		return inspect(scripted{t.Draw()}, t.breakAt, cmd.OutOrStdout())
	}
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	now := time.Now()
	tally := &trialTally{began: now, said: now, failed: map[uint64]error{}, names: map[string]int{}, digests: map[uint64]uint64{}}
	done := uint64(0)
	runs := sim.Campaign[trialEnd]{
		From: t.Seed, Runs: t.runs, Workers: runtime.GOMAXPROCS(0),
		Run: t.runSeed,
		Done: func(seed uint64, end trialEnd, err error) bool {
			done++
			tally.add(seed, end, err)
			tally.progress(cmd.ErrOrStderr(), done, t.runs)
			return err == nil || !t.stop
		},
	}.Go(ctx)
	if t.runs == 1 {
		fmt.Fprintf(cmd.OutOrStdout(), "%s\n", t.Draw().Encode())
	}
	tally.print(cmd.OutOrStdout(), t, runs)
	if t.reach {
		tally.reached.Print(cmd.OutOrStdout())
	}
	switch {
	case len(tally.failed) > 0 && t.shrink != "":
		t.Seed = slices.Min(slices.Collect(maps.Keys(tally.failed)))
		return reduce(cmd.OutOrStdout(), t.Draw(), t.shrink)
	case len(tally.failed) > 0:
		return cli.ExitStatus(results.StatusInvalid.Exit())
	case ctx.Err() != nil:
		return cli.ExitStatus(results.StatusUnknown.Exit())
	}
	return nil
}

// runSeed simulates the trial that the seed draws.
func (t *trials) runSeed(_ context.Context, seed uint64) (end trialEnd, err error) {
	one := t.Trial
	one.Seed = seed
	var w *world.World
	if t.reach {
		w, end.reached, err = one.Draw().RunWithCoverage()
	} else {
		w, err = one.Draw().Run()
	}
	if w != nil {
		end.virtual = w.Loop.Now()
		end.events = w.Loop.Steps()
		end.digest = w.Loop.Digest()
	}
	return end, err
}

// add counts the outcome of a seed.
func (tt *trialTally) add(seed uint64, end trialEnd, err error) {
	tt.virtual += end.virtual
	tt.events += end.events
	if end.reached != nil {
		tt.reached.Add(end.reached)
	}
	if err != nil {
		tt.failed[seed] = err
		tt.digests[seed] = end.digest
		if f, ok := errors.AsType[*world.Failure](err); ok {
			tt.names[f.Name]++
		} else {
			tt.names["the simulator itself"]++
		}
	}
}

// progress prints a line every second.
func (tt *trialTally) progress(out io.Writer, done, want uint64) {
	if now := time.Now(); now.Sub(tt.said) >= time.Second {
		tt.said = now
		fmt.Fprintf(out, "%d of %d seeds, %.1f a second, %d failed\n", done, want, float64(done)/now.Sub(tt.began).Seconds(), len(tt.failed))
	}
}

func (tt *trialTally) print(out io.Writer, t *trials, runs uint64) {
	took := time.Since(tt.began)
	fmt.Fprintf(out, "%d seeds from %d: %d failed\n", runs, t.Seed, len(tt.failed))
	fmt.Fprintf(out, "  simulated %v in %v: %.1f seeds a second, %.0f times real time, %.0f events a second\n",
		tt.virtual.Round(time.Second), took.Round(time.Millisecond), float64(runs)/took.Seconds(), tt.virtual.Seconds()/took.Seconds(), float64(tt.events)/took.Seconds())
	seeds := slices.Sorted(maps.Keys(tt.failed))
	for _, seed := range seeds[:min(shown, len(seeds))] {
		fmt.Fprintf(out, "  %s\n    again: %s\n", firstLine(tt.failed[seed].Error()), t.command(seed, tt.digests[seed]))
	}
	if len(seeds) > 0 {
		var counts []string
		for _, name := range slices.Sorted(maps.Keys(tt.names)) {
			counts = append(counts, fmt.Sprint(name, " ", tt.names[name]))
		}
		fmt.Fprintf(out, "  by name: %s\n", strings.Join(counts, ", "))
	} else if runs >= 10 { // fewer say nothing
		fmt.Fprintf(out, "  none failed, which leaves a probability of at most %.2g %% that a seed does (at 95 %%)\n", leftOpen(int(runs)))
	}
}

// command returns what to type to run the seed again, up to where it failed.
func (t *trials) command(seed, digest uint64) string {
	c := fmt.Sprintf("reckon simulate trials --replay %s --break-at invalid", replaySeed(seed, digest, results.Release))
	if t.Duration != defaultDuration {
		c += fmt.Sprintf(" --duration %v", t.Duration)
	}
	if t.Rate != defaultRate {
		c += fmt.Sprintf(" --rate %v", t.Rate)
	}
	if t.defect != "" {
		c += " --defect " + t.defect
	}
	if t.Nodes > 0 {
		c += fmt.Sprintf(" --nodes %d", t.Nodes)
	}
	if t.Injections > 0 {
		c += fmt.Sprintf(" --injections %d", t.Injections)
	}
	if len(t.kinds) > 0 {
		c += " --kinds " + strings.Join(t.kinds, ",")
	}
	return c
}
