package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/verdict"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
)

// maxRepeats bounds how often a plan is run: the summaries are held in memory.
const maxRepeats = 1000

// repeatFlags holds the flags that say how often a plan is run.
type repeatFlags struct{ repeats, retries int }

func (r *repeatFlags) bind(fs *pflag.FlagSet) {
	fs.IntVar(&r.repeats, "repeats", 1,
		"run this many times with consecutive seeds, and print medians; the same --result-location continues "+
			"an interrupted series")
	fs.IntVar(&r.retries, "retry-harness", 0,
		"how often to repeat an inconclusive run (default: 0, or 2 with --repeats)")
}

// validate returns an error for values that are out of range or conflict with the other flags.
func (r *repeatFlags) validate(cmd *cobra.Command, l localFlags) error {
	switch {
	case r.retries < 0:
		return fmt.Errorf("--retry-harness %d: must not be negative", r.retries)
	case r.retries > 0 && (l.record || l.debug):
		return errors.New("--retry-harness cannot be combined with --record-only or --debug, which give no verdict")
	case r.repeats < 1 || r.repeats > maxRepeats:
		return fmt.Errorf("--repeats %d: must be from 1 to %d", r.repeats, maxRepeats)
	case cmd.Flags().Changed("repeats") && (l.record || l.debug):
		return errors.New("--repeats cannot be combined with --record-only or --debug, which measure nothing")
	}
	return nil
}

// ignoreRepeatFlags lets a command that runs nothing accept --repeats and --retry-harness, so that it takes the
// command line of any run. The returned function validates them and calls do.
func ignoreRepeatFlags(cmd *cobra.Command, do planAction) planAction {
	var r repeatFlags
	bindOwnFlags(cmd, r.bind)
	hideFlags(cmd, "repeats", "retry-harness")
	return func(cmd *cobra.Command, p *plan.Plan, l localFlags) error {
		if err := r.validate(cmd, l); err != nil {
			return err
		}
		return do(cmd, p, l)
	}
}

// addRepeatFlags adds --repeats and --retry-harness to the command, and returns the function that runs its plan
// accordingly.
func addRepeatFlags(cmd *cobra.Command) planAction {
	var r repeatFlags
	bindOwnFlags(cmd, r.bind)
	return func(cmd *cobra.Command, p *plan.Plan, l localFlags) error {
		if err := r.validate(cmd, l); err != nil {
			return err
		}
		cli.PlanWarnings(cmd.ErrOrStderr(), p)
		if !cmd.Flags().Changed("repeats") {
			l.attempts = &attempts{}
			return l.attempts.retryInconclusive(l.location, r.retries, func() error { return runPlan(cmd, p, l) })
		}
		var extraArgs []string // flags that are not part of the plan
		for _, name := range []string{"keep-data", "threshold"} {
			if f := cmd.Flags().Lookup(name); f.Changed {
				for _, v := range plan.FlagValues(f) {
					extraArgs = append(extraArgs, "--"+name+"="+v)
				}
			}
		}
		if !cmd.Flags().Changed("retry-harness") {
			r.retries = series.Usual
		}
		return runRepeats(p, l, r.repeats, r.retries, extraArgs)
	}
}

// attempts is what a command remembers of its inconclusive runs.
type attempts struct {
	dir      string   // of the current attempt; "" until it is created
	warnings []string // about the earlier attempts
}

// retryInconclusive calls run, and retries it while it is inconclusive, at most retries times. If a location was
// given, its contents are moved aside before each retry.
func (a *attempts) retryInconclusive(location string, retries int, run func() error) error {
	for ; ; retries-- {
		err := run()
		status, unreported := cli.ExitCode(err)
		if status != cli.HarnessStatus || retries == 0 {
			return err
		}
		if unreported {
			fmt.Fprintln(os.Stderr, "reckon:", history.Printable(err.Error()))
		}
		if s, _ := series.Summary(a.dir); a.dir != "" && verdict.StandsWithoutReport(s) {
			fmt.Fprintln(os.Stderr, "not repeated, as its summary has a result:", history.Printable(s.Reason))
			return cli.StatusOf(headline.StatusOf(s.Verdict, s.Thresholds).Outcome())
		}
		if a.dir != "" && series.IsUnjudged(a.dir) { // another attempt would hide what this one has found
			return cli.ExitStatus(status)
		}
		fmt.Fprintln(os.Stderr, "\ninconclusive: running it again")
		if err := a.setAside(location); err != nil {
			return cli.HarnessError(err)
		}
	}
}

