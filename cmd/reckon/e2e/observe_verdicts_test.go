package e2e_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// awaitWrites waits until the client sees that many more revisions, and returns the last.
func (s *staging) awaitWrites(c *clientv3.Client, n int) (revision int64) {
	s.t.Helper()
	for changes := c.Watch(s.soon(), "/reckon/", clientv3.WithPrefix()); n > 0; {
		batch, open := <-changes
		if !open {
			s.t.Fatal("the run does not write")
		}
		n -= len(batch.Events)
		revision = batch.Header.Revision
	}
	return revision
}

// checkHealthy checks that the run is valid, unless the machine was too busy, and that it lost no write.
func (s *staging) checkHealthy(run string, out fmt.Stringer) {
	s.t.Helper()
	sum, _ := s.recorded(run)
	l := sum.Findings.Lost
	assert.False(s.t, sum.Verdict != results.StatusValid && !sum.TooBusy,
		"got the verdict %s and the lost writes %+v, want a valid run without any:\n%s", sum.Verdict, l, out)
	if assert.NotNil(s.t, l, "want a valid run without any:\n%s", out) {
		assert.LessOrEqual(s.t, l.N, 0, "want a valid run without any:\n%s", out)
	}
}

// The node that reckon watches is paused, and others compact meanwhile.
func TestObserveCollectsThroughAnotherNode(t *testing.T) {
	s, members := onLoopback(t)
	others, err := clientv3.New(clientv3.Config{Endpoints: s.endpoints[1:], Logger: zap.NewNop()})
	require.NoError(t, err)
	defer others.Close()
	run, cmd, out := s.begin("load", "--duration", "20s", "--failure-timeout", "2s", "--settle-timeout", "1m")
	_ = members[0].Process.Signal(syscall.SIGSTOP)
	s.await(run, results.EventsFile, `"down"`)
	_, err = others.Compact(s.soon(), s.awaitWrites(others, 15)-5)
	require.NoError(t, err)
	s.awaitWrites(others, 5)
	_ = members[0].Process.Signal(syscall.SIGCONT)
	_ = cmd.Wait() // its record is below
	s.checkHealthy(run, out)
}

func TestObserveBeginsWithAPausedNode(t *testing.T) {
	s, members := onLoopback(t)
	follower := (s.leader() + 1) % len(members)
	_ = members[follower].Process.Signal(syscall.SIGSTOP)
	run, cmd, out := s.begin("load", "--duration", "2s", "--failure-timeout", "2s", "--command-timeout", "10s")
	_ = cmd.Wait() // its record is below
	s.checkHealthy(run, out)
	_, h := s.recorded(run)
	if !slices.ContainsFunc(h.Events, func(e history.Event) bool {
		return e.Kind == history.Down && e.FromBefore() && e.Subject == fmt.Sprint("n", follower+1)
	}) {
		t.Errorf("n%d is not recorded as down from the start:\n%s", follower+1, out)
	}
}

func TestObserveFindsARestore(t *testing.T) {
	for name, tc := range map[string]struct {
		olderThanRun bool
		flags        []string
	}{
		"older than the run":      {true, nil},
		"with only writes":        {true, []string{"--write-ratio", "1"}},
		"with serializable reads": {true, []string{"--reads", "serializable"}},
		"of locks":                {true, []string{"lock"}},
		"from the run's middle":   {false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			n := newSingleNode(t)
			backup := n.backup()
			run, cmd, out := n.begin("load", append(tc.flags, "--duration", "15s", "--failure-timeout", "2s")...)
			if !tc.olderThanRun {
				backup = n.backup()
			}
			n.awaitWrites(n.owner, 20)
			n.restore(backup)
			_ = cmd.Wait() // its status is below
			sum, _ := n.recorded(run)
			got := cmd.ProcessState.ExitCode()
			l := sum.Findings.Lost
			assert.Equal(t, 1, got, "%s", out)
			assert.False(t, l != nil && l.Of > 0,
				"got exit status %d and the lost writes %+v, want 1 and no count:\n%s", got, l, out)
			if all := sum.Leaders.List; !tc.olderThanRun {
				assert.Equal(t, "n1", all[len(all)-1].Node, "want n1 to lead again:\n%s", out)
				assert.Nil(t, sum.Unsettled, "want n1 to lead again:\n%s", out)
			}
		})
	}
}

