package e2e_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/reckontest/judgetest"
	"github.com/reckon-bench/reckon/results"
)

// TestTampering disturbs the harness's own processes, and the system's behind the harness's back, in
// the middle of a load. Such a run is never a result, and says why; but a store that crashes has
// broken a promise.
func TestTampering(t *testing.T) {
	t.Parallel()
	needHosts(t)
	for _, c := range []struct {
		role   string // name of the program
		signal syscall.Signal
		then   syscall.Signal // after that long
		after  time.Duration
		want   string // in the reasons, or in what is said of the store
		broken bool   // a promise
	}{
		{role: "reckon-switch", signal: syscall.SIGKILL, want: "the links ended by themselves"},
		{role: "reckon-load", signal: syscall.SIGKILL, want: "load driver on c1 ended by itself"},      // as in TestDriverDiesDuringAFault
		{role: "reckon-memory", signal: syscall.SIGKILL, want: "n1 ended by itself"},                   // as the machine does when its memory is full
		{role: "reckon-memory", signal: syscall.SIGTERM, want: "n1 ended by itself"},                   // somebody asked it to, and it did, in order
		{role: "reckon-memory", signal: syscall.SIGQUIT, want: ", after: SIGQUIT: quit", broken: true}, // Go has it print its stacks, and may crash in doing so
		{role: "reckon-memory", signal: syscall.SIGSTOP, then: syscall.SIGCONT, after: 3 * time.Second, want: "n1 was stopped (SIGSTOP) by someone else"},
		{role: "reckon-switch", signal: syscall.SIGSTOP, then: syscall.SIGCONT, after: 3 * time.Second, want: "longer than an election timeout"},
		{role: "reckon-switch", signal: syscall.SIGSTOP, want: "the links ended by themselves: the switch ended: someone else had stopped it (SIGSTOP)"},
		{role: "reckon-load", signal: syscall.SIGSTOP, want: "load driver on c1 ended by itself (someone else had stopped it (SIGSTOP)"},
		{role: "reckon-run", signal: syscall.SIGSTOP, want: "the runner ended by itself (someone else had stopped it (SIGSTOP)"},
		{role: "reckon-run", signal: syscall.SIGKILL, want: "the runner ended by itself"},
		{role: "reckon-run", signal: syscall.SIGQUIT, want: "the runner ended by itself"},
	} {
		t.Run(c.role+" "+c.signal.String(), func(t *testing.T) {
			t.Parallel()
			mark := "RECKON_TEST_RUN=" + t.Name() + strconv.Itoa(os.Getpid())
			dir := filepath.Join(t.TempDir(), "run")
			cmd := exec.Command(commandLink(t), "memory", "simple", "uniform", "none", "--duration", "8s",
				"--link-latency", "1", "--result-location", dir)
			if c.role == "reckon-switch" {
				cmd.Args = append(cmd.Args, "--links", "userspace") // netem has no process
			}
			cmd.Env = append(os.Environ(), mark)
			var out bytes.Buffer
			cmd.Stdout = &out
			cmd.Stderr = &out
			require.NoError(t, cmd.Start())
			awaitRecord(t, dir, "ops.jsonl", `"stage":"load"`)
			pid := processOf(t, c.role, mark)
			require.NoError(t, syscall.Kill(pid, c.signal))
			if c.then != 0 {
				time.Sleep(c.after) // how long it is stopped is the point
				_ = syscall.Kill(pid, c.then)
			}
			err := cmd.Wait()
			want := results.StatusInconclusive
			if c.broken {
				want = results.StatusInvalid
			}
			if cmd.ProcessState.ExitCode() != want.Exit() {
				t.Errorf("exit status %v, want %d\n%s", err, want.Exit(), out.String())
			}
			b, err := os.ReadFile(filepath.Join(dir, "summary.json"))
			if err != nil {
				t.Fatalf("%v\n%s", err, out.String())
			}
			var s results.Summary
			require.NoError(t, json.Unmarshal(b, &s))
			why := strings.Join(s.Inconclusive, "; ")
			if c.broken {
				why = fmt.Sprint(s.Checks)
			}
			assert.Equal(t, want, s.Verdict)
			assert.Contains(t, why, c.want)
			awaitNobody(t, mark)
		})
	}
}

