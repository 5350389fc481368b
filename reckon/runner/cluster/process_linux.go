package cluster

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/cgroup"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// start starts the process. The caller holds mu, unless the node is not shared yet.
func (n *node) start() error {
	c := n.cluster
	if n.process != nil { // it has exited, but its children may still run
		if err := n.process.Kill(); err != nil {
			return fmt.Errorf("start %s again: %w", n.Name(), err)
		}
	}
	diskReport, err := n.disk.On()
	if err != nil {
		return fmt.Errorf("start %s: %w", n.Name(), err)
	}
	n.diskReport = diskReport
	if err := n.endSilence(); err != nil {
		return fmt.Errorf("start %s: %w", n.Name(), err)
	}
	cmd := n.system.Command(n.member, c.Members)
	output := &headWriter{to: n.output()}
	command := host.Command{
		Path: cmd.Path, Args: cmd.Args, Env: cmd.Env, User: cmd.User, Root: cmd.Root, Shared: cmd.Shared,
		Unset: cmd.Unset, Dir: n.member.Dir, Stdout: output, Stderr: output, Main: true,
	}
	if len(n.groups) > 0 {
		args, opened, err := cgroup.Enter(n.groups, cmd.Path, cmd.Args)
		if err != nil {
			return fmt.Errorf("start %s: %w", n.Name(), err)
		}
		defer cgroup.Close(opened)
		command.Path = ""
		command.Args = args
		command.ExtraFiles = opened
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
	n.process = p
	n.killed = false
	n.logHead = output
	c.Monitor.Ran(n.Name())
	go n.watch(p)
	return nil
}

// watch records the end of a process that the run did not end itself.
func (n *node) watch(p *host.Process) {
	<-p.Done()
	n.mu.Lock()
	if n.killed || n.process != p {
		n.mu.Unlock()
		return
	}
	n.killed = true
	groups := n.groups
	n.mu.Unlock()
	n.recordExit(p, groups)
	if n.activeFaults.Load() == 0 && n.faultExplainsExit() && !n.cluster.Monitor.Over() {
		_ = n.ensureStarted() // if this fails, the run finds that the node does not recover
	}
}

// faultExplainsExit reports whether a node or disk fault explains the exit of the process. The fault is either still in
// effect, or is a disk fault that failed a request before it was healed.
func (n *node) faultExplainsExit() bool {
	return n.activeFaults.Load() > 0 || (n.hadFault.Load() && n.log.MissingResource() != "")
}

// A StartError says that a member exited before the cluster was ready, and that the machine was not the cause.
type StartError struct {
	error
	Member, Reason string
}

// recordExit records that the process has exited by itself, in the control groups with these files.
func (n *node) recordExit(p *host.Process, groups resources.Cgroup) {
	c := n.cluster
	if n.faultExplainsExit() {
		why := fmt.Errorf("%v, after: %s", p.State(), n.log.ExitReason()) // reads the log, so before the clock
		if w, _ := p.State().Sys().(syscall.WaitStatus); w.Signal() == syscall.SIGKILL && groups.OutOfMemory() {
			why = errors.New("out of memory, and killed by the kernel")
		}
		c.record(c.Monitor.Exited(c.Clock.Now(), n.Name(), why))
		return
	}
	err := fmt.Errorf("%s ended by itself (%v)%s", n.Name(), p.State(), n.log.Quote())
	e := history.NewInconclusive(err.Error())
	suggestsMachine := endedExternally(p.State()) || n.log.MissingResource() != ""
	switch {
	case suggestsMachine && !n.unhealed.Load(): // the machine is at fault, not the store
	case c.Monitor.Started():
		e = history.NewEnded(n.Name(), fmt.Sprintf("%v, after: %s", p.State(), n.log.ExitReason()))
	default:
		err = StartError{error: err, Member: n.Name(), Reason: n.log.ExitReason()}
	}
	c.Fatal(e.When(c.Clock.Now()), err)
	c.record(c.Monitor.RecordExit(c.Clock.Now(), n.Name(), err))
}

// endedExternally reports whether the process was ended by a signal that programs do not send to themselves, such as
// one from the OOM killer or a person. A clean exit counts too, because a program may handle such a signal.
func endedExternally(s *os.ProcessState) bool {
	w, ok := s.Sys().(syscall.WaitStatus)
	external := []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP}
	return s.Success() || (ok && w.Signaled() && slices.Contains(external, w.Signal()))
}

func (n *node) hasExited() bool {
	select {
	case <-n.process.Done():
		return true
	default:
		return false
	}
}

// wasKilled reports whether SIGKILL ended the node's last process. The node must be held dead.
func (n *node) wasKilled() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	status, _ := n.process.State().Sys().(syscall.WaitStatus)
	return status.Signal() == syscall.SIGKILL
}

// shutDown kills the process. If it has just exited by itself and watch has not recorded that yet, shutDown records it.
// The caller holds mu.
func (n *node) shutDown() {
	recorded := n.killed
	n.killed = true
	_ = n.process.Kill() // the end of the process tree ends it in any case
	if !recorded && n.hasExited() && !endedExternally(n.process.State()) {
		n.recordExit(n.process, n.groups)
	}
}

// verifyState returns a description of the process, or an error if it is not in state s.
func (n *node) verifyState(s reckon.State) (seen string, err error) {
	pid := n.process.PID()
	if s == reckon.Dead {
		if !n.hasExited() {
			return "", fmt.Errorf("kill %s: process %d is still there", n.Name(), pid)
		}
		return fmt.Sprintf("process %d of %s is gone (%v)", pid, n.Name(), n.process.State()), nil
	}
	threads, stopped, err := n.process.Threads()
	switch {
	case err != nil:
		return "", fmt.Errorf("look at process %d of %s: %w", pid, n.Name(), err)
	case s == reckon.Paused && stopped < threads:
		return "", fmt.Errorf("pause %s: %d of %d threads of process %d are not stopped",
			n.Name(), threads-stopped, threads, pid)
	case s == reckon.Running && stopped > 0:
		return "", fmt.Errorf("resume %s: %d of %d threads of process %d are still stopped",
			n.Name(), stopped, threads, pid)
	case s == reckon.Paused:
		return fmt.Sprintf("process %d of %s is stopped, all of its %d threads", pid, n.Name(), threads), nil
	}
	return fmt.Sprintf("process %d of %s runs", pid, n.Name()), nil
}

// allThreadsStopped reports whether the process has threads and every one is stopped.
func (n *node) allThreadsStopped() bool {
	threads, stopped, err := n.process.Threads()
	return err == nil && threads > 0 && stopped == threads
}
