package cgroup

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func TestMain(m *testing.M) {
	if reexec.Init() {
		return
	}
	os.Exit(m.Run())
}

// needGroups skips the test only if a shell cannot enter a group with a CPU limit either. Available uses the code under
// test, and the kernel answers even a wrong file name with "permission denied".
func needGroups(t *testing.T) {
	t.Helper()
	const enterGroup = `cd /sys/fs/cgroup && { cd cpu || grep -qw cpu cgroup.subtree_control; } && mkdir probe-$$ || exit
		trap 'rmdir probe-$$' EXIT
		test -e probe-$$/cpu.max -o -e probe-$$/cpu.cfs_quota_us && sh -c 'echo $$ >$0/cgroup.procs' probe-$$`
	if err := Available(); err != nil {
		if exec.Command("sh", "-c", enterGroup).Run() == nil {
			t.Fatalf("a shell can use control groups, but Available says: %v", err)
		}
		testenv.Skip(t, err)
	}
}

// busy starts a process that always wants a core.
func busy(t *testing.T) *exec.Cmd {
	t.Helper()
	cmd := exec.Command("sh", "-c", "while :; do :; done")
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	return cmd
}

// A process that is limited gets no more than that, by its own account at the end, and its group is gone
// afterwards.
func TestLimit(t *testing.T) {
	needGroups(t)
	started := time.Now()
	cmd := busy(t)
	g, err := Limit(cmd.Process.Pid, reckon.Limits{CPU: 0.05, Memory: 64 << 20}, 0)
	require.NoError(t, err)
	begun := time.Now()
	time.Sleep(time.Second) // what it may use in that time is the point
	if seen, err := g.Kept(); err != nil {
		t.Errorf("%s: %v", seen, err)
	}
	require.NoError(t, cmd.Process.Kill())
	_ = cmd.Wait() // it was killed
	// Until it was limited, it may have had all of a core.
	most := begun.Sub(started).Seconds() + 0.05*time.Since(begun).Seconds() + 0.1
	if used := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(); used.Seconds() > most {
		t.Errorf("it used %v of a processor, and may have %.2f s", used, most)
	}
	parts := g.parts
	require.NoError(t, g.Remove())
	if len(parts) != 1 && len(parts) != 2 {
		t.Errorf("%d groups, want one for cpu and one for memory, or one for both", len(parts))
	}
	for _, p := range parts {
		if _, err := os.Stat(p.dir); err == nil {
			t.Errorf("%s is still there", p.dir)
		}
	}
}

// Groups whose maker has died are swept, and no others.
func TestSweep(t *testing.T) {
	needGroups(t)
	cmd := busy(t)
	g, err := Limit(cmd.Process.Pid, reckon.Limits{CPU: 0.5}, 0)
	require.NoError(t, err)
	left := filepath.Join(filepath.Dir(g.parts[0].dir), fmt.Sprintf("%stest-of-sweep-%d", mark, os.Getpid()))
	require.NoError(t, os.Mkdir(left, 0o755))
	Sweep()
	if _, err := os.Stat(left); err == nil {
		t.Errorf("%s was not swept", left)
	}
	if _, err := os.Stat(g.parts[0].dir); err != nil {
		t.Errorf("a group in use was swept: %v", err)
	}
	if err := g.Remove(); err != nil {
		t.Error(err)
	}
}

// large is a shell that says so once it has 64 MB of memory, and then waits.
var large = []string{"sh", "-c", "x=$(head -c 64000000 /dev/zero | tr '\\0' x); echo up; read y"}

// A process that is moved into a group keeps the memory that it has: the limit is set, and does not hold, which
// Kept finds out. One that begins in its group never gets more.
func TestMemoryThatWasThere(t *testing.T) {
	needGroups(t)
	few := reckon.Limits{Memory: 16 << 20}
	start := func(cmd *exec.Cmd) *bufio.Reader {
		in, err := cmd.StdinPipe()
		require.NoError(t, err)
		out, err := cmd.StdoutPipe()
		require.NoError(t, err)
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		require.NoError(t, cmd.Start())
		t.Cleanup(func() { in.Close(); _ = cmd.Process.Kill(); _ = cmd.Wait() })
		return bufio.NewReader(out)
	}

	before := exec.Command(large[0], large[1:]...)
	if line, err := start(before).ReadString('\n'); line != "up\n" {
		t.Fatalf("%q, %v", line, err)
	}
	moved, err := Limit(before.Process.Pid, few, 0)
	require.NoError(t, err)
	if seen, err := moved.Kept(); err == nil {
		t.Errorf("a process with 64 MB counts as limited to 16 MB: %s", seen)
	}
	if err := moved.Remove(); err != nil {
		t.Error(err)
	}

	g, err := New(few, 0)
	require.NoError(t, err)
	path, err := exec.LookPath(large[0])
	require.NoError(t, err)
	args, opened, err := Enter(g.Files(), path, large)
	require.NoError(t, err)
	within := &exec.Cmd{Path: "/proc/self/exe", Args: args, ExtraFiles: opened}
	out := start(within)
	Close(opened)
	if err := g.Has(within.Process.Pid); err != nil {
		t.Error(err)
	}
	if line, err := out.ReadString('\n'); err == nil { // the kernel ends it, or the program that it pipes through
		seen, err := g.Kept()
		assert.NoError(t, err, "it says %q, and %s (%v)", line, seen, err)
		assert.Contains(t, seen, "of memory", "it says %q, and %s (%v)", line, seen, err)
	}
	if err := g.Remove(); err != nil {
		t.Error(err)
	}
}

func TestLimitsAreLifted(t *testing.T) {
	needGroups(t)
	g, err := New(reckon.Limits{CPU: 0.5, Memory: 20 << 20}, 0)
	require.NoError(t, err)
	defer g.Remove()
	limited := map[string]string{
		"cpu.max": "50000 100000", "memory.max": "20971520", swapV2: "0",
		"cpu.cfs_quota_us": "50000", "memory.limit_in_bytes": "20971520", swapV1: "20971520",
	}
	expect := func(wantLimited bool) {
		found := 0
		for _, p := range g.parts {
			for name, limit := range limited {
				text, err := os.ReadFile(filepath.Join(p.dir, name))
				if err != nil { // each part has only some of them
					continue
				}
				if found++; (string(text) == limit+"\n") != wantLimited {
					t.Errorf("%s: got %q, want limited %v", name, text, wantLimited)
				}
			}
		}
		if found < 2 {
			t.Errorf("got %d files with limits, want those of CPU and memory", found)
		}
	}
	expect(true)
	for _, p := range g.parts {
		if err := p.lift(); err != nil {
			t.Error(err)
		}
	}
	expect(false)
}
