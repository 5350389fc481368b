package e2e_test

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
)

// TestKillLeavesNothing kills the outermost process of a run at twelve random
// moments, from before there is a namespace to the middle of the load, and wants every process
// of it gone, with them every namespace, and none of its interfaces, mounts and loop devices. Among
// the runs are some with disks of their own, with block devices of reckon's, and with control groups, which
// the kernel keeps: the next run must remove those.
func TestKillLeavesNothing(t *testing.T) {
	t.Parallel()
	needHosts(t)
	interfaces := interfacesOfRuns(t)
	mounts := mountsOfRun(t, "")
	rng := seed.Stream(1, "kill moments")
	moments := 12
	t.Run("killed", func(t *testing.T) {
		for i := range moments {
			moment := time.Duration(rng.Int64N(int64(4 * time.Second)))
			fault := []string{"leader", "power-cut", "slow-disk", "starve"}[i%4]
			t.Run(fmt.Sprintf("%s after %v", fault, moment.Round(time.Millisecond)), func(t *testing.T) {
				t.Parallel()
				mark := "RECKON_TEST_RUN=" + strconv.Itoa(os.Getpid()) + "." + strconv.Itoa(i) + "end" // no other begins with it
				dir := killRun(t, mark, moment, fault)
				awaitNobody(t, mark)
				awaitNoDisks(t, dir)
				if got := interfacesOfRuns(t); !slices.Equal(got, interfaces) {
					t.Errorf("interfaces %v, want %v", got, interfaces)
				}
				if got := mountsOfRun(t, dir); !slices.Equal(got, mounts) {
					t.Errorf("mounts\n%q\nwant\n%q", got, mounts)
				}
			})
		}
	})
	dead := controlGroups(t)
	recorded(t, []string{"memory", "simple", "uniform", "none", "--duration", "1s", "--result-location"})
	for _, left := range controlGroups(t) {
		if slices.Contains(dead, left) { // others' runs may have been killed since
			t.Errorf("a control group is left: %s", left)
		}
	}
}

// controlGroups lists those of reckon's whose maker has died. One that is in use is locked.
func controlGroups(t *testing.T) (left []string) {
	t.Helper()
	for _, pattern := range []string{"/sys/fs/cgroup/reckon-*", "/sys/fs/cgroup/*/reckon-*"} {
		all, err := filepath.Glob(pattern)
		require.NoError(t, err)
		for _, dir := range all {
			if f, err := os.Open(dir); err == nil {
				if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil {
					left = append(left, dir)
				}
				f.Close()
			}
		}
	}
	return left
}

// killRun starts a run whose processes all carry the mark in their environment, and kills the
// outermost one. It returns the directory of the run.
func killRun(t *testing.T, mark string, after time.Duration, fault string) (dir string) {
	dir = filepath.Join(t.TempDir(), "run")
	cmd := exec.Command(commandLink(t), "etcd", "simple", "uniform", fault, "--duration", "6s", "--fault-at", "1s", "--result-location", dir)
	cmd.Env = append(os.Environ(), mark)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	require.NoError(t, cmd.Start())
	time.Sleep(after)      // the moment is the point of the test, not a condition
	_ = cmd.Process.Kill() // it may have ended
	if err := cmd.Wait(); !cmd.ProcessState.Sys().(syscall.WaitStatus).Signaled() {
		needRoot(t, cmd, out.String())
		t.Fatalf("the run ended by itself: %v\n%s", err, out.String())
	}
	return dir
}

// awaitNoDisks waits until the kernel has written back and released the disks of the run in the
// directory.
func awaitNoDisks(t *testing.T, dir string) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		left := loopDevices(t, dir)
		if len(left) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("loop devices are left: %v", left)
		}
	}
}

// loopDevices lists the files below the directory that are block devices, and those of reckon's own devices
// that nobody has mounted any more: the kernel does not know where they were.
func loopDevices(t *testing.T, dir string) (left []string) {
	t.Helper()
	files, err := filepath.Glob("/sys/block/loop*/loop/backing_file")
	require.NoError(t, err)
	for _, f := range files {
		if image, _ := os.ReadFile(f); strings.HasPrefix(string(image), dir) || string(image) == "/disk\n" { // it may have been released
			left = append(left, strings.TrimSpace(string(image)))
		}
	}
	return left
}

// awaitNobody waits until no process carries the mark.
func awaitNobody(t *testing.T, mark string) {
	t.Helper()
	deadline := time.Now().Add(30 * time.Second)
	for {
		left := carrying(mark)
		if len(left) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("still there: %v", left)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// carrying lists the processes with the mark in their environment.
func carrying(mark string) (left []string) {
	files, _ := filepath.Glob("/proc/[0-9]*/environ")
	for _, f := range files {
		env, err := os.ReadFile(f)
		if err != nil || !bytes.Contains(env, []byte(mark)) {
			continue
		}
		cmdline, _ := os.ReadFile(filepath.Join(filepath.Dir(f), "cmdline"))
		left = append(left, filepath.Base(filepath.Dir(f))+" "+string(bytes.ReplaceAll(cmdline, []byte{0}, []byte{' '})))
	}
	return left
}

// mountsOfRun lists the mounts that a run in the directory may have left: what names it, and what covers the
// machine's own files, as runs do in their namespaces.
func mountsOfRun(t *testing.T, dir string) (lines []string) {
	t.Helper()
	for line := range strings.Lines(hosttest.Mounts(t)) {
		at := strings.Fields(line)[1]
		if dir != "" && strings.Contains(line, dir) || at == "/proc" || strings.HasPrefix(at, "/etc/") {
			lines = append(lines, line)
		}
	}
	return lines
}

// interfacesOfRuns lists the interfaces that are called as hosts are.
func interfacesOfRuns(t *testing.T) (names []string) {
	t.Helper()
	all, err := net.Interfaces()
	require.NoError(t, err)
	for _, i := range all {
		if slices.Contains([]string{"n1", "n2", "n3", "c1"}, i.Name) {
			names = append(names, i.Name)
		}
	}
	slices.Sort(names)
	return names
}
