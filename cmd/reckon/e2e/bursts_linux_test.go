package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/systems"
)

// measureOtherWork turns the detection of other work on again.
var measureOtherWork = []string{resources.CommandVariable + "="}

func needWholeMachine(t *testing.T) {
	t.Helper()
	testenv.NeedExhaustive(t, "test-alone")
	needHosts(t)
	syscall.Sync() // or the build's writes reach the disk during a run
}

// Scripts of bounded work. Those that write take a file, of which they use 256 MiB.
const (
	burnCPU       = `exec timeout 3 sh -c 'while :; do :; done'`
	rewrite       = `exec timeout 3 sh -c 'while dd if=/dev/zero of="$0" bs=64M count=4 status=none %s; do :; done' "$0"`
	directFlags   = "oflag=direct conv=notrunc"
	bufferedFlags = "conv=notrunc,fsync"
)

// burst returns a function that runs copies of a script, and waits for them.
func burst(t *testing.T, copies int, script string) func() {
	dir := t.TempDir()
	return func() {
		var all sync.WaitGroup
		for i := range copies {
			all.Go(func() {
				const timedOut = 124
				cmd := exec.Command("sh", "-c", script, filepath.Join(dir, fmt.Sprint(i)))
				if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != timedOut {
					t.Errorf("%s: got %v, want it to run until its timeout\n%s", script, err, out)
				}
			})
		}
		all.Wait()
	}
}

func cpuBurst(t *testing.T) func() { return burst(t, 40*runtime.NumCPU(), burnCPU) }

// runBeside runs reckon, and calls work once when the record has an event that matches the expression. It returns the
// exit status, and the summaries of all attempts by their verdicts.
func runBeside(t *testing.T, event string, work func(), args ...string) (int, map[results.Status]results.Summary) {
	t.Helper()
	parent := t.ArtifactDir()
	dir := filepath.Join(parent, "run")
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, commandLink(t), append(args, "--result-location", dir)...)
	cmd.Env = append(os.Environ(), measureOtherWork...)
	var beside sync.WaitGroup
	beside.Go(func() {
		if err := clitest.AwaitMatch(filepath.Join(dir, results.EventsFile), event); err != nil {
			t.Error(err)
			return
		}
		work()
	})
	out, _ := cmd.CombinedOutput() // the status is returned
	beside.Wait()
	t.Logf("%s", out)
	attempts := map[results.Status]results.Summary{}
	err := filepath.WalkDir(parent, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == results.SummaryFile {
			s := clitest.SummaryIn(t, filepath.Dir(path))
			attempts[s.Verdict] = s
			t.Logf("%s: %v, %v", s.Verdict, s.Disturbances, s.Host)
		}
		return err
	})
	require.NoError(t, err)
	return cmd.ProcessState.ExitCode(), attempts
}

const loadBegins = `"kind":"phase","subject":"load"`

// tightRun is a run without faults, whose threshold a quiet machine meets.
var tightRun = []string{"simple", "uniform", "none", "--link-latency=2ms", "--duration=8s", "--threshold=p99 < 150ms"}

func TestAloneABurstBesideAHealthyRunIsRetried(t *testing.T) {
	needWholeMachine(t)
	for cause, work := range map[results.DisturbanceCause]func(){
		results.DisturbedByCPU:  cpuBurst(t),
		results.DisturbedByDisk: burst(t, 4, fmt.Sprintf(rewrite, directFlags)),
	} {
		t.Run(string(cause), func(t *testing.T) {
			args := slices.Concat([]string{"etcd"}, tightRun, []string{"--retry-harness=2"})
			status, attempts := runBeside(t, loadBegins, work, args...)
			first := attempts[results.StatusInconclusive]
			isCause := func(d results.Disturbance) bool { return d.Cause == cause && d.Excuses }
			assert.Zero(t, status, "%q; want 0 after one that was disturbed", first.Answer)
			assert.True(t, first.TooBusy, "%q; want 0 after one that was disturbed", first.Answer)
			assert.True(t, slices.ContainsFunc(first.Disturbances, isCause),
				"got status %d after the attempt %q, want 0 after one that was disturbed", status, first.Answer)
		})
	}
}

func TestAloneALaterBurstDoesNotExcuseARegression(t *testing.T) {
	needWholeMachine(t)
	status, attempts := runBeside(t, `"kind":"healed"`, cpuBurst(t), "etcd", "simple", "uniform", "leader",
		"--failure-timeout=2s", "--fault-at=1s", "--fault-for=5s", "--duration=11s", "--threshold=part outage < 1.5s")
	got := attempts[results.StatusValid].Findings.WarningKinds
	assert.Equal(t, 1, status)
	assert.Contains(t, got, results.WarnDisturbed)
}

// steadyWork keeps every core busy with three programs, for longer than the load.
func steadyWork(t *testing.T) func() {
	return burst(t, 3*runtime.NumCPU(), strings.Replace(burnCPU, "timeout 3", "timeout 10", 1))
}