// setAside frees the location for the next attempt, and notes what the current one found. Without a location, each
// attempt has a directory of its own.
func (a *attempts) setAside(location string) error {
	dir := a.dir
	a.dir = ""
	if location != "" {
		parent := series.Series{Location: filepath.Dir(filepath.Clean(location))}
		where, err := parent.SetAside(filepath.Base(location))
		if err != nil {
			return err
		}
		dir = filepath.Join(parent.Location, where)
	}
	s, _ := series.Summary(dir) // an attempt without a summary has found nothing
	if found := verdict.FoundByAttempt(s); found != "" {
		a.warnings = append(a.warnings, verdict.AttemptWarning(found, dir))
	}
	return nil
}

// runRepeats runs the plan the given number of times and prints statistics of the runs.
func runRepeats(p *plan.Plan, l localFlags, repeats, retries int, extraArgs []string) error {
	location := l.location
	if err := launch.Claimable(location); err != nil {
		return err
	}
	if err := launch.Ready(p); err != nil {
		return err
	}
	if err := launch.CheckSpace(p, location); err != nil {
		return err
	}
	if err := launch.PassImport(p); err != nil {
		return err
	}
	printNotes(preview.InputNotes(p))
	short := p.Args
	short.System = launch.ShortSystem(short.System)
	s := &series.Series{Location: launch.Place(location, "repeats-"+launch.InPath(short.String())), Repeats: retries}
	args := append(simplify.Given(p.Args, p.Flags, p.Given).Arguments(), extraArgs...)
	unlock, err := launch.Claim(s.Location, args, matrix.Shard{})
	if err != nil {
		return err
	}
	defer unlock()
	args = append(args, launch.OriginArgument(p.Origin))
	plans := launch.Seeds(args, p.Options.Seed, repeats, matrix.Shard{})
	all, err := launch.List(s, plans, nil)
	if err != nil {
		return err
	}
	for i, run := range all {
		if run.Definitions != results.DefinitionsVersion { // an earlier release judged it by other rules
			all[i].Thresholds = l.limits.Func(p.Options.FailureTimeout)(run)
		}
	}
	err = printRepeats(os.Stdout, p, all)
	for _, run := range plans {
		for _, w := range series.AttemptWarnings(filepath.Join(s.Location, run.Name)) {
			cli.Line(os.Stdout, "warning: ", w)
		}
	}
	fmt.Printf("\nruns: %s\n", s.Location)
	return err
}

// printRepeats prints the verdicts, and the medians of the time to recover and of the longest outage. Its
// error has the exit status of the worst run, where a missed threshold counts as invalid.
func printRepeats(out io.Writer, p *plan.Plan, all []results.Summary) error {
	conclusive, verdicts := series.Conclusive(all)
	fmt.Fprintf(out, "\n%s, seeds %d to %d: %s\n\n",
		p.Args, p.Options.Seed, p.Options.Seed+uint64(len(all))-1, verdicts)
	if err := printMedians(out, conclusive); err != nil {
		return err
	}
	worst, missed := worstOutcome(all)
	if missed > 0 {
		fmt.Fprintf(out, "\nThresholds missed: %d.\n", missed)
	}
	return cli.StatusOf(worst)
}

// printMedians prints the medians of the time to recover and of the longest outage, with their confidence intervals.
func printMedians(out io.Writer, conclusive []results.Summary) error {
	w := cli.Table(out)
	fmt.Fprintln(w, "\tmedian\t95 % interval")
	for _, name := range []string{measure.TimeToRecover, measure.Outage} {
		m, err := measure.Find(name)
		if err != nil {
			return cli.HarnessError(err)
		}
		var all []measure.Reading
		for _, s := range conclusive {
			// A run with a violation is conclusive despite harness defects, but its times are not reliable.
			if r := m.Read(measure.From(s)); r.HasValue() && len(s.Inconclusive) == 0 {
				all = append(all, r)
			}
		}
		slices.SortFunc(all, measure.Reading.Compare)
		interval := "-"
		if k := stats.MedianRank(len(all)); k > 0 {
			interval = all[k-1].Text(m.Unit) + " to " + all[len(all)-k].Text(m.Unit)
		}
		if len(all) > 0 {
			fmt.Fprintf(w, "%s\t%s\t%s\n", m.Title(), measure.Median(all).Text(m.Unit), interval)
		}
	}
	w.Flush()
	if stats.MedianRank(len(conclusive)) == 0 {
		fmt.Fprintln(out,
			"\nAn interval takes at least 6 runs: "+
				"the same command with a higher --repeats and this --result-location adds some.")
	}
	return nil
}

// worstOutcome returns the worst status of the runs, thresholds included, and the number of missed thresholds.
func worstOutcome(all []results.Summary) (worst results.Status, missed int) {
	worst = results.StatusValid
	for _, s := range all {
		worst = worst.Worst(s.Verdict)
		for _, t := range s.Thresholds {
			switch t.Verdict {
			case check.Invalid:
				worst = worst.Worst(results.StatusInvalid)
				missed++
			case check.Unknown:
				worst = worst.Worst(results.StatusUnknown)
			}
		}
	}
	return worst, missed
}
