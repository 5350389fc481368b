package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"syscall"
	"time"

	"github.com/moby/sys/reexec"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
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

	mu           sync.Mutex
	process      reckon.Process // nil while none runs
	why          string         // its kubelet ends the process, if it does
	felled       bool           // a fault ends the process
	dead, paused int            // how many faults hold it so
	ends         int            // for which it has not been forgiven
	due          *time.Timer    // starts it again; nil unless it waits for that
	stopped      bool
	watching     sync.WaitGroup
}

// String returns the component's name in the record.
func (c *component) String() string { return Named(c.name, c.member.Name) }

// The pauses before a container that ended is started again, in a kubelet: none the first time, but for the second in
// which it notices, and then ever longer ones. They begin anew once it has run for ten minutes.
const (
	noticed      = time.Second
	firstBackOff = 10 * time.Second
	mostBackOff  = 5 * time.Minute
	forgiven     = 2 * mostBackOff
)

// pause returns the pause after the n-th end, from 0.
func pause(n int) time.Duration {
	if n == 0 {
		return noticed
	}
	return min(firstBackOff<<min(n-1, 10), mostBackOff)
}

// start starts the component, and has it started again whenever it ends.
func (c *component) start() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.run()
}

// run starts a process, unless there is one, or there is to be none now. The caller holds the lock.
func (c *component) run() error {
	if c.process != nil || c.due != nil || c.stopped || c.dead+c.paused > 0 {
		return nil
	}
	args := append([]string{role, c.member.Name, c.path}, c.args...)
	p, err := c.env.Start(c.host, c.name+"-"+c.member.Name, reckon.Command{Args: args}, nil)
	if err != nil {
		return fmt.Errorf("start %s: %w", c, err)
	}
	c.process, c.why, c.felled = p, "", false
	c.env.Event(history.NewFelt(history.Started, c.String(), ""))
	begun := time.Now()
	c.watching.Go(func() { c.probe(p) })
	c.watching.Go(func() {
		<-p.Done()
		c.mu.Lock()
		defer c.mu.Unlock()
		if time.Since(begun) > forgiven {
			c.ends = 0
		}
		c.ended(p)
	})
	return nil
}

// ended records the end of the process, unless that is done, and has another one started after the pause that is due.
// The caller holds the lock.
func (c *component) ended(p reckon.Process) {
	if c.process != p || c.stopped {
		return
	}
	c.process = nil
	if c.felled {
		c.env.Event(history.NewFelled(c.String()))
		return
	}
	c.env.Event(history.NewFelt(history.Finished, c.String(), cmp.Or(c.why, p.State().String())))
	c.due = time.AfterFunc(pause(c.ends), c.hurry)
	c.ends++
}

// hurry ends the pause before the component is started again, if it is in one.
func (c *component) hurry() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.waitNoMore()
	if err := c.run(); err != nil {
		c.env.Event(history.NewHarness(err.Error()))
	}
}

func (c *component) waitNoMore() {
	if c.due != nil {
		c.due.Stop()
		c.due = nil
	}
}

// stop ends the component for good.
func (c *component) stop() {
	c.mu.Lock()
	c.stopped = true
	c.waitNoMore()
	if c.process != nil {
		_ = c.process.Kill() // it ends with the run's process tree in any case
	}
	c.mu.Unlock()
	c.watching.Wait()
}

// terminate asks the process to end, and kills it if it has not within the time.
func terminate(p reckon.Process, grace time.Duration) {
	_ = signal(p, unix.SIGTERM) // it is killed in any case
	select {
	case <-p.Done():
	case <-time.After(grace):
		_ = p.Kill()
	}
}

// signal sends the signal to the process and to what it started, unless it has ended.
func signal(p reckon.Process, s unix.Signal) error {
	select {
	case <-p.Done():
		return nil
	default:
	}
	if err := unix.Kill(-p.PID(), s); !errors.Is(err, unix.ESRCH) {
		return err
	}
	return nil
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
