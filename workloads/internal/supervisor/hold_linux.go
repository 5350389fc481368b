package supervisor

import (
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// Hold kills, terminates or pauses the process, and describes what it observed. No process is started until Release.
func (s *Supervisor) Hold(state reckon.State) (seen string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.process
	if state == reckon.Paused {
		s.paused++
	} else {
		s.dead++
		s.exits = 0 // the supervisor of a host that boots knows of no earlier exits
		s.cancelRestart()
	}
	switch {
	case p == nil:
		return "it has no process, and gets none", nil
	case state == reckon.Paused && s.config.Freeze:
		return s.freeze(p)
	case state == reckon.Paused:
		return s.signalAndWait(p, unix.SIGSTOP)
	case state == reckon.Terminated:
		terminate(p, reckon.Grace)
	}
	if err := p.Kill(); err != nil {
		return "", fmt.Errorf("kill %s: %w", s.config.Name, err)
	}
	s.process = nil
	if !s.stopped {
		s.config.Exited(Exit{ByFault: true})
	}
	return s.describe(p, "is gone"), nil
}

// Release ends one hold. The process runs again after the last.
func (s *Supervisor) Release(state reckon.State) (seen string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if state == reckon.Paused {
		s.paused--
	} else {
		s.dead--
	}
	return s.resumeIfFree()
}

// Resume repeats what Release does after it has ended a hold, for example because the start failed.
func (s *Supervisor) Resume() (seen string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.resumeIfFree()
}

// resumeIfFree starts or continues the process, unless a fault still holds it. The caller holds the lock.
func (s *Supervisor) resumeIfFree() (seen string, err error) {
	if s.dead+s.paused > 0 {
		return "another fault still holds it", nil
	}
	if err := s.startIfAllowed(); err != nil {
		return "", err
	}
	switch {
	case s.finished:
		return "it had exited, and is not restarted", nil
	case s.process == nil:
		return "its supervisor waits before it starts it again", nil
	}
	return s.signalAndWait(s.process, unix.SIGCONT)
}

func (s *Supervisor) describe(p worker.Process, state string) string {
	if s.config.Owner != "" {
		state = "of " + s.config.Owner + " " + state
	}
	return fmt.Sprintf("process %d %s", p.PID(), state)
}

func (s *Supervisor) freeze(p worker.Process) (seen string, err error) {
	tree, ok := p.(pauser)
	if !ok {
		return "", fmt.Errorf("pause %s: %w", s.config.Name, errors.ErrUnsupported)
	}
	return s.describe(p, "is stopped"), tree.Freeze()
}

// signalTimeout bounds how long a process may take to stop, or to continue.
const signalTimeout = 10 * time.Second

// signalAndWait sends SIGSTOP or SIGCONT, and waits until the kernel shows the new state or the process has exited.
func (s *Supervisor) signalAndWait(p worker.Process, sig unix.Signal) (seen string, err error) {
	if err := signal(p, sig); err != nil {
		return "", fmt.Errorf("send %s to %s: %w", unix.SignalName(sig), s.config.Name, err)
	}
	for begun := time.Now(); time.Since(begun) < signalTimeout; time.Sleep(time.Millisecond) {
		stopped, err := isStopped(p.PID())
		switch {
		case err != nil:
			return s.describe(p, "has ended"), nil
		case stopped && sig == unix.SIGSTOP:
			return s.describe(p, "is stopped"), nil
		case !stopped && sig == unix.SIGCONT:
			return s.describe(p, "runs"), nil
		}
	}
	return "", fmt.Errorf("send %s to %s: no effect within %v", unix.SignalName(sig), s.config.Name, signalTimeout)
}

// terminate asks the process to end, and kills it if it has not within the grace period.
func terminate(p worker.Process, grace time.Duration) {
	_ = signal(p, unix.SIGTERM) // it is killed in any case
	select {
	case <-p.Done():
	case <-time.After(grace):
		_ = p.Kill()
	}
}

// signal sends the signal to the process and to what it started, unless it has ended.
func signal(p worker.Process, sig unix.Signal) error {
	select {
	case <-p.Done():
		return nil
	default:
	}
	if err := unix.Kill(-p.PID(), sig); err != nil && !errors.Is(err, unix.ESRCH) {
		return err
	}
	// A host also knows the daemons that have left the process group.
	switch tree, ok := p.(pauser); {
	case ok && sig == unix.SIGSTOP:
		_ = tree.Pause() // it fails if the process has just exited, which signalAndWait observes
	case ok && sig == unix.SIGCONT:
		return tree.Resume()
	}
	return nil
}

type pauser interface {
	Pause() error
	Freeze() error
	Resume() error
}

// isStopped reports whether a signal has stopped the process. It returns an error if the process is gone.
func isStopped(pid int) (bool, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return false, err
	}
	stat, err := process.Stat()
	return stat.State == "T", err
}
