package hunt

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/hunt/zoo"
)

// NewZoo returns the commands zoo and audit.
func NewZoo(group string) []*cobra.Command {
	commands := []*cobra.Command{newZoo(), newAudit()}
	for _, c := range commands {
		c.GroupID = group
	}
	return commands
}

func newZoo() *cobra.Command {
	var location string
	var tries, repeats int
	cmd := &cobra.Command{
		Use: "zoo [ISSUE...|all]", Short: "Reproduce known bugs of etcd, and check that reckon finds them",
		Long: `Without an argument, zoo lists known bugs of etcd. With issue numbers, it runs the affected version of
each until the bug is found, and then its control as often: a version with the fix, though not always
the first. The control of an open bug is an earlier version, or the same run without the fault. The check that must
find the bug does not know which version runs.
A server is built from source when it is first needed, which takes minutes.

The exit status is 0 if every bug was found in the affected version and not in its control, 1 if not,
and 4 if a run was inconclusive.`,
		Example: `  reckon zoo
  reckon zoo 13766
  reckon zoo all --repeats 5   how often each is found`,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case tries < 1:
				return fmt.Errorf("--tries %d: must be at least 1", tries)
			case repeats < 0:
				return fmt.Errorf("--repeats %d: must not be negative", repeats)
			case len(args) == 0 && cmd.Flags().NFlag() > 0:
				return errors.New("which bugs? For example: reckon zoo 13766, or reckon zoo all")
			case len(args) == 0:
				printBugs(cmd.OutOrStdout())
				return nil
			}
			bugs, err := findBugs(args)
			if err != nil {
				return err
			}
			for _, b := range bugs { // no run waits for a build
				for _, w := range []plan.Args{b.Args(b.Affected), b.Controlled()} {
					_, _, refused, err := prepare(b, w)
					if err != nil {
						return fmt.Errorf("%s: %w", b.Issue, err)
					}
					if refused != "" {
						return fmt.Errorf("%s: %s", b.Issue, refused)
					}
				}
			}
			return withRunner(location, "zoo", func(k bugRunner) error { return k.reproduceAll(bugs, tries, repeats) })
		},
	}
	fs := cmd.Flags()
	fs.StringVar(&location, "result-location", "", "the directory of the runs; those that it has are not repeated (default runs/TIME-zoo)")
	fs.IntVar(&tries, "tries", 3, "at most how many runs of the affected version")
	fs.IntVar(&repeats, "repeats", 0, "run both versions this many times, found or not; 0: until the bug is found")
	return cmd
}

// printBugs prints a table of all known bugs.
func printBugs(out io.Writer) {
	w := cli.Table(out, "ISSUE", "AFFECTED", "FIXED IN", "CONTROL", "FOUND IN", "")
	for _, b := range zoo.All() {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d of %d runs\t%s\n",
			b.Issue, b.Affected, b.FixedIn(), controlName(b), b.Detected.Found, b.Detected.Runs, b.Title)
	}
	w.Flush()
}

// controlName names the control of a bug. If it runs the affected version, the name says what differs.
func controlName(b zoo.Bug) string {
	switch control := b.Controlled(); {
	case control.System != b.Affected:
		return control.System
	case control.Fault == "none":
		return "no fault"
	default:
		return "fault " + control.Fault
	}
}

// findBugs returns the bugs with the given issue numbers, or all bugs for "all".
func findBugs(issues []string) (bugs []zoo.Bug, err error) {
	if len(issues) == 1 && issues[0] == "all" {
		return zoo.All(), nil
	}
	if slices.Contains(issues, "all") {
		return nil, errors.New("all cannot be combined with single bugs; use reckon zoo all")
	}
	for _, issue := range issues {
		b, err := zoo.Find(issue)
		if err != nil {
			return nil, err
		}
		bugs = append(bugs, b)
	}
	return bugs, nil
}

// reproduceAll runs every bug's two versions, and prints what was found.
func (r bugRunner) reproduceAll(bugs []zoo.Bug, tries, repeats int) error {
	worst := check.Valid
	for _, b := range bugs {
		v, err := r.reproduce(b, tries, repeats)
		if err != nil {
			return err
		}
		worst = worst.Worst(v)
	}
	fmt.Printf("\nruns: %s\n", r.Location)
	return cli.VerdictError(worst)
}

// reproduce runs a bug's affected version and its control. It returns Valid if only the affected version shows the bug.
func (r bugRunner) reproduce(b zoo.Bug, tries, repeats int) (check.Verdict, error) {
	cli.Line(os.Stdout, b.Issue+"  ", b.Title+": "+strings.Join(strings.Fields(b.Cause), " "))
	maxRuns := tries
	if repeats > 0 {
		maxRuns = repeats
	}
	affected, last, err := r.runVersion(b, false, maxRuns, repeats == 0)
	if err != nil {
		return check.Unknown, err
	}
	cli.Line(os.Stdout, fmt.Sprintf("  %-14s ", b.Affected), describe(b, affected, last, "found", "NOT FOUND"))
	control, found, err := r.runVersion(b, true, affected.Runs, false)
	if err != nil {
		return check.Unknown, err
	}
	cli.Line(os.Stdout, fmt.Sprintf("  %-14s ", controlName(b)), describe(b, control, found, "FOUND", "not found"))
	switch {
	case control.Found > 0:
		return check.Invalid, nil
	case affected.Runs == 0 || control.Runs == 0:
		return check.Unknown, nil
	case affected.Found == 0:
		return check.Invalid, nil
	}
	return check.Valid, nil
}

// runVersion makes up to maxRuns runs of the control, or else of the affected version. The tally omits inconclusive
// runs. last is the first run that shows the bug, or else the last run.
func (r bugRunner) runVersion(b zoo.Bug, control bool, maxRuns int, untilFound bool) (t zoo.Tally, last trial, err error) {
	w := b.Args(b.Affected)
	if control {
		w = b.Controlled()
	}
	b, s, _, err := prepare(b, w)
	if err != nil {
		return t, last, err
	}
	for n := 1; n <= maxRuns; n++ {
		one, err := r.try(b, s, n)
		if err != nil {
			return t, last, err
		}
		if one.verdict != check.Unknown {
			t.Runs++
		}
		if last.verdict != check.Invalid {
			last = one
		}
		if one.verdict == check.Invalid {
			t.Found++
			if untilFound {
				break
			}
		}
	}
	return t, last, nil
}

// describe says in how many runs the bug was found, and by what.
func describe(b zoo.Bug, t zoo.Tally, last trial, found, notFound string) string {
	switch {
	case t.Runs == 0:
		return "inconclusive: " + history.Printable(truncate(last.evidence))
	case t.Found == 0:
		return fmt.Sprintf("%s in %s", notFound, zoo.Runs(t.Runs))
	}
	return fmt.Sprintf("%s in %d of %s, by %s: %s", found, t.Found, zoo.Runs(t.Runs),
		strings.TrimPrefix(b.By(), "check "), history.Printable(truncate(last.evidence)))
}
