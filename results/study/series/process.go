package series

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/batch"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/results"
)

// A Process is reckon as a child process.
type Process struct {
	Args  []string
	Log   io.Writer         // gets what it prints; may be nil
	Line  func(line string) // gets each line; may be nil
	Limit time.Duration     // after which it is killed; 0: never
	// Replace, if not nil, changes what it prints.
	Replace *strings.Replacer
	// Dir is the directory of its run; by default that of --result-location in Args. If the process is killed, the data
	// of a user's snapshot or application is removed from there, unless Args has --keep-data.
	Dir string
	// Pool, if not nil, supplies the process. Only a simulated run leaves it fit for the next.
	Pool *batch.Pool
}

// An Exit is how the process of a run ended.
type Exit struct {
	Status int
	Why    string   // the reason to report if it left no summary
	Last   []string // the last lines that it printed
}

// Run runs the process, as on the command line. When ctx ends, it is interrupted, once.
func (p Process) Run(ctx context.Context) Exit {
	aborted, release := delayAbort(ctx)
	defer release()
	p.Dir = cmp.Or(p.Dir, newResultLocation(p.Args))
	out := &tail{Process: p}
	args := p.Args
	readPrivate, isRead := ctx.Value(readerKey{}).(func(dir string))
	if isRead { // removeUserData follows
		args = append(slices.Clone(args), "--keep-data")
	}
	late := false
	killed := false
	err := p.execute(ctx, args, out, func(process *os.Process, ended <-chan struct{}) (signalled bool) {
		var overdue <-chan time.Time
		if p.Limit > 0 {
			overdue = time.After(p.Limit)
		}
		for stop := ctx.Done(); ; signalled = true {
			select {
			case <-stop:
				_ = process.Signal(os.Interrupt) // it may have ended by now
				stop = nil
			case <-aborted:
				_ = process.Kill() // it may have ended by now
				aborted = nil
				killed = true
			case <-overdue:
				late = true
				_ = process.Kill() // it may have ended by now
			case <-ended:
				return signalled
			}
		}
	})
	if isRead {
		readPrivate(p.Dir)
	}
	if err := p.removeUserData(); err != nil {
		fmt.Fprintln(os.Stderr, "warning:", history.Printable(err.Error()))
	}
	if killed && p.Dir != "" { // the command exits before it can say so
		results.PrintPrivate(os.Stderr, p.Dir)
	}
	return out.exit(err, late)
}

// MemberVariable is set in the environment of a run that is part of a series.
const MemberVariable = "RECKON_IN_SERIES"

// execute runs reckon with the arguments, in a process of the pool or in one of its own.
func (p Process) execute(ctx context.Context, args []string, out io.Writer, watch batch.Watcher) error {
	if p.Pool != nil {
		return p.Pool.Run(args, out, watch)
	}
	run := func(cmd *exec.Cmd) error {
		cmd.Stdout, cmd.Stderr = out, out
		cmd.Env = append(resources.InheritCommand(jobEnvironment(ctx)), MemberVariable+"=1")
		return proc.Run(cmd, func(ended <-chan struct{}) { watch(cmd.Process, ended) })
	}
	err := run(proc.Command("reckon", args...))
	if errors.Is(err, syscall.E2BIG) {
		return run(batch.LongCommand(args))
	}
	return err
}

type readerKey struct{}

// WithPrivateReader returns a context in which each run's directory is passed to read, before its private data goes.
func WithPrivateReader(ctx context.Context, read func(dir string)) context.Context {
	return context.WithValue(ctx, readerKey{}, read)
}

// newResultLocation returns the value of --result-location, or "" if that path exists and so belongs to another run.
func newResultLocation(args []string) (dir string) {
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, "--result-location="); ok {
			dir = value
		} else if i > 0 && args[i-1] == "--result-location" {
			dir = arg
		}
	}
	if _, err := os.Lstat(dir); err == nil {
		return ""
	}
	return dir
}

// removeUserData removes what the run would have removed itself, had it not been killed.
func (p Process) removeUserData() error {
	if p.Dir == "" || slices.Contains(p.Args, "--keep-data") || slices.Contains(p.Args, "--keep-data=true") {
		return nil
	}
	return results.RemovePrivate(p.Dir)
}

// A tail is a writer that keeps the last lines of the output that it forwards.
type tail struct {
	Process
	mu    sync.Mutex
	part  []byte
	lines []string
}

// tailLines is the number of lines that a tail keeps.
const tailLines = 12

func (t *tail) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := len(b)
	if t.Replace != nil {
		b = []byte(t.Replace.Replace(string(b)))
	}
	t.part = append(t.part, b...)
	for {
		i := bytes.IndexByte(t.part, '\n')
		if i < 0 {
			break
		}
		if line := strings.TrimRight(string(t.part[:i]), " \r"); line != "" {
			t.lines = append(t.lines[max(0, len(t.lines)-tailLines+1):], line)
			if t.Line != nil {
				t.Line(strings.TrimSpace(line))
			}
		}
		t.part = t.part[i+1:]
	}
	if t.Log == nil {
		return n, nil
	}
	_, err := t.Log.Write(b)
	return n, err
}

func (t *tail) exit(err error, late bool) Exit {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := Exit{Last: t.lines}
	if len(t.part) > 0 {
		e.Last = append(e.Last, string(t.part))
	}
	var exit *exec.ExitError
	switch {
	case late:
		e.Status = -1
		e.Why = fmt.Sprintf("it had not ended after %v", t.Limit)
	case errors.As(err, &exit):
		e.Status = exit.ExitCode()
		e.Why = exit.String()
	case err != nil:
		e.Status = -1
		e.Why = err.Error()
	default:
		e.Why = "it ended without a message"
	}
	if n := len(e.Last); n > 0 && !late {
		e.Why += ", after: " + strings.TrimPrefix(strings.TrimSpace(e.Last[n-1]), "reckon: ")
	}
	return e
}
