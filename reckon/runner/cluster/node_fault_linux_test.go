package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// exited is how a bed logs that n1 aborted under a fault that explains it.
const exited = "down n1 signal: aborted, after: "

// injectDiskFault applies a disk fault to n1 that does nothing, or fails with the error.
func (b *bed) injectDiskFault(
	t *testing.T, diskFault reckon.DiskFault, fails error,
) (func(context.Context) error, error) {
	b.NodeInjector = injectFunc(func(Process) (func() (string, error), string, error) {
		return func() (string, error) { return "mended", nil }, "injected", fails
	})
	fault := reckon.NodeFault{Kind: reckon.FaultyDisk, Disk: diskFault}
	return b.ViewFor(0, nil).Nodes()[0].Inject(t.Context(), fault)
}

// A store that exits under a disk fault is not blamed for it, but it is once the fault has ended or has failed.
func TestOnlyAFaultInEffectExplainsAnExit(t *testing.T) {
	for _, tc := range []struct {
		name   string
		fails  error
		healed bool
		want   string
	}{
		{"in effect", nil, false, exited},
		{"healed", nil, true, "ended n1"},
		{"failed", errors.New("no such disk"), false, "ended n1"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			b := newBed(t, "n1")
			b.Monitor.Start()
			heal, err := b.injectDiskFault(t, reckon.DiskFault{Kind: reckon.DiskFailing}, tc.fails)
			if !errors.Is(err, tc.fails) {
				t.Fatal(err)
			}
			if tc.healed {
				require.NoError(t, heal(t.Context()))
				b.Answers("n1", following, nil)
				b.Verified()
				if !b.said("healed: mended, and answers again") {
					t.Errorf("got the events %q", b.events)
				}
			}
			got := b.find("n1").activeFaults.Load()
			want := tc.fails == nil && !tc.healed
			assert.Equal(t, want, got == 1, "got %d faults in effect", got)
			assert.GreaterOrEqual(t, got, int32(0), "got %d faults in effect", got)
			require.NoError(t, b.find("n1").process.Signal(syscall.SIGABRT))
			b.awaitSaid(t, tc.want)
		})
	}
}

func (b *bed) awaitSaid(t *testing.T, text string) {
	t.Helper()
	for end := time.Now().Add(b.Bound); !b.said(text); time.Sleep(ms) {
		if time.Now().After(end) {
			t.Fatalf("no event has %q", text)
		}
	}
}

func TestAnExitAfterAHealedDiskFaultIsFollowedByARestart(t *testing.T) {
	b := newBed(t, "n1")
	n := b.find("n1")
	first := n.process
	n.hadFault.Store(true)
	fmt.Fprintln(n.log, "panic: write wal: no space left on device")
	require.NoError(t, first.Signal(syscall.SIGABRT))
	b.awaitSaid(t, exited)
	err := b.await(within(t, b.Bound), func(v clusterstate.View) error {
		if !v.Node("n1").Alive {
			return errors.New("it was not started again")
		}
		return nil
	})
	if assert.NoError(t, err) {
		assert.Empty(t, b.MemberOfProcess(first.PID()))
	}
}

func TestFaultsThatANodeCannotHave(t *testing.T) {
	b := newBed(t, "n1")
	for _, want := range []error{nil, reckon.ErrDiskDamaged} {
		if _, err := b.injectDiskFault(t, reckon.DiskFault{Kind: reckon.DiskRot}, nil); !errors.Is(err, want) {
			t.Errorf("bit rot: got %v, want %v", err, want)
		}
	}
	_, err := b.ViewFor(1, nil).Nodes()[0].Hold(t.Context(), reckon.PowerOff)
	if !strings.Contains(fmt.Sprint(err), "no disk of its own") {
		t.Errorf("a power cut without a disk: got %v", err)
	}
	b.hold(t, 2, reckon.Terminated)
	if !b.said("is gone (signal: terminated)") {
		t.Errorf("got the events %q", b.events)
	}
	_, err = b.ViewFor(3, nil).Nodes()[0].Hold(t.Context(), reckon.PowerOff)
	if !strings.Contains(fmt.Sprint(err), "no disk of its own") {
		t.Errorf("a power cut of a dead node without a disk: got %v", err)
	}
	slow := reckon.DiskFault{Kind: reckon.DiskSlow}
	if _, err := b.injectDiskFault(t, slow, nil); fmt.Sprint(err) != "n1: it is dead" {
		t.Errorf("a slow disk on a dead node: got %v", err)
	}
}

