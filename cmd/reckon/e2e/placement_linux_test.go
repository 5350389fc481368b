package e2e_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

var allowedCPUs = regexp.MustCompile(`Cpus_allowed_list:\s*(\S+)`)

// A pinnedProcess is a process with the CPUs on which any of its threads may run.
type pinnedProcess struct{ name, cpus string }

// readPinning adds the process and its descendants to seen, from /proc.
func readPinning(pid string, seen map[string]pinnedProcess) {
	threads, _ := filepath.Glob("/proc/" + pid + "/task/*")
	var cpus []string
	for _, thread := range threads {
		status, _ := os.ReadFile(thread + "/status") // it may have ended
		if m := allowedCPUs.FindSubmatch(status); m != nil {
			cpus = append(cpus, expandCPUs(string(m[1]))...)
		}
		children, _ := os.ReadFile(thread + "/children")
		for child := range strings.FieldsSeq(string(children)) {
			readPinning(child, seen)
		}
	}
	line, _ := os.ReadFile("/proc/" + pid + "/cmdline")
	if name, _, ok := strings.Cut(string(line), "\x00"); ok && len(cpus) > 0 {
		seen[pid] = pinnedProcess{filepath.Base(name), sortedSet(cpus)}
	}
}

// expandCPUs returns the numbers in a list such as "0-2,5".
func expandCPUs(list string) (all []string) {
	for part := range strings.SplitSeq(list, ",") {
		from, to, _ := strings.Cut(part, "-")
		first, _ := strconv.Atoi(from)
		last, _ := strconv.Atoi(to)
		for cpu := first; cpu <= max(first, last); cpu++ {
			all = append(all, strconv.Itoa(cpu))
		}
	}
	return all
}

func sortedSet(all []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(all))), ",")
}

// runWatched runs reckon, and calls watch with its process ID until it ends. The run may be inconclusive, because the
// machine may be busy, but all its faults must have been injected.
func runWatched(t *testing.T, args string, watch func(pid string)) *results.Dir {
	t.Helper()
	path := filepath.Join(t.TempDir(), "run")
	cmd := exec.Command(commandLink(t), append(strings.Fields(args), "--result-location", path)...)
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	require.NoError(t, cmd.Start())
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for ; len(ended) == 0; time.Sleep(100 * time.Millisecond) {
		watch(strconv.Itoa(cmd.Process.Pid))
	}
	if err := <-ended; err != nil && cmd.ProcessState.ExitCode() != results.StatusInconclusive.Exit() {
		t.Fatalf("%v\n%s", err, &out)
	}
	dir, err := results.Open(path)
	require.NoError(t, err)
	s, err := dir.ReadSummary()
	unverified := func(k results.Injection) bool { return !k.Verified }
	require.NoError(t, err, "not every fault was verified: %s", &out)
	require.NotEmpty(t, s.Injections, "not every fault was verified: %s", &out)
	require.False(t, slices.ContainsFunc(s.Injections, unverified), "not every fault was verified: %v\n%s", err, &out)
	return dir
}

const lightLoad = " --duration 6s --rate 20 --link-latency 1ms --failure-timeout 1s"

func TestRestartedNodeKeepsItsCPUs(t *testing.T) {
	t.Parallel()
	needHosts(t)
	if runtime.NumCPU() < 2 {
		testenv.Skip(t, "pinning needs two cores")
	}
	seen := map[string]pinnedProcess{}
	dir := runWatched(t, "etcd simple uniform leader --number-nodes 1 --node-cpus 1 --links userspace"+lightLoad,
		func(pid string) { readPinning(pid, seen) })
	plan, err := dir.ReadPlan()
	node := plan.Machine["n1_cpus"]
	rest := expandCPUs(plan.Machine["reckon_cpus"])
	require.NoError(t, err, "the recorded CPUs are not divided: %v", plan.Machine)
	require.NotContains(t, rest, node, "the recorded CPUs are not divided: %v", plan.Machine)
	require.Len(t, rest, runtime.NumCPU()-1, "the recorded CPUs are not divided: %v", plan.Machine)
	count := map[pinnedProcess]int{}
	for _, p := range seen {
		count[p]++
	}
	for p, want := range map[pinnedProcess]int{
		{"reckon-etcd", node}: 2, {"reckon-load", sortedSet(rest)}: 1, {"reckon-switch", sortedSet(rest)}: 1,
		{"reckon-check", sortedSet(rest)}: 1,
	} {
		if count[p] < want {
			t.Errorf("expected %d of %v among %v", want, p, seen)
		}
	}
}

func TestNodeDirsHoldTheDataAndKeepOtherFiles(t *testing.T) {
	t.Parallel()
	needHosts(t)
	for fault, data := range map[string]string{
		"leader": "n?/member/wal", "replace-member": "n?/member/wal", "power-cut": "disks/n?.img",
	} {
		t.Run(fault, func(t *testing.T) {
			if fault == "power-cut" && os.Geteuid() != 0 {
				testenv.Skip(t, "disks that lose power need root")
			}
			dirs := []string{t.TempDir(), t.TempDir(), t.TempDir()}
			used := map[int]bool{}
			for _, dir := range dirs {
				require.NoError(t, os.WriteFile(filepath.Join(dir, "n1"), nil, 0o666))
			}
			args := "etcd simple uniform " + fault + lightLoad + " --node-dirs " + strings.Join(dirs, ",")
			if fault == "replace-member" {
				args += " --duration 20s"
			}
			runWatched(t, args, func(string) {
				for i, dir := range dirs {
					found, _ := filepath.Glob(filepath.Join(dir, "reckon-n"+strconv.Itoa(i+1)+"-*", data))
					used[i] = used[i] || len(found) == 1
				}
			})
			for i, dir := range dirs {
				left, _ := os.ReadDir(dir)
				assert.True(t, used[i], "directory %d had its node's data: %v; it now has %v", i+1, used[i], left)
				if assert.Len(t, left, 1, "directory %d had its node's data", i+1) {
					assert.Equal(t, "n1", left[0].Name(), "directory %d had its node's data", i+1)
				}
			}
		})
	}
}
