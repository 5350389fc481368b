// Package simulate is the command that runs plans in virtual time: one seed with a run's directory,
// many seeds with what they came to, or trials of drawn scenarios.
package simulate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Options are the flags of simulate that are no part of a run.
type Options struct {
	Runs     uint64 // seeds, from the plan's on
	Stop     bool   // at the first run that is not valid
	BreakAt  string // a point at which to stop for a person or a script; "": none
	Debug    bool   // stop before anything happens
	Shrink   string // the directory for what a failing run is reduced to; "": it is not
	Location string // of the directory; "": runs/TIME-ARGUMENTS
	Record   bool   // leave checking and drawing to reckon check
	// Limits are the thresholds that each run is held to; nil: none.
	Limits  *launch.Thresholds
	Verbose bool // print all rows of the scorecard
	replay  replay
}

// Seed sets the flag --seed to that of --replay, where that is given.
func (o *Options) Seed(fs *pflag.FlagSet) error {
	if !o.replay.given {
		return nil
	}
	if fs.Changed("seed") || o.Runs > 1 {
		return errors.New("--replay repeats one seed, so it cannot be combined with --seed or --runs")
	}
	return fs.Set("seed", strconv.FormatUint(o.replay.seed, 10))
}

// NotOfTheRun marks flags that are no part of a run's plan.
const NotOfTheRun = "not of the run"

// Bind declares the flags.
func (o *Options) Bind(fs *pflag.FlagSet) {
	fs.Uint64Var(&o.Runs, "runs", 1, "how many seeds to simulate, from --seed on, on all cores; "+
		"several runs are not saved, except one that --break stops at")
	fs.BoolVar(&o.Stop, "break", false, "with --runs: stop at the first run that is not valid, and leave its directory")
	fs.StringVar(&o.BreakAt, "break-at", "", "stop there and show a prompt, or run the commands of a script on standard input: at an event of the simulation (its number), a time since the beginning of the load (12.5s), an event of the record (fault, leads:2), or where something became invalid (invalid)")
	fs.StringVar(&o.Shrink, "shrink", "", "reduce the first run that is invalid to a minimal scenario, for at most a minute, and leave it in this directory with a drawing")
	o.replay.bind(fs)
	for _, name := range []string{"runs", "break", "break-at", "shrink", "replay"} {
		_ = fs.SetAnnotation(name, NotOfTheRun, []string{}) // the flag is there
	}
}

// Run simulates the plan as the options ask.
func Run(cmd *cobra.Command, p *plan.Plan, o Options) error {
	sim.CollectRarely()
	proc.SurviveClosedOutput()
	switch {
	case o.Runs == 0:
		return errors.New("--runs 0: must be at least 1")
	case (o.BreakAt != "" || o.Debug) && o.Runs > 1:
		return errors.New("--break-at and --debug stop a single run, so they cannot be combined with --runs")
	case o.Limits.Given() && (o.BreakAt != "" || o.Shrink != ""):
		return errors.New("--threshold cannot be combined with --break-at or --shrink, which measure nothing")
	}
	for _, note := range append(sim.Ignored(p), preview.InputNotes(p)...) {
		fmt.Fprintln(cmd.ErrOrStderr(), "note:", history.Printable(note))
	}
	cli.PlanWarnings(cmd.ErrOrStderr(), p)
	if o.replay.digest != 0 {
		s, err := sim.New(p)
		if err != nil {
			return err
		}
		defer s.Close()
		_ = s.RunPlan() // what it finds is found again below
		if err := o.replay.same(s.Loop.Digest()); err != nil {
			return err
		}
	}
	switch {
	case o.BreakAt != "" || o.Debug:
		return inspect(planned{p}, o.BreakAt, cmd.OutOrStdout())
	case o.Runs == 1 && o.Shrink != "":
		return shrinkPlan(cmd, p, o)
	case o.Runs == 1:
		return simulateOne(p, o)
	}
	return simulateMany(cmd, p, o)
}

