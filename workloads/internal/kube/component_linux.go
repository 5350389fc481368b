package kube

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"syscall"
	"time"

	"github.com/moby/sys/reexec"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/workloads/internal/supervisor"
)

// role is the name under which reckon's binary becomes a component: the host has a name of its own then, by which the
// components tell each other apart.
const role = "reckon-kubernetes"

func init() { reexec.Register(role, become) }

// become gives the process the host name in its first argument, and runs the program in the second with the rest as
// its command line.
func become() {
	runtime.LockOSThread() // only this thread has the name, and it is the one that goes on
	err := unix.Unshare(unix.CLONE_NEWUTS)
	if err == nil {
		err = unix.Sethostname([]byte(os.Args[1]))
	}
	if err == nil {
		err = syscall.Exec(os.Args[2], os.Args[3:], os.Environ())
	}
	fmt.Fprintf(os.Stderr, "run %s as %s: %v\n", os.Args[2], os.Args[1], err)
	os.Exit(1)
}

// A component is a process that is started again when it ends, as a kubelet does with a static pod.
type component struct {
	name   string        // "kube-scheduler"
	member reckon.Member // beside which it is, or whose API server it uses
	host   string        // on which it runs
	path   string        // of its program
	args   []string
	health string // the URL by which it is probed; "" where it is not
	env    reckon.Env

	*supervisor.Supervisor // set by supervised
}

// String returns the component's name in the record.
func (c *component) String() string { return Named(c.name, c.member.Name) }

// The pauses before a container that ended is started again, in a kubelet: none the first time, but for the second in
// which it notices, and then ever longer ones. They begin anew once it has run for ten minutes.
const (
	noticed      = time.Second
	firstBackOff = 10 * time.Second
	mostBackOff  = 5 * time.Minute
)

// pause returns the pause after the n-th end, from 0.
func pause(n int) time.Duration {
	if n == 0 {
		return noticed
	}
	return min(firstBackOff<<min(n-1, 10), mostBackOff)
}

// withSupervisor gives the component its supervisor, and returns it.
func (c *component) withSupervisor() *component {
	c.Supervisor = supervisor.New(supervisor.Config{
		Name: c.String(), Start: c.startProcess, Watch: c.probe, Exited: c.recordExit,
		Backoff: func(e supervisor.Exit) (time.Duration, bool) { return pause(e.Earlier), true },
		Failed:  func(err error) { c.env.Event(history.NewHarness(err.Error())) },
	})
	return c
}

func (c *component) startProcess() (reckon.Process, error) {
	args := append([]string{role, c.member.Name, c.path}, c.args...)
	p, err := c.env.Start(c.host, c.name+"-"+c.member.Name, reckon.Command{Args: args}, nil)
	if err == nil {
		c.env.Event(history.NewFelt(history.Started, c.String(), ""))
	}
	return p, err
}

func (c *component) recordExit(e supervisor.Exit) {
	if e.ByFault {
		c.env.Event(history.NewFelled(c.String()))
		return
	}
	c.env.Event(history.NewFelt(history.Finished, c.String(), e.Reason))
}

// await asks until the answer is true, or ctx ends; why is the last reason against it.
func await(ctx context.Context, ask func() (why string)) error {
	for {
		why := ask()
		if why == "" {
			return nil
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("not within the time there is: %s", why)
		}
	}
}
