package host

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// stat is what the kernel says of a process (proc(5)); for its state see Process.states.
type stat struct {
	state         byte
	parent, group int
}

// statOf reads it from the directory that /proc has of a process, or of a thread.
func statOf(dir string) (s stat, err error) {
	text, err := os.ReadFile(dir + "/stat")
	if err != nil {
		return s, err
	}
	fields := strings.Fields(string(text[strings.LastIndex(string(text), ")")+1:])) // the name before it may contain anything
	if len(fields) < 3 {
		return s, errors.New("not a process's state")
	}
	s.state = fields[0][0]
	if s.parent, err = strconv.Atoi(fields[1]); err != nil {
		return s, err
	}
	s.group, err = strconv.Atoi(fields[2])
	return s, err
}

// strays returns the states of the processes on the host other than p that do not come from another process
// that was started here: what p started, also after its own end, daemons, and whatever else made itself a session,
// as each of PostgreSQL's processes does. Only the network namespace still says where they belong.
func (p *Process) strays() map[int]byte {
	h := p.host
	others := map[int]bool{}
	h.mu.Lock()
	for other := range h.processes {
		others[other.PID()] = other != p
	}
	h.mu.Unlock()
	here := map[int]stat{}
	proc, _ := os.ReadDir("/proc") // whatever could be read of it
	for _, entry := range proc {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if at, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", pid)); err != nil || at != h.namespace {
			continue // or it has ended
		}
		if s, err := statOf("/proc/" + entry.Name()); err == nil {
			here[pid] = s
		}
	}
	all := map[int]byte{}
	for pid, s := range here {
		if pid != p.PID() && !descends(here, pid, others) {
			all[pid] = s.state
		}
	}
	return all
}

// descends reports whether the process, or one that it comes from, is one of those, or in the group of one.
func descends(here map[int]stat, pid int, of map[int]bool) bool {
	for s, there := here[pid]; there; s, there = here[pid] {
		if of[pid] || of[s.group] {
			return true
		}
		pid = s.parent
	}
	return false
}

// signalStrays sends the signal to all strays until each has obeyed: there may be new ones in the meantime.
func (p *Process) signalStrays(s syscall.Signal) error {
	obeys := func(state byte) bool {
		stopped := state == 'T' || state == 't'
		return s == unix.SIGSTOP && (stopped || state == 'D') || s == unix.SIGCONT && !stopped
	}
	sent := map[int]bool{} // one that waits in the kernel obeys only once it has the signal
	deadline := time.Now().Add(freezeTime)
	for scan := 0; ; scan++ {
		left := 0
		for pid, state := range p.strays() {
			forkedSince := s == unix.SIGCONT && scan > 0 // so it was never stopped, and there may be no end of such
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
			return fmt.Errorf("send %s to %s: %d processes that it started do not obey within %v", unix.SignalName(s), p.name, left, freezeTime)
		}
		time.Sleep(100 * time.Microsecond)
	}
}
