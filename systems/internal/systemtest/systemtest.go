// Package systemtest runs the members of a system on loopback addresses, for the tests of the stores.
package systemtest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// New makes the system of that name with the flags given as "--name=value".
func New(t testing.TB, name string, flags ...string) reckon.System {
	t.Helper()
	w, err := reckon.Systems.Lookup(name)
	require.NoError(t, err)
	fs := pflag.NewFlagSet(name, pflag.ContinueOnError)
	s := w.New(fs)
	require.NoError(t, fs.Parse(flags))
	return s
}

// Direct dials from the test's own namespace.
func Direct(ctx context.Context, network, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, address)
}

// A Cluster is a system on loopback addresses, a process a member.
type Cluster struct {
	T       testing.TB
	System  reckon.System
	Members []reckon.Member
	Running map[string]*exec.Cmd
}

// Start starts n members and waits until all are ready.
func Start(t testing.TB, s reckon.System, n int) *Cluster {
	t.Helper()
	c := &Cluster{T: t, System: s, Running: map[string]*exec.Cmd{}}
	host := testenv.LoopbackNet(t)
	for i := 1; i <= n; i++ {
		dir := filepath.Join(t.TempDir(), "data")
		require.NoError(t, os.Mkdir(dir, 0o700))
		c.Members = append(c.Members, reckon.Member{Name: fmt.Sprintf("n%d", i), Addr: netip.MustParseAddr(fmt.Sprint(host, i)), Dir: dir})
	}
	t.Cleanup(c.KillAll)
	for _, m := range c.Members {
		c.Run(m)
	}
	c.Ready(c.Members...)
	return c
}

// Run starts the member's process; its output is kept, also over restarts, and shown if the test
// fails.
func (c *Cluster) Run(m reckon.Member) {
	c.T.Helper()
	command := c.System.Command(m, c.Members)
	path := command.Path
	if path == "" {
		path = reexec.Self()
	}
	log, err := os.OpenFile(c.Log(m), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		c.T.Fatal(err)
	}
	defer log.Close()
	p := &exec.Cmd{
		Path: path, Args: command.Args, Env: append(os.Environ(), command.Env...), Stdout: log, Stderr: log,
		SysProcAttr: &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}, // also where the test is killed
	}
	if err := p.Start(); err != nil {
		c.T.Fatal(err)
	}
	c.Running[m.Name] = p
}

func (c *Cluster) Log(m reckon.Member) string { return filepath.Join(filepath.Dir(m.Dir), "log") }

func (c *Cluster) Kill(m reckon.Member) {
	if p, ok := c.Running[m.Name]; ok {
		_ = p.Process.Kill()
		_ = p.Wait()
		delete(c.Running, m.Name)
	}
}

func (c *Cluster) KillAll() {
	for _, m := range c.Members {
		c.Kill(m)
		if log, err := os.ReadFile(c.Log(m)); err == nil && c.T.Failed() {
			c.T.Logf("the end of the log of %s:\n%s", m.Name, log[max(0, len(log)-3000):])
		}
	}
}

// Status asks the member with little patience.
func (c *Cluster) Status(m reckon.Member) (reckon.Status, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return c.System.Status(ctx, m, Direct)
}

// Ready waits until the members are ready and one of all leads.
func (c *Cluster) Ready(members ...reckon.Member) {
	c.T.Helper()
	c.Eventually("the members are ready", func() error {
		for _, m := range members {
			if s, err := c.Status(m); err != nil || !s.Ready {
				return fmt.Errorf("%s: %+v, %v", m.Name, s, err)
			}
		}
		_, err := c.Leads()
		return err
	})
}

// Leads returns the member that leads the highest term.
func (c *Cluster) Leads() (leader reckon.Member, err error) {
	var term uint64
	err = errors.New("nobody leads")
	for _, m := range c.Members {
		if s, serr := c.Status(m); serr == nil && s.Leader && s.Term >= term {
			leader = m
			term = s.Term
			err = nil
		}
	}
	return leader, err
}

// Eventually waits, a minute at most, until the condition holds.
func (c *Cluster) Eventually(what string, condition func() error) {
	c.T.Helper()
	deadline := time.Now().Add(time.Minute)
	for {
		err := condition()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			c.T.Fatalf("never came: %s: %v", what, err)
		}
		time.Sleep(5 * time.Millisecond)
	}
}
