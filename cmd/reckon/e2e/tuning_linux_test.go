package e2e_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// A processTuning is what a process inherits from the thread that forks it.
type processTuning struct {
	slack          string
	niceness       int32
	policy         uint32
	cpus           unix.CPUSet
	ignoredSignals uint64
}

func tuningOf(t *testing.T, pid int) (p processTuning) {
	t.Helper()
	slack, slackErr := os.ReadFile(fmt.Sprintf("/proc/%d/timerslack_ns", pid))
	if errors.Is(slackErr, os.ErrPermission) {
		testenv.Skip(t, slackErr)
	}
	status, statusErr := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	attr, attrErr := unix.SchedGetAttr(pid, 0)
	require.NoError(t, errors.Join(slackErr, statusErr, attrErr, unix.SchedGetaffinity(pid, &p.cpus)))
	ignored, err := strconv.ParseUint(string(regexp.MustCompile(`SigIgn:\s*(\w+)`).FindSubmatch(status)[1]), 16, 64)
	require.NoError(t, err)
	p.slack = strings.TrimSpace(string(slack))
	p.niceness = attr.Nice
	p.policy = attr.Policy
	p.ignoredSignals = ignored
	return p
}

// descendantsByName returns the IDs of the processes below pid, by their first argument.
func descendantsByName(pid int) map[string][]int {
	all := map[string][]int{}
	for queue := []int{pid}; len(queue) > 0; queue = queue[1:] {
		lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", queue[0]))
		for _, list := range lists {
			children, _ := os.ReadFile(list) // the thread may have ended
			for field := range strings.FieldsSeq(string(children)) {
				child, _ := strconv.Atoi(field)
				line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", child))
				name, _, _ := strings.Cut(string(line), "\x00")
				all[name] = append(all[name], child)
				queue = append(queue, child)
			}
		}
	}
	return all
}

// The runner and the load driver tune their own threads. The client program here never gets ready, so the run waits
// with all its processes started.
func TestProgramsInheritNoTuning(t *testing.T) {
	needHosts(t)
	t.Parallel()
	plain := exec.CommandContext(t.Context(), "sleep", "600")
	require.NoError(t, plain.Start())
	t.Cleanup(func() { _ = plain.Wait() }) // it has been killed
	want := tuningOf(t, plain.Process.Pid)

	var output bytes.Buffer
	run, isRunning := startIn(t, t.TempDir(), []string{
		"etcd", "simple", "uniform", "none", "--link-latency=0", "--client-cmd=exec sleep 600", "--client-ready=5m",
	}, &output)
	for len(descendantsByName(run.Pid)["sleep"]) == 0 {
		if !isRunning() {
			t.Fatalf("the client program did not start:\n%s", &output)
		}
	}
	processes := descendantsByName(run.Pid)
	for name, count := range map[string]int{"reckon-etcd": 3, "sleep": 1} {
		if len(processes[name]) != count {
			t.Errorf("got the processes %v, want %d named %s", processes, count, name)
		}
		for _, pid := range processes[name] {
			got := tuningOf(t, pid)
			got.ignoredSignals |= want.ignoredSignals // reckon handles interrupts even if its shell ignores them
			if got != want {
				t.Errorf("%s: got %+v, want %+v as in a plain child", name, got, want)
			}
		}
	}
	require.NoError(t, run.Signal(os.Interrupt))
	for isRunning() {
	}
}
