package command

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// historyOnlyFlags are the flags of reckon check that need --history.
var historyOnlyFlags = []string{"format", "model", "limit", "initial", "total", "negative-balances", "linearizable"}

func newCheck() *cobra.Command {
	var external historyCheck
	var recorded recordCheck
	c := &cobra.Command{
		Use: "check DIR", Short: "Check a recorded run again; its verdict is the exit status", GroupID: groupRead,
		Long: "Check a recorded run again; its verdict is the exit status.\n\n" +
			"The run keeps its thresholds. --threshold tries others in their place, and stores nothing.\n" +
			"Only the first check of a run with --record-only stores them.\n\n" +
			"With --history FILE it judges what another program recorded. Formats:\n" + external.formats(),
		Args: func(cmd *cobra.Command, args []string) error {
			if external.file != "" {
				return external.validate(args, recorded.certificate || recorded.stream)
			}
			for _, name := range historyOnlyFlags {
				if cmd.Flags().Changed(name) {
					return fmt.Errorf("--%s only applies with --history FILE", name)
				}
			}
			return requireOneDir(cmd, args)
		},
		RunE: func(_ *cobra.Command, args []string) error {
			if external.file != "" {
				return external.run(history.PrintableWriter(os.Stdout))
			}
			return recorded.run(args[0])
		},
	}
	external.bind(c.Flags())
	recorded.bind(c.Flags())
	return c
}

// A recordCheck is reckon check DIR: it judges a run that reckon recorded.
type recordCheck struct {
	certificate, stream, verbose bool
	thresholds                   launch.Thresholds
}

// bind declares the flags of the check.
func (c *recordCheck) bind(fs *pflag.FlagSet) {
	c.thresholds.Bind(fs)
	cli.BindVerbose(fs, &c.verbose)
	fs.BoolVar(&c.certificate, "certificate", false,
		"find the order of operations that explains all answers, and verify it by a second, simpler program")
	fs.BoolVar(&c.stream, "stream", false,
		"read the record several times instead of holding it in memory, as is always done with records that "+
			"do not fit; a note lists what is left out")
}

// run judges the run at path and prints the result; the error has the exit status.
func (c *recordCheck) run(path string) error {
	dir, err := results.Open(path)
	if err != nil {
		return err
	}
	proc.PaceHeap(judge.Garbage)
	thresholds, err := c.holds(dir)
	if err != nil {
		return err
	}
	switch {
	case c.certificate && c.stream:
		return errors.New("--certificate needs the record in memory: leave --stream out")
	case c.certificate && results.CheckRecord(dir) == nil:
		certified := checkCertificate(dir, history.PrintableWriter(os.Stdout))
		if thresholds == nil {
			return certified
		}
		judged := c.judge(dir, thresholds)
		if status, _ := cli.ExitCode(certified); status == results.StatusUnknown.Exit() { // any other failure is worse
			return cmp.Or(judged, certified)
		}
		return cmp.Or(certified, judged)
	}
	return c.judge(dir, thresholds)
}

// judge runs the checks and the thresholds, and prints the result; the error has the exit status.
func (c *recordCheck) judge(dir *results.Dir, thresholds []judge.ThresholdFunc) error {
	conclude := launch.Judge.Conclude
	if c.stream {
		conclude = launch.Judge.Stream
	}
	var summary results.Summary
	var err error
	isTrial := thresholds != nil && hasResultOrThresholds(dir)
	if isTrial {
		summary, err = conclude(dir.WithDraft(results.Discard), thresholds...)
	} else {
		var isJudged bool
		err = cli.UpdateWhole(dir, func(dir *results.Dir) (err error) {
			if summary, err = conclude(dir, thresholds...); err != nil {
				return err
			}
			isJudged = true
			return launch.WriteJUnit(dir, summary)
		})
		if err != nil && !errors.Is(err, cli.ErrInterrupted) && isJudged {
			err = fmt.Errorf("%w: %w", judge.ErrNotWritten, err)
		}
	}
	if errors.Is(err, judge.ErrNotWritten) { // a directory that is read-only, for example
		if cli.IsDiskError(err) {
			cli.Result(os.Stdout, summary, c.verbose)
			return cli.HarnessError(err)
		}
		status := cli.StatusOf(headline.StatusOf(summary.Verdict, summary.Thresholds).Outcome())
		if errors.Is(err, results.ErrPruned) {
			err = fmt.Errorf("nothing was checked, and this is the run's stored result; %w", err)
			needsRecord := thresholds == nil || c.certificate // only thresholds can be decided without it
			if needsRecord && status == nil {
				status = cli.StatusOf(results.StatusUnknown)
			}
		}
		cli.Result(os.Stdout, summary, c.verbose)
		fmt.Fprintln(os.Stderr, "reckon:", history.Printable(err.Error()))
		return status
	}
	if err != nil {
		return cli.HarnessError(err)
	}
	if isTrial {
		cli.Result(os.Stdout, summary, c.verbose)
		fmt.Fprintln(os.Stderr, "note: nothing was stored; the run keeps its own thresholds and its result")
	} else {
		cli.Summary(os.Stdout, dir, summary, c.verbose)
	}
	outcome := headline.StatusOf(summary.Verdict, summary.Thresholds).Outcome()
	if err := cli.StatusOf(summary.Verdict); err != nil {
		return err
	}
	return cli.StatusOf(outcome)
}

// hasResultOrThresholds reports whether the run has anything that other thresholds would replace.
func hasResultOrThresholds(dir *results.Dir) bool {
	stored, _ := dir.ReadThresholds() // the check reports the error
	return len(stored) > 0 || dir.Has(results.SummaryFile)
}

// holds returns the thresholds of the command line, or nil if it has none. It checks them against the plan, and prints
// their warnings.
func (c *recordCheck) holds(dir *results.Dir) ([]judge.ThresholdFunc, error) {
	if all, err := c.thresholds.Parse(); err != nil || len(all) == 0 {
		return nil, err
	}
	p, _, err := dir.Plan()
	if err != nil {
		return nil, cli.HarnessError(err)
	}
	return []judge.ThresholdFunc{c.thresholds.Func(p.Options.FailureTimeout)}, c.thresholds.Check(p)
}

func newReport() *cobra.Command {
	var look plotspec.Look
	cmd := &cobra.Command{
		Use: "report DIR", Short: "Write the summary and the report of a recorded run again", GroupID: groupRead,
		Args: requireOneDir, RunE: func(_ *cobra.Command, args []string) error {
			if err := canvas.SetType(look.Type); err != nil {
				return err
			}
			dir, err := results.Open(args[0])
			if err != nil {
				return err
			}
			proc.PaceHeap(judge.Garbage)
			if err := cli.UpdateWhole(dir, launch.WriteReport); err != nil {
				return cli.HarnessError(err)
			}
			fmt.Println(dir.Path("report.html"))
			return nil
		},
	}
	look.Bind(cmd.Flags())
	return cmd
}

func requireOneDir(cmd *cobra.Command, args []string) error {
	if len(args) != 1 {
		return fmt.Errorf("%s wants the directory of one run, for example runs/latest", cmd.Name())
	}
	return nil
}
