package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/internal/command/exit"
	"github.com/reckon-bench/reckon/internal/command/figures"
	"github.com/reckon-bench/reckon/internal/command/limits"
	"github.com/reckon-bench/reckon/internal/command/screen"
	"github.com/reckon-bench/reckon/internal/scorecard"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/heap"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/judge"
)

func newCheck() *cobra.Command {
	var f historyCheck
	var certificate, stream, verbose bool
	var held limits.Limits
	c := &cobra.Command{
		Use: "check DIR", Short: "Check a recorded run again; its verdict is the exit status", GroupID: groupRecords,
		Long: "Check a recorded run again; its verdict is the exit status.\n\n" +
			"With --history FILE it judges what another program recorded. Formats:\n" + f.formats(),
		Args: func(cmd *cobra.Command, args []string) error {
			if f.file != "" {
				return f.validate(args, certificate || stream)
			}
			for _, name := range []string{"format", "model", "limit", "initial", "total", "negative-balances", "linearizable"} {
				if cmd.Flags().Changed(name) {
					return fmt.Errorf("--%s only applies with --history FILE", name)
				}
			}
			return requireOneDir(cmd, args)
		},
		RunE: func(_ *cobra.Command, args []string) error {
			if f.file != "" {
				return f.run(history.PrintableWriter(os.Stdout))
			}
			dir, err := results.Open(args[0])
			if err != nil {
				return err
			}
			heap.Pace(judge.Garbage)
			held.Recall(dir)
			election, err := electionTimeout(dir, &held)
			if err != nil {
				return err
			}
			switch {
			case certificate && stream:
				return errors.New("--certificate needs the record in memory: leave --stream out")
			case certificate:
				return checkCertificate(dir, history.PrintableWriter(os.Stdout))
			}
			conclude := judge.Conclude
			if stream {
				conclude = judge.Stream
			}
			summary, err := conclude(dir, held.Hold(election))
			if errors.Is(err, judge.ErrNotWritten) { // a directory that is read-only, for example
				screen.Result(os.Stdout, summary, verbose)
				fmt.Fprintln(os.Stderr, "reckon:", history.Printable(err.Error()))
				return exit.Of(scorecard.StatusOf(summary.Verdict, summary.Thresholds).Outcome())
			}
			if err != nil {
				return exit.Harness(err)
			}
			screen.Summary(os.Stdout, dir, summary, verbose)
			return cmp.Or(exit.Of(summary.Verdict), limits.Report(dir, summary))
		},
	}
	f.bind(c.Flags())
	held.Bind(c.Flags())
	screen.BindVerbose(c.Flags(), &verbose)
	c.Flags().BoolVar(&certificate, "certificate", false, "find the order of operations that explains all answers, and verify it by a second, simpler program")
	c.Flags().BoolVar(&stream, "stream", false,
		"read the record several times instead of holding it in memory, as is always done with records that do not fit; "+
			"a note lists what is left out")
	return c
}

// electionTimeout returns the election timeout of the run's system, or 0 if there are no thresholds that could need it.
func electionTimeout(dir *results.Dir, held *limits.Limits) (time.Duration, error) {
	if all, err := held.Parse(); err != nil || len(all) == 0 {
		return 0, err
	}
	p, _, err := dir.Plan()
	if err != nil {
		return 0, exit.Harness(err)
	}
	return p.Options.FailureTimeout, nil
}

func newReport() *cobra.Command {
	var look figures.Look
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
			old, err := dir.ReadSummary()
			if errors.Is(err, os.ErrNotExist) {
				_, err = judge.Conclude(dir)
			} else if err == nil {
				err = judge.Redraw(dir, old.Checks, func(results.Summary) []check.Result { return old.Thresholds })
			}
			if err != nil {
				return exit.Harness(err)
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
