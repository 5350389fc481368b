package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/cluster"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/worker"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// eventRecorder keeps events alone.
type eventRecorder struct {
	history.Recorder
	mu   sync.Mutex
	h    history.History
	said []string
}

func (r *eventRecorder) Event(e history.Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.h.Events = append(r.h.Events, e)
	r.said = append(r.said, strings.TrimSpace(fmt.Sprintf("%s %s %s", e.Kind, e.Subject, e.Detail)))
	return nil
}

func (r *eventRecorder) LogTimes(string) (io.WriteCloser, int64, error) {
	return discard{io.Discard}, 0, nil
}

func (r *eventRecorder) Log(string) (io.WriteCloser, error) { return discard{io.Discard}, nil }

type discard struct{ io.Writer }

func (discard) Close() error { return nil }

// away is a worker that is not back before its workload's workers are stopped, and then seems to
// have been killed again.
type away struct {
	worker.Worker
	stopped chan struct{}
}

func (away) Name() string { return "c1" }

func (away) Kill(context.Context) (string, func(context.Context) (string, error), error) {
	return "process 7 is gone", func(context.Context) (string, error) { return "process 8 runs", nil }, nil
}

func (a away) Back(context.Context, time.Duration) (string, error) {
	<-a.stopped
	return "and was killed again before it was asked", nil
}

// oneWorker is workers of which there is one.
type oneWorker struct {
	worker.Group
	worker away
}

var _ worker.Lister = (*oneWorker)(nil)

func (o oneWorker) List() []worker.Worker { return []worker.Worker{o.worker} }
func (o oneWorker) Stop()                 { close(o.worker.stopped) }

// What a run that is cut short ends has not been healed: neither a worker nor a node that is waited
// for then is recorded as back, and nothing is recorded after the end.
func TestWhatTheEndCutsShortIsNotHealed(t *testing.T) {
	hosttest.Need(t)
	rec := &eventRecorder{}
	p := &plan.Plan{System: sleepers{}, Options: plan.Options{FailureTimeout: time.Hour}, Bounds: plan.Bounds{Settle: time.Minute}}
	r, ctx := newRun(t.Context(), p, rec, func(Progress) {})
	h, err := host.New("n1")
	require.NoError(t, err)
	defer h.Close()
	r.workers.Group = oneWorker{worker: away{stopped: make(chan struct{})}}
	r.assembleCluster()
	require.NoError(t, r.cluster.Start(reckon.Member{Name: "n1", Dir: t.TempDir()}, h))
	view := r.administrator.ViewFor(0, nil)
	_, restart, err := view.(worker.Cluster).Workers()[0].Kill(ctx)
	if err == nil {
		_, err = restart(ctx)
	}
	require.NoError(t, err)
	release, err := view.Nodes()[0].Hold(ctx, reckon.Paused)
	if err == nil {
		err = release(ctx)
	}
	require.NoError(t, err)
	r.aborter.Fatal(errors.New("the links ended"))
	if err := r.finish(nil); !errors.Is(err, ErrRecorded) {
		t.Error(err)
	}
	r.cluster.Verified()
	for _, s := range rec.said {
		if strings.Contains(s, "healed") {
			t.Errorf("recorded %q", s)
		}
	}
	n := len(rec.said)
	assert.GreaterOrEqual(t, n, 4)
	assert.Equal(t, "verified c1 struck: process 7 is gone", rec.said[0])
	assert.Equal(t, []string{"harness  the links ended", "phase done"}, rec.said[n-2:])
}

// sleepers is a System whose members sleep and are never asked.
type sleepers struct{ reckon.System }

func (sleepers) Command(reckon.Member, []reckon.Member) reckon.Command {
	return reckon.Command{Path: "/bin/sleep", Args: []string{"sleep", "1000"}}
}

// ready is a System whose member answers that it serves, and does not lead.
type ready struct{ sleepers }

func (ready) Status(context.Context, reckon.Member, reckon.Dial) (reckon.Status, error) {
	return reckon.Status{Ready: true}, nil
}

// A cluster that never settles: the run records so within its bound, which is no error of the
// run's; the store is to blame where every injection was what it was to be, and nobody knows where one
// missed.
func TestAClusterThatNeverSettles(t *testing.T) {
	t.Run("its member serves, and none leads", func(t *testing.T) { neverSettles(t, "n1", "no node leads") })
	t.Run("its member is ready, and answers no client", func(t *testing.T) {
		neverSettles(t, "none", "n1 does not serve: a read through it alone is not answered")
	})
}

// neverSettles runs a cluster of n1 to its bound, in which the named member answers clients.
func neverSettles(t *testing.T, answers, want string) {
	hosttest.Need(t)
	rec := &eventRecorder{}
	p := &plan.Plan{System: ready{}, Options: plan.Options{FailureTimeout: 100 * time.Millisecond}, Bounds: plan.Bounds{Settle: time.Second}}
	r, ctx := newRun(t.Context(), p, rec, func(Progress) {})
	h, err := host.New("n1")
	require.NoError(t, err)
	defer h.Close()
	r.verifier = cluster.NewVerifier(cluster.VerifierConfig{})
	r.assembleCluster()
	require.NoError(t, r.cluster.Start(reckon.Member{Name: "n1", Dir: t.TempDir()}, h))
	r.background.Go(func() { r.cluster.Sample(r.backgroundCtx) })
	r.background.Go(func() {
		clock.Every(r.backgroundCtx, 10*time.Millisecond, func() {
			for _, k := range []history.Kind{history.Read, history.Write} {
				r.monitor.Answered(clusterstate.Answer{Node: answers, Kind: k, OK: true, Call: r.journal.Clock.Now(), Return: r.journal.Clock.Now()})
			}
		})
	})
	settled, err := r.conductor.Settle(ctx)
	require.False(t, settled, "it settled")
	require.NoError(t, err, "it settled")
	require.NoError(t, r.finish(nil))
	got := check.Recovers(&rec.h)
	assert.Equal(t, check.Invalid, got.Verdict)
	assert.Contains(t, got.Detail, want)
	rec.h.Events = append(rec.h.Events, history.Event{Kind: history.Missed, Detail: "heal: stuck"})
	if got := check.Recovers(&rec.h); got.Verdict != check.Unknown {
		t.Errorf("with an injection that missed: %s: %s", got.Verdict, got.Detail)
	}
}
