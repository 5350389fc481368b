package shell

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"sync"

	"golang.org/x/sys/unix"
	"golang.org/x/term"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner"
	"github.com/reckon-bench/reckon/results"
)

// Role is the process name under which the binary starts a plan's cluster for interactive use: reckon-shell DIR.
const Role = "reckon-shell"

// commandFailed is the exit status if a command of a script failed. The others are those of launch.
const commandFailed = 1

// Main is the first process of the private tree.
func Main() {
	failed, err := run(os.Args[1])
	switch {
	case launch.Forbidden(err):
		fmt.Fprintln(os.Stderr, "reckon:", err)
		os.Exit(launch.NotPermitted)
	case err != nil:
		fmt.Fprintln(os.Stderr, "reckon:", err)
		os.Exit(launch.Failed)
	case failed:
		os.Exit(commandFailed)
	}
}

// run starts the plan's cluster and serves whoever is at standard input: a person at a terminal, or
// a script.
func run(path string) (failed bool, err error) {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, unix.SIGINT, unix.SIGTERM, unix.SIGHUP)
	if err := host.Settle(); err != nil {
		return false, err
	}
	dir, err := results.Open(path)
	if err != nil {
		return false, err
	}
	defer dir.Close()
	plan, _, err := dir.PlanWithSecrets()
	if err != nil {
		return false, err
	}
	c := &console{dir: dir, plan: plan, in: os.Stdin, watched: term.IsTerminal(int(os.Stdout.Fd()))}
	if term.IsTerminal(int(c.in.Fd())) {
		if c.terminal, err = OpenTerminal(int(c.in.Fd())); err != nil {
			return false, err
		}
		if err := c.terminal.take(); err != nil {
			return false, err
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go c.handleSignals(signals, stop)
	served := false
	c.load = &loadAtPrompt{console: c, record: &sessionRecord{Dir: dir}}
	err = runner.Debug(ctx, plan, c.load.record, c.watch, func(ctx context.Context, session *runner.Session) {
		served = true
		failed, c.err = c.serve(ctx, session)
	})
	if err == nil && !served {
		err = errors.New("interrupted before the cluster was ready")
	}
	return failed, errors.Join(err, c.err)
}

// A console connects a shell to the person, or script, at standard input.
type console struct {
	dir      *results.Dir
	plan     *plan.Plan
	in       *os.File
	terminal *Terminal // nil if standard input is not a terminal
	watched  bool      // standard output is a terminal
	err      error

	mu        sync.Mutex
	interrupt func()      // interrupts the running command; nil if there is none
	screen    *cli.Screen // until the cluster is ready
	news      []string    // not printed yet
	ready     bool        // the cluster is ready
	load      *loadAtPrompt
}

// watch shows how the cluster starts, and keeps later events for the next prompt. A script is shown
// nothing.
func (c *console) watch(p runner.Progress) {
	c.load.watch(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.terminal == nil:
	case c.ready || p.Phase == "debug" || p.Phase == "done":
		c.news = append(c.news, p.Notes...)
		c.news = c.news[max(0, len(c.news)-maxPendingNotes):]
	default:
		if c.screen == nil {
			c.screen = cli.New(os.Stderr)
		}
		c.screen.Update(p)
	}
}

// maxPendingNotes limits the notes kept for the next prompt to about one screen.
const maxPendingNotes = 20

// printNews prints, between two commands, what has happened since it was last called.
func (c *console) printNews() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.news {
		fmt.Fprintln(os.Stderr, n)
	}
	c.news = nil
}

// handleSignals handles Ctrl-C at a terminal by interrupting the command that runs, and keeps the
// cluster. Any other signal ends everything, and a second one does so at once.
func (c *console) handleSignals(signals <-chan os.Signal, stop func()) {
	endings := make(chan os.Signal)
	go func() {
		proc.AwaitSecondInterrupt(endings, nil, stop)
		os.Exit(launch.Failed)
	}()
	for s := range signals {
		c.mu.Lock()
		interruptCommand := c.interrupt
		c.mu.Unlock()
		if s == unix.SIGINT && c.terminal != nil && interruptCommand != nil {
			interruptCommand()
		} else {
			endings <- s
		}
	}
}

// serve carries out the lines of a person or a script until the last one. It reports whether one of a script failed.
func (c *console) serve(ctx context.Context, session *runner.Session) (failed bool, err error) {
	c.mu.Lock()
	c.ready = true
	if c.screen != nil {
		c.screen.Close()
	}
	c.mu.Unlock()
	live, err := c.session(session)
	if err != nil {
		return false, err
	}
	s := New(live, c.plan.Hosts, os.Stdout)
	p := s.Prompt(live.Run)
	c.load.session, p.Commands = session, append([]cli.PromptCommand{c.load.command(s)}, p.Commands...)
	if cli.Watched() {
		fmt.Fprintf(os.Stderr, "%s is ready. Type help for help, exit to end it; n1 ping n2 runs ping on n1.\n", c.plan.Args.System)
	}
	for _, n := range session.Notes {
		fmt.Fprintln(os.Stderr, "reckon:", n)
	}
	c.printNews()
	failed, err = p.Serve(ctx, func(ctx context.Context, line string) error { return c.do(ctx, p, line) })
	if c.load.running {
		err = errors.Join(err, c.load.end(context.WithoutCancel(ctx), s))
	}
	return failed, errors.Join(err, s.close(), p.Close())
}

// do executes one line. Ctrl-C interrupts only that line, and at a terminal this is not reported as an error.
func (c *console) do(ctx context.Context, p *cli.Prompt, line string) error {
	defer c.printNews()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c.setInterrupt(cancel)
	defer c.setInterrupt(nil)
	err := p.Do(ctx, line)
	if c.terminal != nil && errors.Is(err, errInterrupted) {
		return nil
	}
	return err
}

// setInterrupt sets what Ctrl-C does at a terminal; nil ends the session.
func (c *console) setInterrupt(interrupt func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.interrupt = interrupt
}
