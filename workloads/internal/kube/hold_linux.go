package kube

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

var _ reckon.Holder = (*Plane)(nil)

// Hold puts the API server of that name into the state, until release is called.
func (p *Plane) Hold(server string, s reckon.State) (seen string, release func() (string, error), err error) {
	i := slices.IndexFunc(p.apis, func(c *component) bool { return c.String() == server })
	if i < 0 {
		return "", nil, fmt.Errorf("hold %s: there is no such server", server)
	}
	seen, err = p.apis[i].hold(s)
	return seen, func() (string, error) { return p.apis[i].release(s.Held()) }, err
}

// Struck has the components on the member's host share what a fault did to the member, or its end.
func (p *Plane) Struck(e history.Event) {
	s, shared := map[history.State]reckon.State{history.Dead: reckon.Dead, history.Paused: reckon.Paused}[e.State]
	if !p.WholeHost || !shared {
		return
	}
	for _, c := range slices.Concat(p.apis, p.others) {
		if c.host != e.Subject {
			continue
		}
		do := c.release
		if e.Kind == history.Held {
			do = c.hold
		}
		if _, err := do(s); err != nil {
			p.env.Event(history.NewHarness(err.Error()))
		}
	}
}

// hold returns when the component is in the state, with what was observed. It is not started while it is held.
func (c *component) hold(s reckon.State) (seen string, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.process
	if s == reckon.Paused {
		c.paused++
	} else {
		c.dead++
		c.ends = 0 // the kubelet of a host that boots knows of no earlier ends
		c.waitNoMore()
	}
	switch {
	case p == nil:
		return "it has no process, and gets none", nil
	case s == reckon.Paused:
		return c.move(p, unix.SIGSTOP)
	case s == reckon.Terminated:
		terminate(p, reckon.Grace)
	}
	if err := p.Kill(); err != nil {
		return "", fmt.Errorf("kill %s: %w", c, err)
	}
	c.felled = true
	c.ended(p)
	return fmt.Sprintf("process %d is gone", p.PID()), nil
}

// release ends one hold. The component runs again after the last.
func (c *component) release(s reckon.State) (seen string, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s == reckon.Paused {
		c.paused--
	} else {
		c.dead--
	}
	if c.dead+c.paused > 0 {
		return "another fault still holds it", nil
	}
	if err := c.run(); err != nil {
		return "", err
	}
	if c.process == nil {
		return "its kubelet waits before it starts it again", nil
	}
	return c.move(c.process, unix.SIGCONT)
}

// moveTime bounds how long a process may take to stop, or to continue.
const moveTime = 10 * time.Second

// move stops or continues the process, and waits until the kernel says that it has, or that it has ended.
func (c *component) move(p reckon.Process, s unix.Signal) (seen string, err error) {
	if err := signal(p, s); err != nil {
		return "", fmt.Errorf("send %s to %s: %w", unix.SignalName(s), c, err)
	}
	for begun := time.Now(); time.Since(begun) < moveTime; time.Sleep(time.Millisecond) {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID()))
		switch stopped := strings.Contains(string(status), "State:\tT"); {
		case err != nil:
			return fmt.Sprintf("process %d has ended", p.PID()), nil
		case stopped && s == unix.SIGSTOP:
			return fmt.Sprintf("process %d is stopped", p.PID()), nil
		case !stopped && s == unix.SIGCONT:
			return fmt.Sprintf("process %d runs", p.PID()), nil
		}
	}
	return "", fmt.Errorf("send %s to %s: no effect within %v", unix.SignalName(s), c, moveTime)
}
