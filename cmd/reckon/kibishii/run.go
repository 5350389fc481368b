package kibishii

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/workloads/kibishii"
	"github.com/reckon-bench/reckon/workloads/kibishii/fleet"
)

// The exit statuses of the original's callers, besides 0 for success.
const (
	exitFailed      = 1
	exitIncomplete  = 2
	exitTooFewNodes = 101
)

// exitWith prints the error, and returns an error that sets the exit status.
func exitWith(status int, err error) error {
	fmt.Fprintln(os.Stderr, "reckon:", history.Printable(err.Error()))
	return cli.ExitStatus(status)
}

// runFlags holds the flags of "kibishii run".
type runFlags struct {
	access  cli.AccessFlags
	command fleet.Command
	nodes   int
	wait    time.Duration
	json    bool
	passes  int
	given   func(flag string) bool
}

// The operations of "kibishii run".
const (
	opGenerate = string(kibishii.CmdGenerate)
	opVerify   = string(kibishii.CmdVerify)
	opFreeze   = "freeze"
	opThaw     = "thaw"
)

var operations = []string{opGenerate, opVerify, opFreeze, opThaw}

// ownFlags lists the flags that only some operations take.
var ownFlags = []struct{ flags, operations []string }{
	{[]string{"passes", "record-fleet"}, []string{opGenerate}},
	{[]string{"snapshot", "cached"}, []string{opVerify}},
	{[]string{"op", "pass"}, []string{opGenerate, opVerify}},
}

