package host_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

func init() {
	reexec.Register("test-outermost", outermost)
	reexec.Register("test-runner", runner)
	reexec.Register("test-slow", slow)
}

// outermost runs the runner, or the role of its argument, in a private tree, as reckon does.
func outermost() {
	cmd := reexec.Command(append(os.Args[1:], "test-runner")[0])
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	err := host.RunIsolated(cmd)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		os.Exit(exit.ExitCode())
	} else if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(99)
	}
}

// runner makes a star with a process on every host, prints that it is up, and waits for a signal.
func runner() {
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, proc.Interrupts()...)
	check := func(err error) {
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(98)
		}
	}
	if !host.Isolated() {
		check(errors.New("the runner is not isolated"))
	}
	check(host.Settle())
	hub, err := host.New("hub")
	check(err)
	hosts, err := host.Star(hub, seats(3))
	check(err)
	for _, h := range hosts {
		_, err := h.Start(host.Command{Path: "sh", Args: []string{"sh", "-c", "sleep 1000 & wait"}, Stdout: os.Stdout})
		check(err)
	}
	fmt.Println("up", os.Getpid())
	<-interrupted
	fmt.Println("interrupted")
	os.Exit(7)
}

// slow takes a while until it handles signals, as a large program does that is only just starting.
func slow() {
	fmt.Println("begun")
	time.Sleep(300 * time.Millisecond)
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, proc.Interrupts()...)
	if err := host.Settle(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(98)
	}
	select {
	case <-interrupted:
		os.Exit(7)
	case <-time.After(10 * time.Second):
		os.Exit(8)
	}
}

// A signal that comes before the isolated process handles signals reaches it once it does.
func TestEarlySignal(t *testing.T) {
	hosttest.Need(t)
	cmd := reexec.Command("test-outermost", "test-slow")
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	if _, err := bufio.NewReader(out).ReadString('\n'); err != nil {
		t.Error(err)
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Error(err)
	}
	if _ = cmd.Wait(); cmd.ProcessState.ExitCode() != 7 {
		t.Errorf("an early interrupt ended it with %v, want exit status 7", cmd.ProcessState)
	}
}

func TestInterruptFromBeforeTheStartIsForwarded(t *testing.T) {
	hosttest.Need(t)
	caught := make(chan os.Signal, 1)
	caught <- os.Interrupt
	cmd := reexec.Command("test-slow")
	if err := (host.Isolation{Interrupts: caught}).Run(cmd); cmd.ProcessState.ExitCode() != 7 {
		t.Errorf("got %v, want exit status 7", err)
	}
}

// An isolated process that has ended leaves no open file, also where it never settled.
func TestNoFilesStay(t *testing.T) {
	hosttest.Need(t)
	open := func() int {
		all, err := os.ReadDir("/proc/self/fd")
		require.NoError(t, err)
		return len(all)
	}
	once := func(path string) {
		_ = host.RunIsolated(exec.Command(path)) // the second cannot be started
	}
	once("true") // the first process makes files that all share
	before := open()
	for range 3 {
		once("true")
		once("/no/such/program")
	}
	if after := open(); after != before {
		t.Errorf("%d files are open, and were %d", after, before)
	}
}

// tree starts an outermost process and returns when the tree below it is up. Every process in the
// tree holds out open.
func tree(t *testing.T) (cmd *exec.Cmd, out *bufio.Reader) {
	t.Helper()
	hosttest.Need(t)
	cmd = reexec.Command("test-outermost")
	r, w, err := os.Pipe()
	require.NoError(t, err)
	cmd.Stdout = w
	cmd.Stderr = os.Stderr
	require.NoError(t, cmd.Start())
	w.Close()
	t.Cleanup(func() { r.Close(); cmd.Process.Kill(); cmd.Wait() })
	require.NoError(t, r.SetReadDeadline(time.Now().Add(30*time.Second)))
	out = bufio.NewReader(r)
	line, err := out.ReadString('\n')
	require.NoError(t, err)
	require.Equal(t, "up 1\n", line)
	return cmd, out
}

// namespaces returns how many network namespaces the visible processes live in.
func namespaces(t *testing.T) int {
	t.Helper()
	seen := map[string]bool{}
	dirs, err := os.ReadDir("/proc")
	require.NoError(t, err)
	for _, d := range dirs {
		if ns, err := os.Readlink("/proc/" + d.Name() + "/ns/net"); err == nil {
			seen[ns] = true
		}
	}
	return len(seen)
}

func TestKillOfTheOutermostEndsEverything(t *testing.T) {
	hosttest.Need(t)
	before := namespaces(t)
	mounts := hosttest.Mounts(t)
	for range 3 {
		cmd, out := tree(t)
		if n := namespaces(t); n < before+4 {
			t.Errorf("%d namespaces with the tree up, %d before", n, before)
		}
		require.NoError(t, cmd.Process.Kill())
		// The pipe ends when the last process that could write to it has ended.
		rest, err := io.ReadAll(out)
		require.NoError(t, err, "after the kill")
		require.Empty(t, rest, "after the kill")
		for end := time.Now().Add(30 * time.Second); namespaces(t) > before; {
			if time.Now().After(end) {
				t.Fatalf("%d namespaces are left, %d before", namespaces(t), before)
			}
			time.Sleep(time.Millisecond)
		}
	}
	if after := hosttest.Mounts(t); after != mounts {
		t.Errorf("mounts changed from %s to %s", mounts, after)
	}
}

// A terminal that closes (SIGHUP) ends a run in order, as an interrupt does.
func TestInterruptReachesTheRunner(t *testing.T) {
	signal.Notify(make(chan os.Signal, 1), unix.SIGHUP) // the tests themselves may run under nohup
	defer signal.Reset(unix.SIGHUP)
	for _, s := range []syscall.Signal{unix.SIGINT, unix.SIGTERM, unix.SIGHUP} {
		cmd, out := tree(t)
		require.NoError(t, cmd.Process.Signal(s))
		rest, err := io.ReadAll(out)
		assert.NoError(t, err, "%v", s)
		assert.Equal(t, "interrupted\n", string(rest), "%v", s)
		cmd.Wait()
		if cmd.ProcessState.ExitCode() != 7 {
			t.Errorf("%v: %v, want the runner's own status 7", s, cmd.ProcessState)
		}
	}
}

func TestSettleRefusesWhoIsNotIsolated(t *testing.T) {
	if host.Isolated() {
		t.Fatal("isolated still, or again")
	}
	err := host.Settle()
	assert.ErrorContains(t, err, "not isolated", "Settle")
}

// The lifeline alone suffices: here the thread that starts the runner lives on.
func TestLifeline(t *testing.T) {
	hosttest.Need(t)
	cmd := reexec.Command("test-runner")
	r, w, err := os.Pipe()
	require.NoError(t, err)
	defer r.Close()
	cmd.Stdout = w
	cmd.Stderr = os.Stderr
	ours, theirs, err := host.Isolate(cmd)
	require.NoError(t, err)
	defer theirs.Close()
	cmd.SysProcAttr.Pdeathsig = syscall.Signal(0)
	require.NoError(t, cmd.Start())
	w.Close()
	out := bufio.NewReader(r)
	line, err := out.ReadString('\n')
	require.NoError(t, err)
	require.Equal(t, "up 1\n", line)
	ours.Close() // as this process's death would
	_, err = io.ReadAll(out)
	require.NoError(t, err)
	err = cmd.Wait()
	assert.Error(t, err)
	assert.Equal(t, 137, cmd.ProcessState.ExitCode())
}
