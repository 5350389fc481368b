package host_test

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/host"
)

func init() {
	// An echo prints "ready", and then repeats its input.
	reexec.Register("test-echo", func() {
		fmt.Println("ready")
		io.Copy(os.Stdout, os.Stdin)
	})
}

// start starts an echo and waits until it is ready.
func start(t testing.TB, h *host.Host) (p *host.Process, in io.Writer, out *bufio.Reader) {
	t.Helper()
	stdin, w, err := os.Pipe()
	require.NoError(t, err)
	r, stdout, err := os.Pipe()
	require.NoError(t, err)
	p, err = h.Start(host.Command{Args: []string{"test-echo"}, Stdin: stdin, Stdout: stdout, Stderr: os.Stderr})
	require.NoError(t, err)
	stdin.Close()
	stdout.Close()
	t.Cleanup(func() { w.Close(); r.Close() })
	out = bufio.NewReader(r)
	line, err := out.ReadString('\n')
	require.NoError(t, err)
	require.Equal(t, "ready\n", line)
	return p, w, out
}

func state(t testing.TB, p *host.Process) byte {
	t.Helper()
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.PID()))
	if err != nil {
		return 0
	}
	s := string(b)
	return s[strings.LastIndex(s, ") ")+2]
}

func TestProcessLivesInTheNamespace(t *testing.T) {
	h := newHost(t, "n1")
	p, _, _ := start(t, h)
	own := namespaceOf(t, os.Getpid())
	its := namespaceOf(t, p.PID())
	if own == its {
		t.Errorf("the process is in the test's namespace, %s", own)
	}
	if want := namespaceOfHost(t, h); its != want {
		t.Errorf("the process is in %s, its host in %s", its, want)
	}
}

func TestKill(t *testing.T) {
	h := newHost(t, "n1")
	p, _, _ := start(t, h)
	for range 2 {
		require.NoError(t, p.Kill())
	}
	if s := state(t, p); s != 0 {
		t.Errorf("killed, it is in state %c", s)
	}
	err := p.Err()
	assert.ErrorContains(t, err, "killed")
	if err := p.Pause(); err == nil {
		t.Error("a dead process was paused")
	}
	if err := p.Signal(1); err == nil {
		t.Error("a dead process was signalled")
	}
}

func TestPauseAndResume(t *testing.T) {
	h := newHost(t, "n1")
	p, in, out := start(t, h)
	for i := range 20 {
		require.NoError(t, p.Pause())
		if s := state(t, p); s != 'T' {
			t.Fatalf("paused, it is in state %c", s)
		}
		require.NoError(t, p.Pause()) // it is already
		fmt.Fprintln(in, i)
		if s := state(t, p); s != 'T' {
			t.Fatalf("written to, it is in state %c", s)
		}
		require.NoError(t, p.Resume())
		line, err := out.ReadString('\n')
		require.NoError(t, err, "resumed, it said %q, %v", line, err)
		require.Equal(t, fmt.Sprintln(i), line, "resumed, it said %q, %v", line, err)
	}
	require.NoError(t, p.Pause())
	require.NoError(t, p.Kill()) // also from a pause
}

func TestExitStatus(t *testing.T) {
	h := newHost(t, "n1")
	var out strings.Builder
	p, err := h.Start(host.Command{
		Path: "sh", Args: []string{"sh", "-c", "echo $WORD; exit 3"}, Env: []string{"WORD=hello"}, Stdout: &out,
	})
	require.NoError(t, err)
	<-p.Done()
	assert.Equal(t, 3, p.State().ExitCode())
	assert.Error(t, p.Err())
	assert.Equal(t, "hello\n", out.String())
	for _, c := range []host.Command{{}, {Path: "/no/such/program", Args: []string{"x"}}} {
		if _, err := h.Start(c); err == nil {
			t.Errorf("%+v was started", c)
		}
	}
}

// Close ends the processes that were started, and their children.
func TestCloseKills(t *testing.T) {
	h := newHost(t, "n1")
	p, _, _ := start(t, h)
	r, w, err := os.Pipe()
	require.NoError(t, err)
	defer r.Close()
	_, err = h.Start(host.Command{Path: "sh", Args: []string{"sh", "-c", "sleep 1000 & echo up; wait"}, Stdout: w})
	require.NoError(t, err)
	w.Close()
	_, err = io.ReadFull(r, make([]byte, 3))
	require.NoError(t, err)
	require.NoError(t, h.Close())
	<-p.Done()
	_, err = io.ReadAll(r)
	require.NoError(t, err) // ends with the last who could write
}

// Once a process is frozen, none of its threads runs any more, and it goes on where it was.
func TestFreeze(t *testing.T) {
	h := newHost(t, "n1")
	for range 20 {
		p, in, out := start(t, h)
		require.NoError(t, p.Freeze())
		all, stopped, err := p.Threads()
		assert.NoError(t, err)
		assert.NotZero(t, all)
		assert.Equal(t, all, stopped)
		require.NoError(t, p.Resume())
		fmt.Fprintln(in, "on")
		line, err := out.ReadString('\n')
		assert.NoError(t, err)
		assert.Equal(t, "on\n", line)
		require.NoError(t, p.Kill())
	}
}