func TestOnlyNewControlGroupsRestartAProcess(t *testing.T) {
	n := newBed(t, "n1").find("n1")
	first := n.process.PID()
	missing := []string{filepath.Join(t.TempDir(), "cgroup.procs")}
	for _, files := range [][]string{missing, nil} {
		pid, err := n.SetCgroups(files, files != nil)
		assert.Equal(t, first, pid, "%v: want %d to keep running", files, first)
		if assert.NoError(t, err, "%v: want %d to keep running", files, first) {
			assert.False(t, n.hasExited(), "%v: got process %d, %v, want %d to keep running", files, pid, err, first)
		}
	}
	_, err := n.SetCgroups(missing, false)
	assert.ErrorIs(t, err, syscall.ENOENT, "want a restart that fails on the missing group")
	assert.True(t, n.hasExited(), "got %v, want a restart that fails on the missing group", err)
}

func TestStatusShowsHolds(t *testing.T) {
	b := newBed(t, "n1")
	for i, state := range []reckon.State{reckon.Running, reckon.Paused, reckon.Dead} {
		if state != reckon.Running {
			b.hold(t, i, state)
		}
		s := b.Status()[0]
		assert.Equal(t, i > 0, s.Paused, "after %v", state)
		assert.Equal(t, i > 1, s.Dead, "after %v", state)
		assert.Equal(t, "n1", b.MemberOfProcess(s.PID), "after %v", state)
	}
}

func TestHoldsOfOtherProcessesAreRecorded(t *testing.T) {
	for want, hold := range map[string]func(*View) reckon.Node{
		"c1":   func(v *View) reckon.Node { return v.Instance("c1") },
		"api1": func(v *View) reckon.Node { return v.Nodes()[0] },
	} {
		v := newVirtual(time.Second, "n1")
		log := &powerLog{}
		v.Workers = fakeWorkers{holder: log, standIn: "api1"}
		release, err := hold(v.ViewFor(0, nil)).Hold(t.Context(), reckon.Paused)
		if err == nil {
			err = release(t.Context())
		}
		if assert.NoError(t, err, want) {
			assert.NotEmpty(t, v.logged(want+" struck: paused;"), want)
			assert.NotEmpty(t, v.logged(want+" healed: not paused;"), want)
		}
	}
}

// idleFabric accepts every change, and counts nothing.
type idleFabric struct{ link.Fabric }

func (idleFabric) Apply(context.Context, link.Matrix) error { return nil }

func (idleFabric) Counters(context.Context) (map[link.Path]link.Counters, error) {
	return nil, errors.ErrUnsupported
}

func TestWhatIsLeftIsUndone(t *testing.T) {
	c := newVirtual(time.Second)
	net, err := link.NewNet(t.Context(), idleFabric{}, link.Matrix{})
	require.NoError(t, err)
	verifier := NewVerifier(VerifierConfig{
		Prober: NewProber(c.Clock, nil), Net: net, Fabric: idleFabric{}, Event: c.Event, RunCtx: t.Context(),
	})
	defer verifier.Wait()
	c.Links = NewLinks(LinksConfig{Clock: c.Clock, Net: net, Verifier: verifier})
	v := c.ViewFor(3, nil)
	_, err = v.Cut(t.Context(), []link.Path{{From: "n1", To: "n2"}}, reckon.Drop)
	require.NoError(t, err)
	heal, err := v.Degrade(t.Context(), link.Matrix{{From: "n1", To: "n3"}: {Delay: ms}})
	require.NoError(t, err)
	require.NoError(t, heal(t.Context()))
	for _, want := range []string{"cut: n1>n2", ""} {
		if left := c.Undo(t.Context(), 3); left != want || !v.Links().Perfect() {
			t.Errorf("got %q left and the links %v, want %q", left, v.Links(), want)
		}
	}
}
