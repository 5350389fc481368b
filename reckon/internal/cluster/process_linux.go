package cluster

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/cgroup"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/host"
)

// start runs the process. The caller holds mu, or is the first.
func (n *node) start() error {
	c := n.cluster
	if n.process != nil { // it has ended, and what it started may go on
		if err := n.process.Kill(); err != nil {
			return fmt.Errorf("start %s again: %w", n.Name(), err)
		}
	}
	back, err := n.disk.On()
	if err != nil {
		return fmt.Errorf("start %s: %w", n.Name(), err)
	}
	n.back = back
	if err := n.answer(); err != nil {
		return fmt.Errorf("start %s: %w", n.Name(), err)
	}
	cmd := n.system.Command(n.member, c.Members)
	output := n.output()
	command := host.Command{
		Path: cmd.Path, Args: cmd.Args, Env: cmd.Env, User: cmd.User, Root: cmd.Root, Shared: cmd.Shared,
		Dir: n.member.Dir, Stdout: output, Stderr: output, Main: true,
	}
	if len(n.groups) > 0 {
		args, opened, err := cgroup.Enter(n.groups, cmd.Path, cmd.Args)
		if err != nil {
			return fmt.Errorf("start %s: %w", n.Name(), err)
		}
		defer cgroup.Close(opened)
		command.Path, command.Args, command.ExtraFiles = "", args, opened
	}
	p, err := n.host.Start(command)
	if err != nil {
		return fmt.Errorf("start %s on %s: %w", cmd.Args[0], n.Name(), err)
	}
	if len(n.groups) > 0 { // which may be removed as soon as mu is free
		if err := cgroup.Entered(n.groups, p.PID()); err != nil {
			return errors.Join(fmt.Errorf("start %s: %w", n.Name(), err), p.Kill())
		}
	}
	n.process, n.killed = p, false
	c.Monitor.Ran(n.Name())
	go n.watch(p)
	return nil
}

// watch records the end of a process that the run did not end itself.
func (n *node) watch(p *host.Process) {
	<-p.Done()
	n.mu.Lock()
	wanted := n.killed || n.process != p
	n.killed = n.killed || !wanted
	n.mu.Unlock()
	if !wanted {
		n.fall(p)
	}
	if !wanted && n.harms.Load() == 0 && n.excused() && !n.cluster.Monitor.Over() {
		_ = n.again() // where it cannot be started, it does not recover, which the run finds out
	}
}

// excused reports whether a harm accounts for the end of the process: one that is in effect, or one of the
// disk, which had failed a request before it was mended.
func (n *node) excused() bool {
	return n.harms.Load() > 0 || n.harmed.Load() && n.log.Lacks() != ""
}

// A StartError says that a member exited before the cluster was ready, and that the machine was not the cause.
type StartError struct {
	error
	Member, Reason string
}

// fall records that the process has ended by itself.
func (n *node) fall(p *host.Process) {
	c := n.cluster
	if n.excused() {
		why := fmt.Errorf("%v, after: %s", p.State(), n.log.Complaint()) // reads the log, so before the clock
		c.record(c.Monitor.Exited(c.Clock.Now(), n.Name(), why))
		return
	}
	err := fmt.Errorf("%s ended by itself (%v)%s", n.Name(), p.State(), n.log.Quote())
	e := history.NewHarness(err.Error())
	switch {
	case byOthers(p.State()) || n.log.Lacks() != "":
	case c.Monitor.Started():
		e = history.NewEnded(n.Name(), fmt.Sprintf("%v, after: %s", p.State(), n.log.Complaint()))
	default:
		err = StartError{error: err, Member: n.Name(), Reason: n.log.Complaint()}
	}
	c.Fatal(e.When(c.Clock.Now()), err)
	c.record(c.Monitor.Fell(c.Clock.Now(), n.Name(), err))
}

// byOthers reports whether the process was ended by a signal that programs do not send to
// themselves: by the kernel when memory is full, or by a person. A program may also handle such a
// signal and exit cleanly.
func byOthers(s *os.ProcessState) bool {
	w, ok := s.Sys().(syscall.WaitStatus)
	return s.Success() || ok && w.Signaled() && slices.Contains([]syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP}, w.Signal())
}

func (n *node) ended() bool {
	select {
	case <-n.process.Done():
		return true
	default:
		return false
	}
}

// end kills the process, unless it has just ended by itself and watch has not recorded that yet.
// The caller holds mu.
func (n *node) end() {
	noted := n.killed
	n.killed = true
	_ = n.process.Kill() // the end of the process tree ends it in any case
	if !noted && n.ended() && !byOthers(n.process.State()) {
		n.fall(n.process)
	}
}

// look returns what is observed of the process, or an error where it is not in that state.
func (n *node) look(s reckon.State) (seen string, err error) {
	pid := n.process.PID()
	if s == reckon.Dead {
		if !n.ended() {
			return "", fmt.Errorf("kill %s: process %d is still there", n.Name(), pid)
		}
		return fmt.Sprintf("process %d of %s is gone (%v)", pid, n.Name(), n.process.State()), nil
	}
	threads, stopped, err := n.process.Threads()
	switch {
	case err != nil:
		return "", fmt.Errorf("look at process %d of %s: %w", pid, n.Name(), err)
	case s == reckon.Paused && stopped < threads:
		return "", fmt.Errorf("pause %s: %d of %d threads of process %d are not stopped", n.Name(), threads-stopped, threads, pid)
	case s == reckon.Running && stopped > 0:
		return "", fmt.Errorf("resume %s: %d of %d threads of process %d are still stopped", n.Name(), stopped, threads, pid)
	case s == reckon.Paused:
		return fmt.Sprintf("process %d of %s is stopped, all of its %d threads", pid, n.Name(), threads), nil
	}
	return fmt.Sprintf("process %d of %s runs", pid, n.Name()), nil
}

// stopped reports whether all threads of the process are.
func (n *node) stopped() bool {
	threads, stopped, err := n.process.Threads()
	return err == nil && threads > 0 && stopped == threads
}
