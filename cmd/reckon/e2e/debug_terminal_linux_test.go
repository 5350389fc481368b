package e2e_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// TestShellAtATerminal sits at a pseudo-terminal: lines are edited and completed, a command has the
// terminal to itself, Ctrl-C interrupts it and leaves the cluster alone, and afterwards the
// terminal is what it was.
func TestShellAtATerminal(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	p := startPrompt(t, home)
	before := p.modes(t)

	p.await("reckon> ")
	// The process to interrupt prints the word itself, because dash loses a Ctrl-C that arrives while it starts one.
	p.write("n1 sh -c 'echo beg''ins | cat - /dev/tty'\r")
	p.await("begins\r\n")
	p.write("\x03")
	p.awaitPrompt()
	p.write("n1 echo lis''tens; read words; echo he''ard: $words\r")
	p.await("listens\r\n")
	p.write("\x04") // the end of input, for the command alone
	p.await("heard:\r\n")
	p.await("reckon> ")
	p.write("statu\t\r")
	p.await("n1  leads term 1")
	p.await("reckon> ")
	p.write("nonsense\x03") // gives up the line
	p.await("reckon> ")
	p.write("kil\tn1\r")
	p.await("n1 is dead")
	p.await("reckon> ")
	p.write("\x04")

	if err := p.cmd.Wait(); err != nil {
		t.Errorf("%v; it said\n%s", err, p.said())
	}
	if after := p.modes(t); after != before {
		t.Errorf("the terminal's modes are %+v, and were %+v", after, before)
	}
	kept, err := os.ReadFile(filepath.Join(home, ".local", "state", "reckon", "history"))
	assert.NoError(t, err)
	assert.Contains(t, string(kept), "kill n1\n")
	assert.NotContains(t, string(kept), "nonsense")
}

// TestLoadStopIsNotCutShort presses Ctrl-C while a load ends: the record is whole all the same.
func TestLoadStopIsNotCutShort(t *testing.T) {
	t.Parallel()
	p := startPrompt(t, t.TempDir())
	p.await("reckon> ")
	p.write("load 100\r")
	p.await("sending 100 operations/s")
	p.await("reckon> ")
	p.write("load stop\r")
	p.await("ending the load")
	p.write("\x03")
	p.await("recorded: reckon check ")
	p.await("reckon> ")
	p.write("\x04")
	if err := p.cmd.Wait(); err != nil {
		t.Errorf("%v; it said\n%s", err, p.said())
	}
}

// typist is a program at a pseudo-terminal, and who types there.
type typist struct {
	t        *testing.T
	cmd      *exec.Cmd
	terminal *os.File // the typist's end
	own      *os.File // the program's

	mu     sync.Mutex
	output bytes.Buffer
	seen   int // bytes of it that were awaited
}

// startPrompt starts a session at the prompt, of a user with that home directory.
func startPrompt(t *testing.T, home string) *typist {
	t.Helper()
	needHosts(t)
	return startAtTerminal(t, home,
		"memory", "simple", "uniform", "none", "--debug", "--result-location", filepath.Join(home, "run"))
}

func startAtTerminal(t *testing.T, home string, args ...string) *typist {
	t.Helper()
	p := &typist{t: t}
	p.terminal, p.own = openPseudoTerminal(t)
	p.cmd = exec.Command(commandLink(t), args...)
	p.cmd.Env = append(os.Environ(), "HOME="+home, "XDG_STATE_HOME=", "TERM=xterm")
	p.cmd.Stdin = p.own
	p.cmd.Stdout = p.own
	p.cmd.Stderr = p.own
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	require.NoError(t, p.cmd.Start())
	t.Cleanup(func() { p.cmd.Process.Kill() })
	go p.listen()
	return p
}

func openPseudoTerminal(t *testing.T) (terminal, own *os.File) {
	t.Helper()
	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		testenv.Skip(t, "no pseudo-terminals here: ", err)
	}
	t.Cleanup(func() { terminal.Close() })
	fd := int(terminal.Fd())
	n, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	require.NoError(t, err)
	require.NoError(t, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	require.NoError(t, unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: 200}))
	own, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", n), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	t.Cleanup(func() { own.Close() })
	return terminal, own
}

func (ty *typist) modes(t *testing.T) unix.Termios {
	t.Helper()
	m, err := unix.IoctlGetTermios(int(ty.own.Fd()), unix.TCGETS)
	require.NoError(t, err)
	return *m
}

func (ty *typist) listen() {
	b := make([]byte, 4096)
	for {
		n, err := ty.terminal.Read(b)
		if err != nil {
			return
		}
		ty.mu.Lock()
		ty.output.Write(b[:n])
		ty.mu.Unlock()
	}
}

func (ty *typist) said() string {
	ty.mu.Lock()
	defer ty.mu.Unlock()
	return ty.output.String()
}

// await waits, bounded, until the program says what.
func (ty *typist) await(what string) {
	ty.t.Helper()
	if !ty.prints(what, time.Minute) {
		ty.t.Fatalf("it does not say %q; it said\n%s", what, ty.said()[ty.seen:])
	}
}

// awaitPrompt waits for the prompt after a command was interrupted. When the kernel handles Ctrl-C, it discards what is
// being printed, which may be the prompt; Enter brings it again.
func (ty *typist) awaitPrompt() {
	ty.t.Helper()
	for range 10 {
		if ty.prints("reckon> ", 5*time.Second) {
			return
		}
		ty.write("\r")
	}
	ty.await("reckon> ")
}

// prints waits until the program has printed the text, and reports whether it did so in time.
func (ty *typist) prints(what string, within time.Duration) bool {
	for deadline := time.Now().Add(within); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		said := ty.said()
		if i := strings.Index(said[ty.seen:], what); i >= 0 {
			ty.seen += i + len(what)
			return true
		}
	}
	return false
}

func (ty *typist) write(s string) {
	ty.t.Helper()
	_, err := ty.terminal.WriteString(s)
	require.NoError(ty.t, err)
}
