package simulate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/shell"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/results"
)

// A debugger simulates a subject, and stops it for a person or a script. Time stands still at the
// prompt. Going back is simulating again from the seed: what was typed until then is done again at the
// same events.
type debugger struct {
	subject subject
	out     output
	shell   *shell.Shell
	prompt  *cli.Prompt

	cluster *sim.Cluster
	now     loop.Event            // the last event
	due     func(loop.Event) bool // whether to stop after the event; nil: it is to run to its end
	failed  bool                  // the stop at the failure has been made
	again   bool                  // simulate once more, to go back

	typed []typed
	redo  int // how many of those have been done in this world
	lines []string
	calls []called
	logs  map[string][]string
}

// output can be silenced, while what was done before is done again.
type output struct {
	to     io.Writer
	silent *bool
}

func (o output) Write(b []byte) (int, error) {
	if *o.silent {
		return len(b), nil
	}
	return o.to.Write(b)
}

// typed is a line that changed the world, and the event after which it did.
type typed struct {
	step uint64
	line string
}

// errBack ends a simulation that is to be made again.
var errBack = errors.New("simulated again from the seed")

// errLeft ends one that nobody wants to see the end of.
var errLeft = errors.New("left at the prompt")

// inspect simulates the subject until the point, and hands it over. "" stops before anything happens.
func inspect(s subject, point string, out io.Writer) error {
	d := &debugger{subject: s, out: output{out, new(bool)}, due: func(loop.Event) bool { return true }}
	if point != "" {
		var err error
		if d.due, err = d.parse(point); err != nil {
			return err
		}
	}
	d.shell = shell.New(nil, s.hosts(), d.out)
	d.prompt = d.shell.Prompt(nil)
	d.prompt.Commands = append(d.commands(), d.prompt.Commands...)
	d.prompt.AtHost, d.prompt.Complete = d.atHost, d.complete(d.prompt.Complete)
	d.prompt.HostDoc = "a fault hook of that host: n1 disk slow 100 (hooks lists them)"
	defer d.prompt.Close()
	for {
		err := d.play()
		if d.again {
			d.again = false
			continue
		}
		if d.cluster == nil { // it cannot be simulated
			return err
		}
		return d.outcome(err)
	}
}

// play simulates the subject once.
func (d *debugger) play() error {
	c, play, err := d.subject.begin()
	if err != nil {
		return err
	}
	defer c.Close()
	d.cluster = c
	d.failed = false
	d.redo = 0
	d.calls = nil
	d.logs = map[string][]string{}
	for _, n := range c.Nodes {
		n.OnLog(func(line string) {
			d.logs[n.Name] = append(d.logs[n.Name], fmt.Sprintf("%.6f %s", c.Loop.Now().Seconds(), line))
		})
	}
	d.shell.On(session{d})
	c.Loop.AfterEach(d.after)
	err = play()
	if !d.again && !errors.Is(err, errLeft) && d.due != nil {
		fmt.Fprintf(d.out, "the run has ended, after event %d at %v; back N goes back\n", d.now.Step, d.now.At)
		d.converse()
	}
	return err
}

// after is called after each event.
func (d *debugger) after(e loop.Event) {
	d.now = e
	for d.redo < len(d.typed) && d.typed[d.redo].step == e.Step {
		d.redo++
		d.quietly(d.typed[d.redo-1].line)
	}
	failure := d.cluster.Loop.Failure()
	if failure != nil && !d.failed && d.due != nil {
		d.failed = true
		fmt.Fprintf(d.out, "broken: %v\n", failure)
	} else if d.due == nil || failure != nil || !d.due(e) {
		return
	}
	d.converse()
}

// quietly does again what was done before the run went back.
func (d *debugger) quietly(line string) {
	*d.out.silent = true
	defer func() { *d.out.silent = false }()
	_ = d.prompt.Do(context.Background(), line) // as it was then
}

// converse carries out lines until one lets the run go on.
func (d *debugger) converse() {
	d.due = nil
	d.typed = d.typed[:d.redo] // what was typed later has not happened, where the run went back
	fmt.Fprintf(d.out, "event %d at %v (%s), digest %016x\n", d.now.Step, d.now.At, d.place(), d.cluster.Loop.Digest())
	if _, err := d.prompt.Serve(context.Background(), d.do); err != nil {
		fmt.Fprintln(os.Stderr, "reckon:", err)
	}
	if len(d.lines) == 0 && !cli.Watched() { // there is no input, as under go test
		d.cluster.Describe(d.out)
	}
}

