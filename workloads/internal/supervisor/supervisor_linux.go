// Package supervisor keeps a workload's process running, as a kubelet or a container engine does. It starts the process
// again when it exits, and lets faults kill and pause it. Linux only.
package supervisor

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/worker"
)

// Config describes a supervised process. The supervisor calls one function at a time, except Watch.
type Config struct {
	Name  string // for errors
	Start func() (worker.Process, error)
	// Watch runs in a goroutine for each process, and must return when that has ended. It may be nil.
	Watch func(worker.Process)
	// Exited is called for each exit until Stop.
	Exited func(Exit)
	// Backoff returns how long to wait before the next start; restart is false if there is to be none.
	Backoff func(Exit) (wait time.Duration, restart bool)
	// ResetAfter is how long a process must run for earlier exits to be forgotten; 0 is as long as in a kubelet.
	ResetAfter time.Duration
	// Failed is called with the error of a failed restart.
	Failed func(error)
	// Owner, if set, follows the process's ID in what Hold and Release observe: "process 7 of worker c1".
	Owner string
	// Freeze makes a pause return without waiting for system calls in progress, so that a power cut can hit a sync.
	Freeze bool
}

// An Exit is the end of a process.
type Exit struct {
	ByFault bool
	Success bool   // its status was 0
	Reason  string // "exit status 1", or what was given to TerminateFor
	Earlier int    // exits that count towards the backoff
}

const kubeletResetAfter = 10 * time.Minute

// A Supervisor runs one process at a time. It is safe for concurrent use.
type Supervisor struct {
	config Config

	mu           sync.Mutex
	process      worker.Process // nil while none runs
	reason       string         // given to TerminateFor
	dead, paused int            // how many faults keep it dead, and paused
	exits        int            // that count towards the backoff
	restart      *time.Timer    // nil unless it waits for a restart
	finished     bool           // it exited, and is not to be restarted
	stopped      bool
	watching     sync.WaitGroup
}

// New returns a supervisor without a process.
func New(c Config) *Supervisor { return &Supervisor{config: c} }

// Start starts the first process.
func (s *Supervisor) Start() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.startIfAllowed()
}

// startIfAllowed starts a process, unless one runs or none may run now. The caller holds the lock.
func (s *Supervisor) startIfAllowed() error {
	active := s.process != nil || s.restart != nil
	ended := s.finished || s.stopped
	held := s.dead+s.paused > 0
	if active || ended || held {
		return nil
	}
	p, err := s.config.Start()
	if err != nil {
		return fmt.Errorf("start %s: %w", s.config.Name, err)
	}
	s.process = p
	s.reason = ""
	begun := time.Now()
	if s.config.Watch != nil {
		s.watching.Go(func() { s.config.Watch(p) })
	}
	s.watching.Go(func() {
		<-p.Done()
		s.mu.Lock()
		defer s.mu.Unlock()
		if time.Since(begun) > cmp.Or(s.config.ResetAfter, kubeletResetAfter) {
			s.exits = 0
		}
		s.handleExit(p)
	})
	return nil
}

// handleExit reports the exit, unless a fault caused it, and schedules the restart. The caller holds the lock.
func (s *Supervisor) handleExit(p worker.Process) {
	if s.process != p || s.stopped {
		return
	}
	s.process = nil
	if err := p.Kill(); err != nil { // kill any children that it left behind
		s.config.Failed(err)
	}
	state := p.State()
	exit := Exit{Success: state != nil && state.Success(), Reason: cmp.Or(s.reason, state.String()), Earlier: s.exits}
	s.exits++
	s.config.Exited(exit)
	if wait, restart := s.config.Backoff(exit); restart {
		s.restart = time.AfterFunc(wait, s.SkipBackoff)
	} else {
		s.finished = true
	}
}

// SkipBackoff skips the rest of a restart backoff, if one is pending.
func (s *Supervisor) SkipBackoff() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cancelRestart()
	if err := s.startIfAllowed(); err != nil {
		s.config.Failed(err)
	}
}

func (s *Supervisor) cancelRestart() {
	if s.restart != nil {
		s.restart.Stop()
		s.restart = nil
	}
}

// Running reports whether there is a process, and no fault pauses it.
func (s *Supervisor) Running() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.process != nil && s.paused == 0
}

// Finished reports whether the process has exited and will not be restarted.
func (s *Supervisor) Finished() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.finished
}

// TerminateFor terminates the process for the reason, with SIGKILL after the grace period. It does nothing and reports false
// if the process has ended, or while a fault pauses it.
func (s *Supervisor) TerminateFor(p worker.Process, reason string, grace time.Duration) bool {
	s.mu.Lock()
	condemned := s.process == p && s.paused == 0
	if condemned {
		s.reason = reason
	}
	s.mu.Unlock()
	if condemned {
		terminate(p, grace)
	}
	return condemned
}

// Stop kills the process, and starts no other.
func (s *Supervisor) Stop() {
	s.mu.Lock()
	s.stopped = true
	s.cancelRestart()
	if s.process != nil {
		_ = s.process.Kill() // it ends with the run's process tree in any case
	}
	s.mu.Unlock()
	s.watching.Wait()
}