// shrinkPlan reduces the plan's run, if it is invalid.
func shrinkPlan(cmd *cobra.Command, p *plan.Plan, o Options) error {
	s, err := sim.New(p)
	if err != nil {
		return err
	}
	defer s.Close()
	_ = s.RunPlan() // what it finds is found again
	small, err := s.Scenario()
	if err != nil {
		return fmt.Errorf("--shrink: %w", err)
	}
	return reduce(cmd.OutOrStdout(), small, o.Shrink)
}

// simulateOne simulates one seed and leaves a directory as a real run does.
func simulateOne(p *plan.Plan, o Options) error {
	if err := launch.CheckUnused(o.Location, "a run never overwrites another"); err != nil {
		return err
	}
	proc.PaceHeap(judge.Garbage)
	dir, went, err := recordOne(p, o)
	if err != nil {
		return err
	}
	if o.Location == "" {
		_ = results.PointLatest(dir.Path()) // only a convenience: the path is printed below
	}
	var summary results.Summary
	if !o.Record {
		summary, err = launch.Judge.Conclude(dir, o.Limits.Func(p.Options.FailureTimeout))
	}
	if err := errors.Join(err, dir.ReturnToOwner()); err != nil {
		return cli.HarnessError(err)
	}
	fmt.Println(went)
	if o.Record {
		fmt.Printf("recorded in %s; reckon check %s checks and draws it\n", dir, results.Quote(dir.Path()))
		return nil
	}
	cli.Summary(os.Stdout, dir, summary, o.Verbose)
	return launch.FinishRun(dir, summary)
}