// do carries out a line, and keeps it if it changed the world.
func (d *debugger) do(ctx context.Context, line string) error {
	d.lines = append(d.lines, line)
	before := len(d.typed)
	err := d.prompt.Do(ctx, line)
	switch {
	case errors.Is(err, errGo):
		return cli.ErrExit
	case errors.Is(err, cli.ErrExit):
		d.cluster.Loop.Fail(errLeft)
	case err == nil && acts(line) && len(d.typed) == before:
		d.typed = append(d.typed, typed{d.now.Step, line})
		d.redo = before + 1
	}
	return err
}

// place says when the event was, by the load.
func (d *debugger) place() string {
	start, ok := d.cluster.History.PhaseStart("load")
	if !ok {
		return "before the load"
	}
	return fmt.Sprintf("%v into the load", d.now.At-start)
}

// outcome prints what the run came to, and returns its exit status.
func (d *debugger) outcome(err error) error {
	if errors.Is(err, errLeft) {
		return nil
	}
	if len(d.typed) > 0 {
		fmt.Fprintf(d.out, "note: %s at the prompt changed the run, so the store alone did not decide its result\n",
			human.CountOf(len(d.typed), "line"))
	}
	var wrong []check.Result
	for _, r := range d.subject.checks(d.cluster) {
		if r.Verdict == check.Invalid && !r.NotGuaranteed {
			wrong = append(wrong, r)
		}
	}
	switch {
	case err != nil:
		fmt.Fprintf(d.out, "invalid: %v\n", err)
	case len(wrong) > 0 && len(d.typed) > 0 && wrong[0].Kind == check.KindRecovers:
		// The check's own text assumes that every fault was healed.
		fmt.Fprintf(d.out, "not recovered, perhaps because of those lines: %s\n", check.WhyNotRecovered(&d.cluster.History))
	case len(wrong) > 0:
		fmt.Fprintf(d.out, "invalid: %v\n", wrong[0])
	default:
		sayUndone(d.out, d.subject.undone(d.cluster))
		fmt.Fprintf(d.out, "ended at %v after %d events, digest %016x; no guarantee is violated\n", d.now.At, d.now.Step, d.cluster.Loop.Digest())
		return nil
	}
	if len(d.typed) > 0 {
		return nil
	}
	return cli.ExitStatus(results.StatusInvalid.Exit())
}

// parse reads where to stop.
func (d *debugger) parse(point string) (func(loop.Event) bool, error) {
	var step uint64
	if n, err := fmt.Sscanf(point+"\n", "%d\n", &step); n == 1 && err == nil && step > 0 {
		return func(e loop.Event) bool { return e.Step >= step }, nil
	}
	p, err := cli.ParseBreakpoint(point)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w, or the number of an event of the simulation", err)
	case p.Event == cli.WhereInvalid:
		return d.invalid()
	case p.Event != "":
		return d.event(p), nil
	}
	return func(e loop.Event) bool {
		start, loaded := d.cluster.History.PhaseStart("load")
		return loaded && e.At >= start+p.At
	}, nil
}

// event stops at the recorded event.
func (d *debugger) event(p cli.Breakpoint) func(loop.Event) bool {
	seen := 0
	count := 0
	return func(loop.Event) bool {
		all := d.cluster.History.Events
		for ; seen < len(all); seen++ {
			if all[seen].Kind == p.Event && (p.Event != "leads" || all[seen].Subject != "") {
				count++
			}
		}
		return count >= p.Which
	}
}

// invalid stops where an invariant breaks, which every run does, or where a check of the history could
// first have told that it is violated: for that the run is simulated to its end first.
func (d *debugger) invalid() (func(loop.Event) bool, error) {
	c, play, err := d.subject.begin()
	if err != nil {
		return nil, err
	}
	defer c.Close()
	err = play()
	at, unseen := cli.Breakpoint{Event: cli.WhereInvalid}.Find(&c.History, d.subject.checks(c))
	switch {
	case unseen == nil:
		return func(e loop.Event) bool { return e.At >= at }, nil
	case err == nil:
		fmt.Fprintln(os.Stderr, unseen)
	}
	return never, nil
}
