package kibishii

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/internal/command/access"
	"github.com/reckon-bench/reckon/internal/command/exit"
	"github.com/reckon-bench/reckon/reckon/capture"
	"github.com/reckon-bench/reckon/reckon/child"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/workloads/internal/kibishii"
	"github.com/reckon-bench/reckon/workloads/internal/kibishii/fleet"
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
	return exit.Status(status)
}

// runFlags holds the flags of "kibishii run".
type runFlags struct {
	access  access.Flags
	command fleet.Command
	nodes   int
	wait    time.Duration
	json    bool
}

func newRunCommand() *cobra.Command {
	r := &runFlags{}
	cmd := &cobra.Command{
		Use: "run generate|verify --nodes N", Short: "Have N workers generate or verify, and print the results",
		Long: `Wait until N nodes are present, put the command, follow it, and print each node's result.

Exit status: 0 success, 1 failed, 2 not all nodes have completed, 64 wrong usage, 101 too few nodes.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			e, err := r.prepare(args)
			if err != nil {
				return exit.Usage(err)
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), child.Interrupts()...)
			defer stop()
			return r.call(ctx, e, cmd.OutOrStdout())
		},
	}
	fs := cmd.Flags()
	r.access.Bind(fs)
	r.bind(fs)
	return cmd
}

func (r *runFlags) bind(fs *pflag.FlagSet) {
	fs.IntVar(&r.nodes, "nodes", 1, "how many nodes must be present")
	bindSpec(fs, &r.command.Spec)
	fs.StringVar(&r.command.OpID, "op", "",
		"the operation's number (default the time in seconds, or the next that is free); the same call again "+
			"follows the operation instead of starting it again")
	flags.SecondsVar(fs, &r.command.Timeout, "timeout", time.Hour, "the operation's deadline: then it has failed")
	flags.SecondsVar(fs, &r.wait, "wait", time.Minute, "how long to wait for the nodes")
	fs.BoolVar(&r.json, "json", false, "print one JSON object")
}

// prepare checks the arguments and flags before anything is started.
func (r *runFlags) prepare(args []string) (e fleet.Etcd, err error) {
	if len(args) != 1 {
		return e, fmt.Errorf("kibishii run: want one argument, %s or %s, and got %d",
			kibishii.CmdGenerate, kibishii.CmdVerify, len(args))
	}
	r.command.Cmd = kibishii.Command(args[0])
	if err := r.validate(); err != nil {
		return e, err
	}
	return etcdFromFlags(r.access)
}

// etcdFromFlags returns the cluster that the flags describe.
func etcdFromFlags(a access.Flags) (fleet.Etcd, error) {
	c, err := a.Cluster()
	return fleet.Etcd{Endpoints: c.Endpoints, TLS: c.TLS, User: c.User, Password: c.Password}, err
}

func (r *runFlags) validate() error {
	operations := []string{string(kibishii.CmdGenerate), string(kibishii.CmdVerify)}
	switch name := string(r.command.Cmd); {
	case !slices.Contains(operations, name):
		return flags.Suggest("operation", name, operations)
	case r.nodes < 1:
		return fmt.Errorf("--nodes %d: must be at least 1", r.nodes)
	case r.command.Timeout < time.Second:
		return fmt.Errorf("--timeout %v: must be at least 1s", r.command.Timeout)
	case r.wait <= 0:
		return fmt.Errorf("--wait %v: must be more than nothing", r.wait)
	}
	return r.command.Validate()
}

// call runs the command on the workers and prints the result. Its error carries the exit status.
func (r *runFlags) call(ctx context.Context, e fleet.Etcd, out io.Writer) error {
	waitCtx, cancel := context.WithTimeoutCause(ctx, r.wait, fmt.Errorf("no answer within %v", r.wait))
	defer cancel()
	c, err := fleet.Call(waitCtx, e)
	if err != nil {
		return exitWith(exitFailed, err)
	}
	defer c.Close()
	if _, err := c.Await(waitCtx, r.nodes); err != nil {
		var tooFewErr *fleet.TooFewError
		if errors.As(err, &tooFewErr) {
			return exitWith(exitTooFewNodes, err)
		}
		return exitWith(exitFailed, fmt.Errorf("etcd at %s: %w", strings.Join(e.Endpoints, ", "), err))
	}
	if !r.json {
		shown := time.Now()
		c.Watch = func(o fleet.Operation) {
			if time.Since(shown) > time.Second {
				shown = time.Now()
				fmt.Fprintln(os.Stderr, history.Printable(progressLine(o)))
			}
		}
	}
	op, err := c.Do(ctx, r.command)
	var g *generationReport
	if r.command.Cmd == kibishii.CmdVerify && err == nil {
		g = lookUpGeneration(ctx, c, op)
	}
	r.print(out, op, g)
	switch {
	case err != nil:
		return exitWith(exitIncomplete, err)
	case op.Status == fleet.Success && len(op.Nodes) < r.nodes: // nodes left between the wait and the start
		return exitWith(exitIncomplete, fmt.Errorf("only %d of %d nodes were there at the start", len(op.Nodes), r.nodes))
	case op.ExitStatus() != 0:
		return exit.Status(op.ExitStatus())
	}
	return nil
}

// A generationReport describes the operation that generated the verified pass. For a damaged tree, it shows what
// happened to the nodes while the tree was written.
type generationReport struct {
	fleet.Generation
	Gone  []string `json:"gone"`  // generated the pass and did not verify it
	Added []string `json:"added"` // verified the pass and did not generate it
}

// lookUpGeneration returns the report on the pass that op verified, or nil if its generation is unknown.
func lookUpGeneration(ctx context.Context, c *fleet.Caller, op fleet.Operation) *generationReport {
	const timeout = 10 * time.Second
	bounded, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	g, found, err := c.Generated(bounded, op.Spec.Pass)
	if err != nil || !found {
		return nil
	}
	var verifiers []string
	for _, n := range op.Nodes {
		verifiers = append(verifiers, n.Name)
	}
	report := &generationReport{Generation: g}
	report.Gone, report.Added = g.Compare(verifiers)
	return report
}

// print prints how many nodes generated and verified the pass, and which nodes differ. g may be nil.
func (g *generationReport) print(out io.Writer, op fleet.Operation) {
	if g == nil {
		fmt.Fprintf(out, "which nodes generated pass %d is not known\n", op.Spec.Pass)
		return
	}
	when := ""
	if at := g.When(); !at.IsZero() {
		when = fmt.Sprintf(", %v before", op.Put.Sub(at).Round(time.Second))
	}
	fmt.Fprintf(out, "pass %d was generated by operation %s%s: %s, on %s; %s verified it\n",
		op.Spec.Pass, g.OpID, when, g.Status, countNodes(len(g.Nodes)+len(g.Failed)), countNodes(len(op.Nodes)))
	for _, l := range []struct {
		what  string
		nodes []string
	}{
		{"generated it and are not here", g.Gone}, {"are here and did not generate it", g.Added},
		{"did not generate it to the end", g.Failed}, {"lost their lease while they generated it", g.Lost},
	} {
		if len(l.nodes) > 0 {
			fmt.Fprintf(out, "  %s: %s\n", l.what, strings.Join(l.nodes, ", "))
		}
	}
	if g.Error != "" {
		fmt.Fprintf(out, "  its error: %s\n", g.Error)
	}
}

func countNodes(n int) string {
	if n == 1 {
		return "1 node"
	}
	return fmt.Sprintf("%d nodes", n)
}

// progressLine describes the progress of an operation.
func progressLine(o fleet.Operation) string {
	done, total := o.Completed()
	var files, bytes int64
	for _, n := range o.Nodes {
		if n.Result != nil {
			files += n.Result.GeneratedFiles + n.Result.VerifiedFiles
			bytes += n.Result.Bytes
		}
	}
	want := o.Spec.Size()
	line := fmt.Sprintf("operation %s: %d of %d nodes, %d of %d files, %s",
		o.OpID, done, total, files, want.Files*int64(total), capture.Size(bytes))
	elapsed := time.Since(o.Put)
	if bytes > 0 && want.Bytes > 0 {
		rate := float64(bytes) / elapsed.Seconds()
		left := time.Duration(float64(want.Bytes*int64(total)-bytes) / rate * float64(time.Second))
		line += fmt.Sprintf(", %s/s, about %v left", capture.Size(int64(rate)), max(0, left).Round(time.Second))
	}
	return line
}

// maxPrinted is the number of damages per node that are printed.
const maxPrinted = 10

func (r *runFlags) print(out io.Writer, o fleet.Operation, g *generationReport) {
	if r.json {
		enc := json.NewEncoder(out)
		enc.SetIndent("", "  ")
		_ = enc.Encode(struct { // if it fails, standard output is closed and nobody reads it
			fleet.Operation
			Generated *generationReport `json:"generated,omitempty"`
		}{o, g})
		return
	}
	out = history.PrintableWriter(out) // workers' output is untrusted
	for _, n := range o.Nodes {
		printNode(out, n)
	}
	line := fmt.Sprintf("operation %s: %s", o.OpID, o.Status)
	if !o.Ended.IsZero() {
		line += fmt.Sprintf(", %v", o.Ended.Sub(o.Put).Round(time.Millisecond))
	}
	if o.Error != "" {
		line += ": " + o.Error
	}
	fmt.Fprintln(out, line)
	if o.Cmd == kibishii.CmdVerify && !o.Ended.IsZero() {
		g.print(out, o)
	}
}

// printNode prints a node's state and result, and the first of its damages.
func printNode(out io.Writer, n fleet.NodeOutcome) {
	if n.Result == nil {
		fmt.Fprintf(out, "%s: %s\n", n.Name, n.State)
		return
	}
	fmt.Fprintf(out, "%s: %s: %s\n", n.Name, n.State, n.Result.String())
	for i, d := range n.Result.Damage {
		if i == maxPrinted {
			more := len(n.Result.Damage) - i + int(n.Result.MoreDamage)
			fmt.Fprintf(out, "  and %d more (--json has up to %d)\n", more, kibishii.MaxDamage)
			break
		}
		printDamage(out, "  ", d)
	}
}
