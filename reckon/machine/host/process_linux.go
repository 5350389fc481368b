package host

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
)

// A Command says what to run on a host.
type Command struct {
	Path   string   // "" runs this program again, under the name Args[0] (see moby/sys/reexec)
	Args   []string // Args[0] is the program's name
	Env    []string // added to this process's environment
	Unset  []string // names of this process's variables that the command does not inherit
	User   string   // USER or USER:GROUP, as names or numbers; "" is this process's user. See runAs
	Dir    string   // "" is this process's directory
	Stdin  io.Reader
	Stdout io.Writer
	Stderr io.Writer
	// ExtraFiles are open in the process from descriptor 3 on.
	ExtraFiles []*os.File
	// Root is the process's root directory, under a writable layer that is discarded when it exits; "" is this
	// process's root. Path and User are looked up there, and Env is the whole environment. Of this process's files, it
	// sees /proc, /sys, /dev, Dir and Shared. All are absolute paths, and Root has no symbolic links.
	Root   string
	Shared []string
	// Container, if set, runs the process as Docker would. It writes to Root itself, without a layer of its own.
	Container *reckon.Container
	// Main marks the host's main process. Pausing, resuming or killing it also affects every process on the host that
	// does not belong to another started command, even outside its process group.
	Main bool
	// EndsStrays kills those other processes as soon as a Main process exits. If they hold its output open, they would
	// otherwise delay Done.
	EndsStrays bool
	// Own marks one of reckon's own processes, which should never be stopped by SIGSTOP. If someone else stops it for
	// longer than ten seconds, it is killed.
	Own bool
}

// drainTime bounds the wait for the remaining output of a process that has ended: a grandchild may
// keep its pipe open.
const drainTime = time.Second

// A Process runs on a host, in a process group of its own. It ends with its host, and with the
// process that started it. It is safe for concurrent use.
type Process struct {
	host      *Host
	name      string
	main      bool
	container *reckon.Container // nil outside one
	cmd       *exec.Cmd
	done      chan struct{}
	err       error // valid once done is closed
}

// Start starts a process in the host's namespace.
func (h *Host) Start(c Command) (*Process, error) {
	p, err := h.start(c)
	if err != nil {
		return nil, fmt.Errorf("start %s on %s: %w", c.name(), h.name, err)
	}
	return p, nil
}

// fork starts the command's process.
func (h *Host) fork(c Command) (*exec.Cmd, error) {
	if c.Root != "" && c.Container != nil {
		return h.startInContainer(c)
	}
	var cmd *exec.Cmd
	fork := func() (err error) {
		if cmd, err = c.cmd(); err != nil {
			return err
		}
		return children.start(cmd)
	}
	// The child inherits the namespaces of the thread that forks it, and dies with that thread.
	err := h.Do(func() error {
		if c.Root == "" {
			return fork()
		}
		return c.inRoot(func() error {
			if err := c.adoptFiles(); err != nil {
				return fmt.Errorf("give %s its files: %w", c.User, err)
			}
			return fork()
		})
	})
	return cmd, err
}

func (h *Host) start(c Command) (*Process, error) {
	cmd, err := h.fork(c)
	if err != nil {
		return nil, err
	}
	p := &Process{
		host: h, name: c.name() + " on " + h.name, main: c.Main, container: c.Container, cmd: cmd,
		done: make(chan struct{}),
	}
	stopped := make(chan bool, 1)
	ended := make(chan struct{})
	go func() { stopped <- c.Own && killIfStopped(p.PID(), ended, func() { _ = p.signal(unix.SIGKILL) }) }()
	go func() {
		if c.EndsStrays {
			p.awaitExit()
			_ = p.signal(unix.SIGKILL) // Kill tries again, and reports the error
		}
		p.err = children.wait(cmd)
		close(ended)
		if <-stopped {
			p.err = fmt.Errorf("%w: %w", errStopped, p.err)
		}
		close(p.done)
		h.mu.Lock()
		delete(h.processes, p)
		h.mu.Unlock()
	}()
	if !h.register(p) {
		return nil, errors.Join(ErrClosed, p.Kill())
	}
	return p, nil
}

// awaitExit returns when the process has exited. It does not reap it, so its ID cannot be reused.
func (p *Process) awaitExit() {
	for unix.Waitid(unix.P_PID, p.PID(), nil, unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
	}
}

// register adds the process to those that Close kills, and reports whether the host is still open.
func (h *Host) register(p *Process) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.processes == nil {
		return false
	}
	select {
	case <-p.done: // the goroutine that would remove it has finished
	default:
		h.processes[p] = struct{}{}
	}
	return true
}

func (c Command) name() string {
	if len(c.Args) > 0 {
		return c.Args[0]
	}
	return c.Path
}

var errNoArguments = errors.New("no arguments: the first is the program's name")

