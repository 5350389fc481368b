package host

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// strays returns the state, by PID, of every process on the host except p, the other started processes and their
// descendants. That leaves what p started, even after p has exited, including daemons and other processes with their
// own session, such as PostgreSQL's. Only their network namespace still ties them to the host.
func (p *Process) strays() map[int]byte {
	h := p.host
	others := map[int]bool{}
	h.mu.Lock()
	for other := range h.processes {
		others[other.PID()] = other != p
	}
	h.mu.Unlock()
	here := map[int]procfs.ProcStat{}
	processes, _ := procfs.AllProcs() // without /proc, none is found
	for _, process := range processes {
		if at, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", process.PID)); err != nil || at != h.namespace {
			continue // or it has ended
		}
		if s, err := process.Stat(); err == nil {
			here[process.PID] = s
		}
	}
	all := map[int]byte{}
	for pid, s := range here {
		if pid != p.PID() && !descendsFrom(here, pid, others) {
			all[pid] = s.State[0]
		}
	}
	return all
}

// descendsFrom reports whether the process or one of its ancestors is among roots, or in the process group of one.
func descendsFrom(here map[int]procfs.ProcStat, pid int, roots map[int]bool) bool {
	for s, ok := here[pid]; ok; s, ok = here[pid] {
		if roots[pid] || roots[s.PGRP] {
			return true
		}
		pid = s.PPID
	}
	return false
}

// signalStrays sends the signal to all strays until it has taken effect on each. It scans repeatedly, because they may
// fork in the meantime.
func (p *Process) signalStrays(s syscall.Signal) error {
	obeys := func(state byte) bool {
		stopped := state == 'T' || state == 't'
		switch s {
		case unix.SIGSTOP:
			return stopped || state == 'D'
		case unix.SIGCONT:
			return !stopped
		}
		return false
	}
	sent := map[int]bool{} // a process in state D counts as stopped only once it was signalled
	deadline := time.Now().Add(freezeTime)
	for scan := 0; ; scan++ {
		left := 0
		for pid, state := range p.strays() {
			forkedSince := s == unix.SIGCONT && scan > 0 // never stopped, and new ones may keep appearing
			if state == 'Z' || ((sent[pid] || forkedSince) && obeys(state)) {
				continue
			}
			left++
			sent[pid] = true
			if err := unix.Kill(pid, s); err != nil && !errors.Is(err, unix.ESRCH) {
				return fmt.Errorf("send %s to process %d of %s: %w", unix.SignalName(s), pid, p.name, err)
			}
		}
		if left == 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("send %s to %s: %d processes that it started do not obey within %v",
				unix.SignalName(s), p.name, left, freezeTime)
		}
		time.Sleep(100 * time.Microsecond)
	}
}
