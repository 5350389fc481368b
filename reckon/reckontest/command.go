package reckontest

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// A request is a parsed command line.
type request struct {
	*plan.Plan // nil for the subcommands of simulate

	args      []string
	cmd       *cobra.Command
	simulated bool
	replays   bool
	options   simulate.Options
	limits    launch.Thresholds
}

// argument matches a value in quotes, perhaps after its flag, or else anything up to a space.
var argument = regexp.MustCompile(`(--[\w-]+=)?(?:'([^']*)'|"([^"]*)")(?:[\s\pZ]|$)|([^\s\pZ]+)`)

// splitArguments splits a command line at the spaces outside quoted values. Unlike a shell, it leaves other quotes,
// backslashes and operators alone, so that p99<1s and JSON need no escaping.
func splitArguments(line string) (args []string) {
	for _, groups := range argument.FindAllStringSubmatch(line, -1) {
		args = append(args, strings.Join(groups[1:], ""))
	}
	return args
}

// planOf parses a command line with the parsers of the command reckon, and plans its run.
func planOf(args []string) (*request, error) {
	r := &request{args: args, cmd: &cobra.Command{Use: "reckon"}}
	r.simulated = len(args) > 0 && args[0] == "simulate"
	if !r.simulated {
		return r, r.planRun(plan.New, args)
	}
	for _, sub := range []*cobra.Command{simulate.Scenarios(), simulate.Trials()} {
		if len(args) > 1 && args[1] == sub.Name() {
			r.cmd = sub
			if err := sub.ParseFlags(args[2:]); err != nil {
				return r, err
			}
			return r, sub.ValidateArgs(sub.Flags().Args())
		}
	}
	return r, r.planRun(plan.Simulated, args[1:])
}

// planRun parses the four arguments and the flags of a run.
func (r *request) planRun(newPlan func(plan.Args, plan.Flags) (*plan.Plan, error), args []string) error {
	fs := r.cmd.Flags()
	cli.AddArgFlags(fs)
	local := pflag.NewFlagSet("", pflag.ContinueOnError)
	r.limits.Bind(local)
	if r.simulated {
		r.options.Bind(local)
	}
	fs.AddFlagSet(local) // a flag of the test's own system keeps its name
	flags.AddAliases(fs)
	if err := r.cmd.ParseFlags(args); err != nil {
		return err
	}
	if err := r.options.Seed(fs); err != nil {
		return err
	}
	r.replays = local.Changed("replay")
	w, err := cli.ParseArgs(r.cmd, fs.Args())
	if err != nil {
		return err
	}
	isLocal := func(f *pflag.Flag) bool { return local.Lookup(f.Name) == f }
	if r.Plan, err = newPlan(w, cli.GivenFlags(fs, isLocal)); err != nil {
		return err
	}
	r.Origin.Warnings = append(r.Origin.Warnings, flags.SyntaxWarnings(fs)...)
	if err := launch.CheckOverlaps(r.Plan, fs); err != nil {
		return err
	}
	return r.limits.Check(r.Plan)
}

// isSingleRun reports whether the command line asks for one run and its summary.
func (r *request) isSingleRun() bool {
	return !r.simulated || (r.options.Runs == 1 && r.options.Shrink == "" && !r.replays)
}

// execute runs the simulator's command. The subcommands have options of their own, and ignore o.
func (r *request) execute(out io.Writer, o simulate.Options) error {
	r.cmd.SetOut(out)
	r.cmd.SetErr(out)
	if r.Plan == nil {
		return r.cmd.RunE(r.cmd, r.cmd.Flags().Args())
	}
	return simulate.Run(r.cmd, r.Plan, o)
}

// inspect simulates with the breakpoint, and then removes that. The verdict must come from a run without it, because a
// prompt can change the run or leave it early.
func (r *request) inspect(t testing.TB) {
	t.Helper()
	r.verdictOf(t, r.execute(t.Output(), r.options))
	if err := r.cmd.Flags().Set("break-at", ""); err != nil {
		t.Fatal(err)
	}
}

// testCommand fails the test unless the simulator's command succeeds.
func (r *request) testCommand(t testing.TB) results.Summary {
	t.Helper()
	if !hasMain {
		t.Fatal(withoutMain)
	}
	if r.cmd.Flags().Changed("break-at") {
		r.inspect(t)
	}
	o := r.options
	o.Limits = &r.limits
	if o.Stop || r.replays { // these leave a run's directory
		o.Location = newLocation(t)
	}
	verdict := r.verdictOf(t, r.execute(t.Output(), o))
	if verdict != results.StatusValid {
		t.Errorf("reckon %s: exit status %d; the output above says why", strings.Join(r.args, " "), verdict.Exit())
	} else if o.Location != "" && !keepsArtifacts() {
		if err := os.RemoveAll(o.Location); err != nil {
			t.Error(err)
		}
	}
	return results.Summary{Verdict: verdict}
}

// verdictOf returns the verdict that a command's error stands for. Any other error ends the test.
func (r *request) verdictOf(t testing.TB, err error) results.Status {
	t.Helper()
	status, hasMessage := cli.ExitCode(err)
	all := []results.Status{
		results.StatusValid, results.StatusInvalid, results.StatusInconclusive, results.StatusUnknown,
	}
	i := slices.IndexFunc(all, func(s results.Status) bool { return s.Exit() == status })
	if hasMessage || i < 0 {
		t.Fatalf("reckon %s: %v", strings.Join(r.args, " "), err)
	}
	return all[i]
}
