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
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/workloads/internal/supervisor"
)

// componentRole is the name under which reckon's binary executes a component. It first sets the host name, by which the
// components tell each other apart.
const componentRole = "reckon-kubernetes"

func init() { reexec.Register(componentRole, execComponent) }

// execComponent sets the host name to its first argument, and executes the program in the second with the rest as its
// command line.
func execComponent() {
	runtime.LockOSThread() // only this thread gets the new namespace, so it must be the one that calls exec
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
	name      string        // "kube-scheduler"
	member    reckon.Member // the member on its host, or the one whose API server it uses
	host      string        // on which it runs
	path      string        // of its program
	args      []string
	healthURL string // the URL of its liveness probe; "" for none
	env       worker.Env

	*supervisor.Supervisor // set by withSupervisor
}

// String returns the component's name in the record.
func (c *component) String() string { return Named(c.name, c.member.Name) }

// A kubelet's delays before it restarts a container. The first restart takes only the second in which the kubelet
// notices the exit. Later delays double. They reset once the container has run for ten minutes.
const (
	exitDetectionDelay = time.Second
	minRestartBackoff  = 10 * time.Second
	maxRestartBackoff  = 5 * time.Minute
)

// restartDelay returns the delay after the n-th exit, counted from 0.
func restartDelay(n int) time.Duration {
	if n == 0 {
		return exitDetectionDelay
	}
	return min(minRestartBackoff<<min(n-1, 10), maxRestartBackoff)
}

// withSupervisor gives the component its supervisor, and returns it.
func (c *component) withSupervisor() *component {
	c.Supervisor = supervisor.New(supervisor.Config{
		Name: c.String(), Start: c.startProcess, Watch: c.probe, Exited: c.recordExit,
		Backoff: func(e supervisor.Exit) (time.Duration, bool) { return restartDelay(e.Earlier), true },
		Failed:  func(err error) { c.env.Event(history.NewInconclusive(err.Error())) },
	})
	return c
}

func (c *component) startProcess() (worker.Process, error) {
	args := append([]string{componentRole, c.member.Name, c.path}, c.args...)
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

// await polls until check returns "" or ctx ends. Its error includes the last problem that check returned.
func await(ctx context.Context, check func() (problem string)) error {
	const interval = 200 * time.Millisecond
	for {
		problem := check()
		if problem == "" {
			return nil
		}
		select {
		case <-time.After(interval):
		case <-ctx.Done():
			return fmt.Errorf("timed out: %s", problem)
		}
	}
}