func TestAloneSteadyWorkExcusesLatencyButNoOutage(t *testing.T) {
	needWholeMachine(t)
	for want, line := range map[int]string{
		3: "none --link-latency=2ms --threshold=p99<15ms",
		1: "leader --failure-timeout=3s --fault-at=1s --fault-for=7s --threshold=outage<2.5s",
	} {
		t.Run(line[:4], func(t *testing.T) {
			args := strings.Fields("etcd simple uniform " + line + " --duration=9s --retry-harness=0")
			if status, _ := runBeside(t, loadBegins, steadyWork(t), args...); status != want {
				t.Errorf("got status %d, want %d", status, want)
			}
		})
	}
}

func TestAloneASteadyWriterDoesNotExcuseARegression(t *testing.T) {
	needWholeMachine(t)
	const syncs = `exec timeout 10 sh -c 'while dd if=/dev/zero of="$0" bs=4k count=999 status=none %s; do :; done' "$0"`
	status, _ := runBeside(t, loadBegins, burst(t, 3, fmt.Sprintf(syncs, "oflag=dsync")), "etcd", "simple", "uniform",
		"leader", "--failure-timeout=3s", "--fault-at=1s", "--fault-for=7s", "--duration=9s", "--threshold=outage<2.5s")
	if status != 1 {
		t.Errorf("got status %d, want 1", status)
	}
}

// Root makes this run as the user nobody, and so in a user namespace.
func TestAloneAnOrdinaryUserKnowsWhoseWritesReachTheDisk(t *testing.T) {
	needWholeMachine(t)
	home, err := os.MkdirTemp("", "reckon-user-") // the parent of t.TempDir is private
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(home) })
	binary, err := os.ReadFile(commandLink(t))
	program := filepath.Join(home, "reckon")
	dir := filepath.Join(home, "run")
	require.NoError(t, errors.Join(err, os.Chmod(home, 0o777), os.WriteFile(program, binary, 0o777)))
	cmd := exec.CommandContext(t.Context(), program,
		"etcd", "simple", "uniform", "none", "--duration=3s", "--result-location", dir)
	cmd.Dir = home
	cmd.Env = slices.Concat(os.Environ(), measureOtherWork, []string{"HOME=" + home, "TMPDIR=" + home})
	if os.Geteuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	}
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	if host := clitest.SummaryIn(t, dir).Host; host[resources.OwnWritesKey].Max == 0 {
		t.Errorf("got the levels %v, want the command's writes among them", host)
	}
}

// floodingEtcd is an etcd in which each node has a child that writes, once the file "go" exists.
const floodingEtcd = `#!/bin/sh
here=$(dirname "$0")
case "$*" in
*--version*) ;;
*) for _ in $(seq 600); do [ -e "$here/go" ] && exec sh "$here/flood" "$here/$$"; sleep 0.1; done >/dev/null 2>&1 & ;;
esac
exec %s "$@"
`

func TestAloneAStoreThatFloodsItsDiskFails(t *testing.T) {
	needWholeMachine(t)
	for name, flags := range map[string]string{"direct": directFlags, "buffered": bufferedFlags} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(name, text string) {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o777); err != nil {
					t.Error(err)
				}
			}
			write("etcd", fmt.Sprintf(floodingEtcd, filepath.Join(binDir, systems.EtcdRole)))
			write("flood", strings.Replace(fmt.Sprintf(rewrite, flags), `' "$0"`, `' "$1"`, 1))
			args := slices.Concat([]string{"etcd@" + filepath.Join(dir, "etcd")}, tightRun)
			status, attempts := runBeside(t, loadBegins, func() { write("go", "") }, args...)
			s := attempts[results.StatusValid]
			assert.Equal(t, 1, status)
			assert.Empty(t, s.Disturbances)
			if own, other := s.Host[resources.OwnWritesKey], s.Host[resources.OtherWritesKey]; own.Mean <= 10*other.Mean {
				t.Errorf("got %v MB/s of the store and %v of other work, want over ten times as much", own.Mean, other.Mean)
			}
		})
	}
}

func TestAloneQuietRunsAreNotDisturbed(t *testing.T) {
	needWholeMachine(t)
	for _, line := range []string{
		"simple uniform none", "simple uniform leader", "simple uniform pause", "simple uniform isolate",
		"simple uniform slow-disk", "simple uniform slow-disk --disk-delay=300ms", "simple uniform defrag",
		"simple uniform defrag --payload-size=20000", "simple uniform starve", "simple uniform load-spike",
		"simple uniform none --number-nodes=9", "simple uniform leader --number-nodes=9",
		"simple uniform none --rate=2000", "simple uniform none --payload-size=100000 --write-ratio=1 --max-key=9",
		"simple uniform,kibishii none", "simple kibishii none --kibishii-files=50 --kibishii-length=65536",
		"simple filetree none", "simple watch,lease,lock none", "wan uniform none",
		"simple uniform lossy --fault-loss=1 --fault-for=50ms",
		"simple uniform,kibishii none --clients=3 --link-latency=50ms --etcd-flag=auto-compaction-retention=1s",
	} {
		t.Run(line, func(t *testing.T) {
			_, s := validRun(t, measureOtherWork, strings.Fields("etcd --duration=4s "+line))
			_, measured := s.Host[resources.OtherWritesKey]
			assert.True(t, measured, "%v", s.Host)
			assert.Empty(t, s.Disturbances, "%v", s.Host)
			t.Log(s.Host)
		})
	}
}