// Both runs begin together, and have directories of the same name.
func TestObserversNeverShareKeys(t *testing.T) {
	for name, tc := range map[string]struct {
		flags   []string
		refused int
	}{"default prefix": {nil, 0}, "same --prefix": {[]string{"--prefix", "/reckon/out/"}, 1}} {
		t.Run(name, func(t *testing.T) {
			n := newSingleNode(t)
			runs := []string{filepath.Join(t.TempDir(), "out"), filepath.Join(t.TempDir(), "out")}
			var cmds []*exec.Cmd
			for _, run := range runs {
				cmd := n.reckon(append([]string{
					"observe", "--endpoints", n.endpoints[0], "--duration", "5s", "--result-location", run,
					"--failure-timeout", "2s", "--command-timeout", "30s",
				}, tc.flags...)...)
				cmd.Stdout = new(bytes.Buffer)
				cmd.Stderr = cmd.Stdout
				require.NoError(t, cmd.Start())
				cmds = append(cmds, cmd)
			}
			refused := 0
			for i, cmd := range cmds {
				if _ = cmd.Wait(); cmd.ProcessState.ExitCode() == 2 {
					refused++
					continue
				}
				n.checkHealthy(runs[i], cmd.Stdout.(*bytes.Buffer))
				n.await(runs[i], results.PlanName, `"prefix": ?"/reckon/out/`)
			}
			if refused != tc.refused {
				t.Errorf("got %d refused runs, want %d:\n%s\n%s", refused, tc.refused, cmds[0].Stdout, cmds[1].Stdout)
			}
			n.untouched(t.TempDir())
		})
	}
}

// An earlier release gave a run the prefix below which runs of the same name now have their keys.
func TestObserveSweepsOnlyTheDeadRun(t *testing.T) {
	n := newSingleNode(t)
	var leases [3]clientv3.LeaseID
	for i := range leases {
		granted, err := n.owner.Grant(n.soon(), 3600)
		require.NoError(t, err)
		leases[i] = granted.ID
	}
	(&containers{staging: n.staging}).leaves("out", 300, leases[0], leases[1])
	const live = "/reckon/out/0123abcd/7"
	_, err := n.owner.Put(n.soon(), live, "x", clientv3.WithLease(leases[2]))
	require.NoError(t, err)
	_, cmd, out := n.begin("load", "--duration", "16s", "--failure-timeout", "2s")
	_ = cmd.Wait() // what it says is below
	n.says(out.String(), "removed 2 keys below /reckon/out/")
	got, err := n.owner.Get(n.soon(), live)
	if assert.NoError(t, err, "the key of the other run: want it to stay") {
		assert.Equal(t, int64(1), got.Count, "the key of the other run: want it to stay")
	}
}

// newTerminal returns the end of a pseudo-terminal that programs use.
func newTerminal(t *testing.T) *os.File {
	t.Helper()
	control, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	t.Cleanup(func() { control.Close() })
	number, err := unix.IoctlGetInt(int(control.Fd()), unix.TIOCGPTN)
	if err == nil {
		err = unix.IoctlSetPointerInt(int(control.Fd()), unix.TIOCSPTLCK, 0)
	}
	require.NoError(t, err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	t.Cleanup(func() { terminal.Close() })
	return terminal
}

func TestObserveReportsAFaultCommandThatDoesNotEnd(t *testing.T) {
	n := newSingleNode(t)
	for command, prompts := range map[string]bool{"head -n1 /dev/tty; true": true, "sleep 100": false} {
		run := filepath.Join(t.TempDir(), "run")
		cmd := n.reckon("observe", "--endpoints", n.endpoints[0], "--result-location", run, "--failure-timeout", "2s",
			"--duration", "5s", "--fault-at", "1s", "--fault-for", "3s", "--fault-cmd", command, "--heal-cmd", "true")
		cmd.Stdin = newTerminal(t)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
		out, _ := cmd.CombinedOutput() // its record is below
		sum, _ := n.recorded(run)
		inconclusive := sum.Verdict == results.StatusInconclusive && !sum.TooBusy
		saysWhy := strings.Contains(sum.Reason, "stopped to read the terminal")
		warns := slices.Contains(sum.Findings.WarningKinds, results.WarnFaultCmd)
		assert.Equal(t, prompts, inconclusive,
			"%s: want an inconclusive run: %v, and otherwise a warning; got:\n%s", command, prompts, out)
		assert.Equal(t, prompts, saysWhy,
			"%s: want an inconclusive run: %v, and otherwise a warning; got:\n%s", command, prompts, out)
		assert.NotEqual(t, prompts, warns,
			"%s: want an inconclusive run: %v, and otherwise a warning; got:\n%s", command, prompts, out)
	}
}