// TestDriverDiesDuringAFault kills a load driver while the leader is held dead: the injection is
// healed, what was recorded until then is kept, the other driver among it, and the run is no
// result.
func TestDriverDiesDuringAFault(t *testing.T) {
	t.Parallel()
	needHosts(t)
	mark := "RECKON_TEST_RUN=" + t.Name() + strconv.Itoa(os.Getpid())
	path := filepath.Join(t.TempDir(), "run")
	cmd := exec.Command(commandLink(t), "etcd", "simple", "uniform", "leader", "--number-clients", "2", "--duration", "30s", "--fault-at", "1s", "--fault-for", "25s", "--result-location", path)
	cmd.Env = append(os.Environ(), mark)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	cmd.Stderr = cmd.Stdout
	require.NoError(t, cmd.Start())
	awaitRecord(t, path, "events.jsonl", `"kind":"struck"`)
	require.NoError(t, syscall.Kill(processOf(t, "reckon-load", mark), syscall.SIGKILL))
	said, _ := io.ReadAll(out) // until it ends
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != results.StatusInconclusive.Exit() {
		t.Errorf("%v\n%s", err, said)
	}
	dir, err := results.Open(path)
	require.NoError(t, err)
	defer dir.Close()
	h, _, err := dir.History()
	require.NoError(t, err)
	b, err := os.ReadFile(dir.Path("summary.json"))
	require.NoError(t, err, "%s", said)
	var s results.Summary
	require.NoError(t, json.Unmarshal(b, &s))
	why := strings.Join(s.Inconclusive, "; ")
	assert.Equal(t, results.StatusInconclusive, s.Verdict)
	assert.Contains(t, why, "ended by itself (signal: killed)")
	if assert.Len(t, s.Injections, 1, "not healed when the driver died") {
		if assert.NotNil(t, s.Injections[0].Healed, "not healed when the driver died") {
			assert.LessOrEqual(t, *s.Injections[0].Healed, 20.0, "not healed when the driver died")
		}
	}
	count := map[history.EventKind]int{}
	for _, e := range h.Events {
		count[e.Kind]++
	}
	assert.Equal(t, 1, count[history.Held], "want one each")
	assert.Equal(t, 1, count[history.Released], "want one each")
	assert.Equal(t, 1, count[history.Driver], "want one each")
	assert.Equal(t, 1, count[history.Links], "want one each")
	clients := map[string]bool{}
	for _, o := range h.Ops {
		clients[o.Client] = clients[o.Client] || o.Stage == history.Load
	}
	assert.True(t, clients["c1"], "operations of %v are on record", clients)
	assert.True(t, clients["c2"], "operations of %v are on record", clients)
	awaitNobody(t, mark)
}

// awaitRecord waits until what the run has recorded in the file contains the text.
func awaitRecord(t *testing.T, dir, file, text string) {
	t.Helper()
	for range 60_000 / 20 {
		if b, err := os.ReadFile(filepath.Join(dir, file)); err == nil && bytes.Contains(b, []byte(text)) {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Fatalf("no %s in %s after a minute", text, file)
}

// processOf returns the run's process of that name.
func processOf(t *testing.T, role, mark string) int {
	t.Helper()
	for _, p := range carrying(mark) {
		pid, name, _ := strings.Cut(p, " ")
		if strings.HasPrefix(name, role+" ") || name == role {
			n, err := strconv.Atoi(pid)
			require.NoError(t, err)
			return n
		}
	}
	t.Fatalf("no %s among %q", role, carrying(mark))
	return 0
}

// A record that was changed afterwards is noticed.
func TestEditedRecords(t *testing.T) {
	t.Parallel()
	edit := func(file string, f func([]string) []string) func(*testing.T, *results.Dir) {
		return func(t *testing.T, d *results.Dir) {
			b, err := os.ReadFile(d.Path(file))
			require.NoError(t, err)
			lines := strings.SplitAfter(string(b), "\n")
			lines = f(lines[:len(lines)-1]) // what follows the last newline is nothing
			require.NoError(t, os.WriteFile(d.Path(file), []byte(strings.Join(lines, "")), 0o666))
		}
	}
	dropLast := func(l []string) []string { return l[:len(l)-1] }
	for name, c := range map[string]struct {
		edit func(*testing.T, *results.Dir)
		want string
	}{
		"an operation is missing": {edit("ops.jsonl", dropLast), "ops.jsonl is not what was recorded"},
		"one stands twice":        {edit("ops.jsonl", func(l []string) []string { return append([]string{l[0]}, l...) }), "ops.jsonl is not what was recorded"},
		"a change is missing":     {edit("changes.jsonl", dropLast), "changes.jsonl is not what was recorded"},
		"the last line is cut off": {edit("ops.jsonl", func(l []string) []string {
			l[len(l)-1] = l[len(l)-1][:20]
			return l
		}), "ops.jsonl is not what was recorded"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := judgetest.Record(t, 1000)
			c.edit(t, dir)
			s, err := launch.Judge.Conclude(dir)
			require.NoError(t, err)
			why := strings.Join(s.Inconclusive, "; ")
			assert.Equal(t, results.StatusInconclusive, s.Verdict)
			assert.Contains(t, why, c.want)
		})
	}
	t.Run("the plan has other flags", func(t *testing.T) {
		dir := judgetest.Record(t, 1000)
		edit("plan.json", func(l []string) []string {
			return []string{strings.Replace(strings.Join(l, ""), `"simple"`, `"wan"`, 1)}
		})(t, dir)
		_, err := launch.Judge.Conclude(dir)
		assert.ErrorContains(t, err, "do not follow from its arguments and flags")
	})
}
