package host

import (
	"os"
	"os/exec"
	"os/signal"
	"sync"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// ReapOrphans starts to reap the daemons that the kernel passes to this process, as the first of its namespace. A
// program that waits for its daemon to disappear, as Patroni does for PostgreSQL, would wait for a zombie forever.
//
// The exit status of a direct child belongs to whoever waits for it. So it leaves alone whatever could be one: a
// process in the caller's session that shares its process group or leads another. Only [Host.Start] may give a child
// a new session.
func ReapOrphans() {
	exits := make(chan os.Signal, 1)
	signal.Notify(exits, unix.SIGCHLD)
	go func() {
		for range exits {
			reapEndedOrphans()
		}
	}()
}

func reapEndedOrphans() {
	session, _ := unix.Getsid(0)      // it cannot fail for the caller
	processes, _ := procfs.AllProcs() // without /proc, none is found
	for _, process := range processes {
		s, err := process.Stat()
		mayBeOwn := s.Session == session && (s.PGRP == unix.Getpgrp() || s.PGRP == process.PID)
		if err == nil && s.State == "Z" && s.PPID == os.Getpid() && !mayBeOwn {
			children.reapOrphan(process.PID)
		}
	}
}

// children has the processes that hosts have started, until they have been waited for.
var children childSet

type childSet struct {
	starting sync.RWMutex // held for reading while a child may exist that pids lacks
	pids     sync.Map
}

func (c *childSet) start(cmd *exec.Cmd) error {
	c.starting.RLock()
	defer c.starting.RUnlock()
	if err := proc.StartUntuned(cmd); err != nil {
		return err
	}
	c.pids.Store(cmd.Process.Pid, cmd)
	return nil
}

func (c *childSet) wait(cmd *exec.Cmd) error {
	defer c.pids.CompareAndDelete(cmd.Process.Pid, cmd)
	return cmd.Wait()
}

// reapOrphan reaps the process, unless it is in the set.
func (c *childSet) reapOrphan(pid int) {
	c.starting.Lock()
	defer c.starting.Unlock()
	if _, isChild := c.pids.Load(pid); !isChild {
		_, _ = unix.Wait4(pid, nil, unix.WNOHANG, nil) // if its threads have yet to end, another signal follows
	}
}