// recordOne simulates the plan, records the run, and returns the result in a few words. It releases the
// simulation's memory when it returns. An interrupted run leaves no directory.
func recordOne(p *plan.Plan, o Options) (dir *results.Dir, went string, err error) {
	s, err := sim.New(p)
	if err != nil {
		return nil, "", err
	}
	defer s.Close()
	if dir, err = launch.Create(p, o.Location); err != nil {
		return nil, "", err
	}
	file := results.NewSimulatedFile(p, dir.Path())
	o.Limits.AddTo(&file)
	if err := dir.WritePlan(file); err != nil {
		return nil, "", cli.HarnessError(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	s.Stream(untilInterrupted{dir, ctx})
	began := time.Now()
	_ = s.RunPlan() // what it found is in the record
	took := time.Since(began)
	err = errors.Join(s.Record(dir), dir.Close())
	if ctx.Err() != nil {
		return nil, "", errors.Join(cli.ErrInterrupted, os.RemoveAll(dir.Path()))
	}
	if err != nil {
		return nil, "", cli.HarnessError(err)
	}
	return dir, fmt.Sprintf("simulated %v in %v (%.0f times real time), %d events, digest %016x",
		s.Loop.Now().Round(time.Millisecond), took.Round(time.Millisecond), s.Loop.Now().Seconds()/took.Seconds(), s.Loop.Steps(), s.Loop.Digest()), nil
}

// untilInterrupted is a run's directory that takes no more operations after an interrupt, which ends the
// simulation.
type untilInterrupted struct {
	*results.Dir
	ctx context.Context
}

func (i untilInterrupted) Op(op history.Op) error {
	if err := i.ctx.Err(); err != nil {
		return err
	}
	return i.Dir.Op(op)
}

// outcome is what one seed of a campaign came to.
type outcome struct {
	seed   uint64
	status results.Status
	reason string
	// limited: the run is valid, and its status is that of a threshold that it did not keep.
	limited  bool
	values   map[string]measure.Reading // see talliedValues
	virtual  time.Duration
	digest   uint64
	warnings []results.WarningKind // about the simulator
}

// Seeded returns the plan of a simulated run with the seed. It has the flags that were given: some refuse others, also
// where those have their defaults.
func Seeded(p *plan.Plan, seed uint64) (*plan.Plan, error) {
	c := simplify.Given(p.Args, p.Flags, p.Given)
	c.Flags["seed"] = []string{strconv.FormatUint(seed, 10)}
	seeded, err := plan.Approximated(c.Args, c.Flags)
	if err == nil {
		seeded.SetImport(p.Import)
	}
	return seeded, err
}

// Seed simulates the plan with another seed on such a machine, in memory, and returns the summary, for how long it went on
// in virtual time, and the digest of its events.
func Seed(ctx context.Context, p *plan.Plan, seed uint64, m sim.Machine) (results.Summary, time.Duration, uint64, error) {
	p, err := Seeded(p, seed)
	if err != nil {
		return results.Summary{}, 0, 0, err
	}
	s, err := sim.NewOn(p, m)
	if err != nil {
		return results.Summary{}, 0, 0, err
	}
	defer s.Close()
	_ = s.RunPlan() // what it found is in the record
	sum := judge.Of(p, results.PlanFile{Backend: results.Simulated}, &s.History, s.Verdicts(ctx))
	return sum, s.Loop.Now(), s.Loop.Digest(), nil
}

func simulateSeed(ctx context.Context, p *plan.Plan, seed uint64, l *launch.Thresholds) (outcome, error) {
	sum, virtual, digest, err := Seed(ctx, p, seed, sim.Machine{})
	if err != nil {
		return outcome{}, err
	}
	o := outcome{
		seed: seed, status: sum.Verdict, reason: reasonOf(sum), values: talliedValues(sum), virtual: virtual, digest: digest,
		warnings: sum.Findings.SimulatorWarnings(),
	}
	if sum.Verdict == results.StatusValid {
		o.hold(l.Func(p.Options.FailureTimeout)(sum))
	}
	return o, nil
}

// hold gives the outcome of a valid run the status and the reason of its worst threshold.
func (o *outcome) hold(thresholds []check.Result) {
	for _, t := range thresholds {
		status := results.StatusUnknown
		if t.Verdict == check.Invalid {
			status = results.StatusInvalid
		}
		if t.Verdict != check.Valid && o.status.Worst(status) != o.status {
			o.status = status
			o.reason = t.Name + ": " + t.Detail
			o.limited = true
		}
	}
}

// reasonOf returns the first check that is not valid, or what the summary says.
func reasonOf(s results.Summary) string {
	for _, c := range s.Checks {
		if s.Verdict == results.StatusInvalid && c.Verdict == check.Invalid && !c.NotGuaranteed {
			return c.Name + ": " + c.Detail
		}
	}
	return s.Reason
}

const savedRunsNote = "with --runs, --result-location gets only the first run that is not valid, and only with " +
	"--break. To save every run, use reckon matrix --simulate with repeats and reports: on-demand, " +
	"as examples/failover.yaml does"

// simulateMany simulates many seeds and prints what they came to.
func simulateMany(cmd *cobra.Command, p *plan.Plan, o Options) error {
	if _, err := sim.New(p); err != nil {
		return err
	}
	if o.Location != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "note:", savedRunsNote)
	}
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	t := newTally(cmd.ErrOrStderr(), o.Runs)
	t.limits = o.Limits
	t.simulate(ctx, p, o.Stop)
	t.print(cmd.OutOrStdout(), p)
	if t.bad() && (o.Stop || o.Shrink != "") {
		return simulateFirst(cmd, p, o, t)
	}
	return cli.StatusOf(t.status(ctx.Err() != nil))
}

// simulateFirst simulates the first seed that was not valid again, with a directory.
func simulateFirst(cmd *cobra.Command, p *plan.Plan, o Options, t *tally) error {
	again, err := Seeded(p, t.first())
	if err != nil {
		return cli.HarnessError(err)
	}
	again.Given = p.Given
	if o.Shrink != "" {
		return shrinkPlan(cmd, again, o)
	}
	return simulateOne(again, o)
}