func (c Command) cmd() (*exec.Cmd, error) {
	if len(c.Args) == 0 {
		return nil, errNoArguments
	}
	path := c.Path
	if path == "" {
		path = "/proc/self/exe"
	}
	path, err := exec.LookPath(path)
	if err != nil {
		return nil, err
	}
	// In a session of its own, ReapOrphans can tell all its descendants from children of this process.
	attr := &syscall.SysProcAttr{Setsid: c.EndsStrays, Setpgid: !c.EndsStrays, Pdeathsig: syscall.SIGKILL}
	if c.User != "" {
		id, err := lookupIdentity(c.User)
		if err != nil {
			return nil, err
		}
		runAs(attr, id)
	}
	env := []string{}
	if c.Root == "" {
		env = slices.DeleteFunc(os.Environ(), func(v string) bool {
			name, _, _ := strings.Cut(v, "=")
			return slices.Contains(c.Unset, name)
		})
	}
	return &exec.Cmd{
		Path:        path,
		Args:        c.Args,
		Env:         append(env, c.Env...),
		Dir:         c.Dir,
		Stdin:       c.Stdin,
		Stdout:      c.Stdout,
		Stderr:      c.Stderr,
		ExtraFiles:  c.ExtraFiles,
		WaitDelay:   drainTime,
		SysProcAttr: attr,
	}, nil
}

// PID returns the process ID in the caller's PID namespace.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Done is closed when the process has ended and its output has been copied.
func (p *Process) Done() <-chan struct{} { return p.done }

// Err waits for the end of the process and returns how it ended: nil for exit status 0, otherwise
// usually an *exec.ExitError.
func (p *Process) Err() error {
	<-p.done
	return p.err
}

// State waits for the end of the process and returns its exit status and resource usage.
func (p *Process) State() *os.ProcessState {
	<-p.done
	return p.cmd.ProcessState
}

// Signal sends the signal to the process alone. It returns an error if the process has ended.
func (p *Process) Signal(s syscall.Signal) error {
	if err := p.cmd.Process.Signal(s); err != nil {
		return fmt.Errorf("send %s to %s: %w", unix.SignalName(s), p.name, err)
	}
	return nil
}

// signal sends s to the process and everything it started. It is no error if none is left.
func (p *Process) signal(s syscall.Signal) error {
	select {
	case <-p.done: // its process ID may have been reused
	default:
		if err := unix.Kill(-p.PID(), s); err != nil && !errors.Is(err, unix.ESRCH) {
			return fmt.Errorf("send %s to %s: %w", unix.SignalName(s), p.name, err)
		}
	}
	if p.main {
		return p.signalStrays(s)
	}
	return nil
}

// Kill ends the process and everything it started by SIGKILL, and returns when the process is gone.
// It is no error if the process had ended already.
func (p *Process) Kill() error {
	if err := p.signal(unix.SIGKILL); err != nil {
		return err
	}
	<-p.done
	return nil
}

// Terminate asks the process to end by SIGTERM, and returns when it is gone. It kills one that is
// still there after the grace.
func (p *Process) Terminate(grace time.Duration) error {
	if err := p.cmd.Process.Signal(unix.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("send SIGTERM to %s: %w", p.name, err)
	}
	select {
	case <-p.done:
	case <-time.After(grace):
	}
	return p.Kill() // what is left
}

// Pause stops the process and everything it started by SIGSTOP, and returns when the process's last
// thread has stopped. The process keeps its memory and its connections.
func (p *Process) Pause() error {
	if err := p.signal(unix.SIGSTOP); err != nil {
		return err
	}
	// The kernel reports a stop once it is complete. WNOWAIT leaves the report in place, so that
	// pausing a process that is already paused sees it too.
	var info unix.Siginfo
	for {
		err := unix.Waitid(unix.P_PID, p.PID(), &info, unix.WSTOPPED|unix.WEXITED|unix.WNOWAIT, nil)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return fmt.Errorf("pause %s: it has ended", p.name)
		case info.Code != cldStopped:
			return fmt.Errorf("pause %s: it ends instead", p.name)
		}
		return nil
	}
}

const cldStopped = 5 // CLD_STOPPED of siginfo.h

// freezeTime bounds the wait for a signal to take effect on a process.
const freezeTime = 5 * time.Second

// Freeze stops the process and everything it started by SIGSTOP, and returns once none of the process's threads can run
// user code. Unlike Pause, it does not wait for system calls in progress: such a thread stops as soon as its call
// returns.
func (p *Process) Freeze() error {
	if err := p.signal(unix.SIGSTOP); err != nil {
		return err
	}
	still := map[int]bool{}
	for deadline := time.Now().Add(freezeTime); ; {
		states, err := p.states()
		if err != nil {
			return err
		}
		runs := 0
		for thread, state := range states {
			still[thread] = still[thread] || state == 'T' || state == 'D'
			if !still[thread] {
				runs++
			}
		}
		// Until one thread has stopped, the stop is not yet pending for the others.
		if stopped := slices.Contains(slices.Collect(maps.Values(states)), 'T'); !stopped {
			clear(still)
		} else if runs == 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("freeze %s: %d of %d threads still run after %v", p.name, runs, len(states), freezeTime)
		}
	}
}

// Threads returns how many threads the process has, and how many of them are stopped.
func (p *Process) Threads() (all, stopped int, err error) {
	states, err := p.states()
	for _, state := range states {
		all++
		if state == 'T' {
			stopped++
		}
	}
	return all, stopped, err
}

// states returns the state of each of the process's threads (proc(5)): R runs, T is stopped, D waits in the
// kernel and cannot be interrupted.
func (p *Process) states() (map[int]byte, error) {
	threads, err := procfs.AllThreads(p.PID())
	if err != nil {
		return nil, err
	}
	all := map[int]byte{}
	for _, thread := range threads {
		if s, err := thread.Stat(); err == nil { // else it has ended in the meantime
			all[thread.PID] = s.State[0]
		}
	}
	return all, nil
}

// Resume lets a paused process and everything it started continue.
func (p *Process) Resume() error { return p.signal(unix.SIGCONT) }