func newRunCommand() *cobra.Command {
	r := &runFlags{}
	cmd := &cobra.Command{
		Use:   "run generate|verify|freeze|thaw --nodes N",
		Short: "Have N workers generate or verify, and print the results",
		Long: `Wait until N nodes are present, put the command, follow it, and print each node's result.

freeze returns when all nodes have finished their pass and synced. They write nothing until thaw, or until --timeout
has passed. thaw fails if the freeze had expired.

Exit status: 0 success, 1 failed, 2 not all nodes have completed or a snapshot is incomplete, 64 wrong usage,
101 too few nodes.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			e, err := r.prepare(args)
			if err != nil {
				return cli.UsageError(err)
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), proc.Interrupts()...)
			defer stop()
			return r.call(ctx, e, args[0], cmd.OutOrStdout())
		},
	}
	fs := cmd.Flags()
	r.access.Bind(fs)
	r.bind(fs)
	return cmd
}

func (r *runFlags) bind(fs *pflag.FlagSet) {
	r.given = fs.Changed
	fs.IntVar(&r.nodes, "nodes", 1,
		"how many nodes must be present; without it, verify waits for every node that generated data")
	fs.IntVar(&r.passes, "passes", 1, "generate: write this many passes, from --pass on, each after all nodes have "+
		"finished the last")
	fs.BoolVar(&r.command.RecordFleet, "record-fleet", false,
		"generate: record all nodes in each tree, so that verify finds a missing one even with a new etcd")
	fs.BoolVar(&r.command.Snapshot, "snapshot", false,
		"verify: accept two consecutive passes over all volumes; --pass is then the first pass that was generated")
	fs.BoolVar(&r.command.Cached, "cached", false, "verify: "+cachedUsage)
	bindSpec(fs, &r.command.Spec)
	fs.StringVar(&r.command.OpID, "op", "",
		"the operation's number (default a free one, which the original's scripts cannot choose); the same call "+
			"again follows the operation instead of starting it again")
	flags.SecondsVar(fs, &r.command.Timeout, "timeout", time.Hour,
		"the deadline of each pass, after which it has failed; for freeze, how long the nodes stay frozen")
	flags.SecondsVar(fs, &r.wait, "wait", time.Minute, "how long to wait for the nodes")
	fs.BoolVar(&r.json, "json", false, "print one JSON object")
}

// prepare checks the arguments and flags before anything is started.
func (r *runFlags) prepare(args []string) (e fleet.Etcd, err error) {
	if len(args) != 1 {
		return e, fmt.Errorf("kibishii run: want one argument, one of %s, and got %d",
			strings.Join(operations, ", "), len(args))
	}
	r.command.Cmd = kibishii.CmdGenerate
	if args[0] == opVerify {
		r.command.Cmd = kibishii.CmdVerify
	}
	if err := r.validate(args[0]); err != nil {
		return e, err
	}
	return etcdFromFlags(r.access)
}

// etcdFromFlags returns the cluster that the flags describe.
func etcdFromFlags(a cli.AccessFlags) (fleet.Etcd, error) {
	c, err := a.Cluster()
	return fleet.Etcd{Endpoints: c.Endpoints, TLS: c.TLS, User: c.User, Password: c.Password}, err
}

func (r *runFlags) validate(name string) error {
	switch maxPasses := math.MaxInt32 - int64(r.command.Spec.Pass) + 1; {
	case !slices.Contains(operations, name):
		return flags.Suggest("operation", name, operations)
	case r.nodes < 1:
		return fmt.Errorf("--nodes %d: must be at least 1", r.nodes)
	case r.command.Timeout < time.Second:
		return fmt.Errorf("--timeout %v: must be at least 1s", r.command.Timeout)
	case r.wait <= 0:
		return fmt.Errorf("--wait %v: must be above 0", r.wait)
	case r.passes < 1 || int64(r.passes) > maxPasses:
		return fmt.Errorf("--passes %d: must be from 1 to %d", r.passes, maxPasses)
	case r.passes > 1 && r.command.OpID != "":
		return errors.New("--op names a single operation, so it cannot be combined with --passes above 1")
	}
	for _, own := range ownFlags {
		if i := slices.IndexFunc(own.flags, r.given); i >= 0 && !slices.Contains(own.operations, name) {
			return fmt.Errorf("--%s: is a flag of %s, not of %s",
				own.flags[i], strings.Join(own.operations, " and "), name)
		}
	}
	return r.command.Validate()
}

// call runs the command on the workers and prints the result. Its error carries the exit status.
func (r *runFlags) call(ctx context.Context, e fleet.Etcd, operation string, out io.Writer) error {
	waitCtx, cancel := context.WithTimeoutCause(ctx, r.wait, fmt.Errorf("no answer within %v", r.wait))
	defer cancel()
	c, err := fleet.Call(waitCtx, e)
	if err != nil {
		return exitWith(exitFailed, err)
	}
	defer c.Close()
	c.Watch = printWaiting
	if operation == opThaw {
		return r.thaw(waitCtx, c, out)
	}
	_, err = c.Await(waitCtx, r.nodes)
	if deadline, _ := waitCtx.Deadline(); err == nil && operation == opVerify && !r.given("nodes") {
		err = c.AwaitRecorded(ctx, r.command, time.Until(deadline), printMissing)
	}
	if err != nil {
		if _, ok := errors.AsType[*fleet.TooFewError](err); ok {
			return exitWith(exitTooFewNodes, err)
		}
		return exitWith(exitFailed, fmt.Errorf("etcd at %s: %w", strings.Join(e.Endpoints, ", "), err))
	}
	if operation == opFreeze {
		return r.freeze(ctx, c, out)
	}
	if !r.json {
		shown := time.Now()
		c.Watch = func(o fleet.Operation) {
			printWaiting(o)
			if o.Waiting == "" && time.Since(shown) > time.Second {
				shown = time.Now()
				fmt.Fprintln(os.Stderr, history.Printable(progressLine(o)))
			}
		}
	}
	report, err := r.execute(ctx, c, out)
	if report.Repeated {
		fmt.Fprintf(os.Stderr, "note: this is the result of an earlier call with --op %s; nothing ran again\n",
			report.OpID)
	}
	if r.json {
		printJSON(out, report)
	} else if !errors.Is(err, fleet.ErrOtherSeries) {
		report.print(out)
	}
	return r.exitStatus(report, err)
}

// printWaiting says why the caller waits, if it does.
func printWaiting(o fleet.Operation) {
	if o.Waiting != "" {
		fmt.Fprintln(os.Stderr, "waiting:", history.Printable(o.Waiting))
	}
}

// printMissing says which nodes a verify waits for.
func printMissing(nodes []string) {
	names := strings.Join(nodes[:min(len(nodes), maxPrinted)], ", ")
	if len(nodes) > maxPrinted {
		names += ", ..."
	}
	fmt.Fprintf(os.Stderr, "waiting for %s that generated data: %s\n", countNodes(len(nodes)), history.Printable(names))
}

// execute generates or verifies.
func (r *runFlags) execute(ctx context.Context, c *fleet.Caller, out io.Writer) (report runReport, err error) {
	switch {
	case r.command.Cmd == kibishii.CmdGenerate:
		report.Operation, err = c.GeneratePasses(ctx, r.command, r.passes, func(op fleet.Operation) {
			if !r.json {
				fmt.Fprintf(out, "pass %d is complete on %s\n", op.Spec.Pass, countNodes(len(op.Nodes)))
			}
		})
		return report, err
	case r.command.Snapshot:
		report.Snapshot = new(fleet.Snapshot)
		report.Operation, *report.Snapshot, err = c.VerifySnapshot(ctx, r.command)
	default:
		report.Operation, err = c.Do(ctx, r.command)
	}
	if err != nil {
		return report, err
	}
	if err := report.compareFleets(ctx, c); !r.given("nodes") { // with --nodes, the comparison decides nothing
		return report, err
	}
	return report, nil
}

// exitStatus returns nil for a success, and otherwise an error that carries the exit status.
func (r *runFlags) exitStatus(op runReport, err error) error {
	switch {
	case errors.Is(err, fleet.ErrOtherSeries):
		return exitWith(exitFailed, err)
	case err != nil:
		return exitWith(exitIncomplete, err)
	case op.Status == fleet.Success && len(op.Nodes) < r.nodes: // nodes left between the wait and the start
		return exitWith(exitIncomplete, fmt.Errorf("only %d of %d nodes were registered when the operation began",
			len(op.Nodes), r.nodes))
	case op.Snapshot != nil && op.Snapshot.Incomplete:
		return cli.ExitStatus(exitIncomplete)
	case op.ExitStatus() != 0:
		return cli.ExitStatus(op.ExitStatus())
	case len(op.Absent) > 0 && !r.given("nodes"):
		return exitWith(exitTooFewNodes,
			fmt.Errorf("%w; give --nodes %d if that is expected", &fleet.AbsentError{Nodes: op.Absent}, len(op.Nodes)))
	}
	return nil
}
