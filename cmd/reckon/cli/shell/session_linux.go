package shell

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/runner"
)

// A liveSession is the Session of a running cluster.
type liveSession struct {
	*runner.Session
	console *console
	env     []string
}

// session wraps s and provides the built-in tools. They come last on the PATH, so the machine's own take precedence.
func (c *console) session(s *runner.Session) (*liveSession, error) {
	tools := s.Tools()
	dir, err := c.dir.Scratch("tools")
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find reckon's own binary: %w", err)
	}
	for _, name := range append(slices.Clone(tools.Names), PingRole) {
		if err := os.Symlink(self, filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("make the tools: %w", err)
		}
	}
	path := os.Getenv("PATH") + string(filepath.ListSeparator) + dir
	if err := os.Setenv("PATH", path); err != nil { // completion uses it too
		return nil, err
	}
	return &liveSession{s, c, tools.Env}, nil
}

var errInterrupted = errors.New("interrupted")

// interruptGrace is how long an interrupted command may take to end before it is killed.
const interruptGrace = 2 * time.Second

// Run runs the line on the host as sh -c would, and interrupts it when ctx ends. A command of a script has no input,
// because the input is the script.
func (s *liveSession) Run(ctx context.Context, name, line string) error {
	c := host.Command{
		Path: "/bin/sh", Args: []string{"sh", "-c", line}, Env: append(slices.Clone(s.env), "RECKON_HOST="+name),
		Stdout: os.Stdout, Stderr: os.Stderr,
	}
	t := s.console.terminal
	switch {
	case t != nil && line == "":
		c.Args[2] = `exec "${SHELL:-/bin/sh}"`
	case line == "":
		return fmt.Errorf("want %s COMMAND", name)
	}
	if t != nil {
		c.Stdin = s.console.in
	}
	began := time.Now()
	p, err := s.Start(name, c)
	if err != nil {
		return err
	}
	defer func() { s.Typed(name, cmp.Or(line, "sh"), time.Since(began), exitStatus(p.Err())) }()
	if t != nil {
		if err := t.lend(p.PID()); err != nil && !errors.Is(err, unix.EPERM) && !errors.Is(err, unix.ESRCH) { // it has ended already
			return errors.Join(err, p.Kill())
		}
		defer t.Recover()
	}
	return awaitCommand(ctx, p)
}

// exitStatus returns the status with which a process ended, as shells have it.
func exitStatus(err error) int {
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return 0
	}
	if ws := exit.Sys().(syscall.WaitStatus); ws.Signaled() {
		return 128 + int(ws.Signal())
	}
	return exit.ExitCode()
}

// awaitCommand waits for the command and interrupts it when ctx ends.
func awaitCommand(ctx context.Context, p *host.Process) error {
	select {
	case <-p.Done():
	case <-ctx.Done():
		_ = unix.Kill(-p.PID(), unix.SIGINT) // it may have ended by now
		select {
		case <-p.Done():
		case <-time.After(interruptGrace):
			_ = p.Kill()
		}
	}
	err := p.Err()
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return err
	}
	switch ws := exit.Sys().(syscall.WaitStatus); {
	case ws.Signaled() && ws.Signal() == unix.SIGINT:
		return errInterrupted
	case ws.Signaled():
		return fmt.Errorf("ended by %s", unix.SignalName(ws.Signal()))
	}
	return fmt.Errorf("exit status %d", exit.ExitCode())
}

// Capture implements Session. It overwrites the file.
func (s *liveSession) Capture(name, path string) (stop func() (string, error), err error) {
	f, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	end, err := s.Session.Capture(name, f, int64(s.console.plan.Options.PcapLimit))
	if err != nil {
		return nil, err
	}
	return func() (string, error) {
		a, err := end()
		return a.String(), err
	}, nil
}
