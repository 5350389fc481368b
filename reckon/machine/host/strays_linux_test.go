package host_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// processes returns the states of the machine's processes that were started with these arguments.
func processes(args ...string) map[int]byte {
	all, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	states := map[int]byte{}
	for _, path := range all {
		line, _ := os.ReadFile(path)
		stat, err := os.ReadFile(filepath.Join(filepath.Dir(path), "stat"))
		if s := string(stat); err == nil && string(line) == strings.Join(args, "\x00")+"\x00" {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(path))) // as the pattern has it
			states[pid] = s[strings.LastIndex(s, ") ")+2]
		}
	}
	return states
}

// sleepers returns the states of those that sleep for so long.
func sleepers(seconds string) (states string) {
	for _, state := range processes("sleep", seconds) {
		states += string(state)
	}
	return states
}

// What pauses, resumes or kills the host's main process does so to its daemons too, and to nobody else's.
func TestStrays(t *testing.T) {
	h := newHost(t, "n1")
	id := time.Now().UnixNano()
	own := fmt.Sprintf("1000.%d", id)
	others := fmt.Sprintf("2000.%d", id)
	// One in the group, one in a session of its own, and one whose parent has ended.
	script := strings.ReplaceAll(`sleep N & setsid sleep N & setsid sh -c 'sleep N &' & wait`, "N", own)
	p, err := h.Start(host.Command{Path: "sh", Args: []string{"sh", "-c", script}, Main: true})
	require.NoError(t, err)
	_, err = h.Start(host.Command{Path: "sh", Args: []string{"sh", "-c", "setsid sleep " + others + " & wait"}})
	require.NoError(t, err)
	until := func(what, want string) {
		t.Helper()
		for deadline := time.Now().Add(20 * time.Second); sleepers(own) != want || sleepers(others) != "S"; time.Sleep(time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("%s: its processes are in the states %q, another's in %q", what, sleepers(own), sleepers(others))
			}
		}
	}
	until("started", "SSS")
	require.NoError(t, p.Pause())
	until("paused", "TTT")
	require.NoError(t, p.Resume())
	until("resumed", "SSS")
	require.NoError(t, p.Freeze())
	until("frozen", "TTT")
	require.NoError(t, p.Kill())
	until("killed", "")
}

// A program does not outlive the script that started it, which alone gets the SIGTERM.
func TestTerminateKillsWhatIsLeft(t *testing.T) {
	h := newHost(t, "n1")
	seconds := fmt.Sprintf("3000.%d", time.Now().UnixNano())
	p, err := h.Start(host.Command{Path: "sh", Args: []string{"sh", "-c", "sleep " + seconds + "; true"}, Main: true})
	require.NoError(t, err)
	for deadline := time.Now().Add(20 * time.Second); sleepers(seconds) != "S"; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the program is in state %q", sleepers(seconds))
		}
	}
	require.NoError(t, p.Terminate(20*time.Second))
	if left := sleepers(seconds); left != "" {
		t.Errorf("the script is terminated, and its program is in state %q", left)
	}
}

const flushing = "test-flushing"

func init() {
	// A daemon that waits in the kernel (state D), as one that flushes a file does: here for the end of the
	// child that vfork(2) makes.
	reexec.Register(flushing, func() {
		if child, _, _ := syscall.RawSyscall6(unix.SYS_CLONE, unix.CLONE_VFORK|uintptr(unix.SIGCHLD), 0, 0, 0, 0, 0); child == 0 {
			for {
				syscall.RawSyscall6(unix.SYS_PPOLL, 0, 0, 0, 0, 0, 0)
			}
		}
		fmt.Println("went on")
		select {}
	})
	if os.Args[0] == flushing {
		runtime.LockOSThread() // the first thread's state is the process's
	}
	reexec.Register("test-flusher", func() {
		daemon := exec.Cmd{Path: "/proc/self/exe", Args: []string{flushing, os.Args[1]}, Stdout: os.Stdout, SysProcAttr: &syscall.SysProcAttr{Setsid: true}}
		fmt.Println(daemon.Run())
	})
}

// A daemon that waits in the kernel while its host is made to stand still does not go on after that wait.
func TestStraysThatWaitInTheKernel(t *testing.T) {
	h := newHost(t, "n1")
	r, w, err := os.Pipe()
	require.NoError(t, err)
	defer r.Close()
	id := strconv.Itoa(os.Getpid())
	p, err := h.Start(host.Command{Args: []string{"test-flusher", id}, Main: true, Stdout: w, Stderr: os.Stderr})
	w.Close()
	require.NoError(t, err)
	said := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(r).ReadString('\n')
		said <- line
	}()
	// until waits for a process in that state, and returns it.
	until := func(state byte) int {
		t.Helper()
		for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(time.Millisecond) {
			all := processes(flushing, id)
			for pid, is := range all {
				if is == state {
					return pid
				}
			}
			select {
			case line := <-said:
				t.Fatalf("the daemon said %q", line)
			default:
			}
			if time.Now().After(deadline) {
				t.Fatalf("none is in state %c: %v", state, all)
			}
		}
	}
	daemon := until('D')
	child := until('S')
	require.NoError(t, p.Freeze())
	require.NoError(t, unix.Kill(child, unix.SIGKILL))
	if stopped := until('T'); stopped != daemon {
		t.Errorf("process %d is stopped, want the daemon, %d", stopped, daemon)
	}
	require.NoError(t, p.Resume())
	if line := <-said; line != "went on\n" {
		t.Errorf("resumed, it said %q", line)
	}
}

// A process that runs as another user has no privileges, and owns what its host's process makes.
func TestUser(t *testing.T) {
	h := newHost(t, "n1")
	dir := t.TempDir()
	var out strings.Builder
	p, err := h.Start(host.Command{Path: "sh", Args: []string{"sh", "-c", "id -un; stat -c %U .; touch made && stat -c %U made"}, User: "nobody", Dir: dir, Stdout: &out, Stderr: &out})
	require.NoError(t, err)
	err = p.Err()
	assert.NoError(t, err)
	assert.Equal(t, "nobody\nnobody\nnobody\n", out.String())
	_, err = h.Start(host.Command{Path: "sh", Args: []string{"sh"}, User: "no-such-user"})
	assert.ErrorContains(t, err, "unknown user no-such-user")
}
