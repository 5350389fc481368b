package runner

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A maintainedStore passes every request for maintenance to a function of the node's name.
type maintainedStore struct {
	sleepers
	admin.Compactor
	serve func(ctx context.Context, node string) error
}

var _ admin.Compactor = (*maintainedStore)(nil)

func (s maintainedStore) Compact(ctx context.Context, m reckon.Member, _ int64, _ reckon.Dial) error {
	return s.serve(ctx, m.Name)
}

func (s maintainedStore) Defragment(ctx context.Context, m reckon.Member, _ reckon.Dial) error {
	return s.serve(ctx, m.Name)
}

var _ reckon.Hasher = (*maintainedStore)(nil)

func (s maintainedStore) Hash(
	ctx context.Context, m reckon.Member, revision int64, _ reckon.Dial,
) (int64, uint32, error) {
	return revision, 1, s.serve(ctx, m.Name)
}

// A maintainedRun is a run of three nodes without processes. n1 leads at first.
type maintainedRun struct {
	*run
	t        *testing.T
	recorder *eventRecorder
}

func newMaintainedRun(t *testing.T, o plan.Options, serve func(context.Context, string) error) maintainedRun {
	o.FailureTimeout = time.Minute
	p := &plan.Plan{
		System: maintainedStore{serve: serve}, Options: o, Bounds: plan.Bounds{Settle: time.Hour},
		Setting: reckon.Setting{Nodes: []string{"n1", "n2", "n3"}, ElectionTimeout: o.FailureTimeout},
	}
	recorder := &eventRecorder{}
	r, _ := newRun(t.Context(), p, recorder, func(Progress) {})
	t.Cleanup(func() { _ = r.finish(nil) })
	for _, node := range p.Setting.Nodes {
		p.Members = append(p.Members, reckon.Member{Name: node})
		r.monitor.Add(node)
		r.monitor.Ran(node)
		r.monitor.RecordStatus(0, node, reckon.Status{Leader: node == "n1", Term: 1, Revision: 5}, nil)
	}
	r.collector.newest.Store(5)
	return maintainedRun{r, t, recorder}
}

// awaitEvents waits until the node has that many events of the kind, and returns them.
func (r maintainedRun) awaitEvents(n int, kind history.EventKind, node string) []history.Event {
	r.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(time.Millisecond) {
		events := r.events(kind, node)
		if len(events) >= n {
			return events
		}
		if time.Now().After(deadline) {
			r.t.Fatalf("got %d events %q of %s, want %d", len(events), kind, node, n)
		}
	}
}

func (r maintainedRun) events(kind history.EventKind, node string) []history.Event {
	r.recorder.mu.Lock()
	defer r.recorder.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.recorder.h.Events), func(e history.Event) bool {
		return e.Kind != kind || e.Subject != node
	})
}

// start starts the maintenance until the test ends.
func (r maintainedRun) start() {
	stop, wait := r.startMaintenance(r.t.Context())
	r.t.Cleanup(wait)
	r.t.Cleanup(stop)
}

func TestCompactionFollowsTheLeader(t *testing.T) {
	for name, lose := range map[string]func(maintainedRun){
		"killed": func(r maintainedRun) { r.monitor.Killed(1, "n1") },
		"paused": func(r maintainedRun) { r.monitor.RecordStatus(1, "n1", reckon.Status{}, context.DeadlineExceeded) },
	} {
		t.Run(name, func(t *testing.T) {
			r := newMaintainedRun(t, plan.Options{CompactEvery: time.Millisecond, HashEvery: time.Millisecond},
				func(context.Context, string) error { return nil })
			lose(r)
			r.start()
			r.awaitEvents(10, history.Hash, "n2") // hashes need no leader, and compactions have been due meanwhile
			r.monitor.RecordStatus(2, "n3", reckon.Status{Leader: true, Term: 2, Revision: 5}, nil)
			r.awaitEvents(3, history.Compacted, "n3")
			others := slices.Concat(
				r.events(history.Compacted, "n1"), r.events(history.Compacted, "n2"), r.events(history.Hash, "n1"))
			if len(others) > 0 {
				t.Errorf("got the steps %v, want none through n1, and compactions only through n3", others)
			}
		})
	}
}

func TestHashesGoOnWithoutANodeThatIsCutOff(t *testing.T) {
	healed := make(chan struct{})
	var requestsToN1 atomic.Int32
	r := newMaintainedRun(t, plan.Options{HashEvery: time.Millisecond}, func(ctx context.Context, node string) error {
		switch node {
		case "n1":
			requestsToN1.Add(1)
			select {
			case <-healed:
			case <-ctx.Done():
			}
			return ctx.Err()
		case "n2":
			return errors.New("refused")
		}
		return nil
	})
	r.start()
	r.awaitEvents(3, history.Hash, "n3")
	r.awaitEvents(3, history.HashFailedKind, "n2")
	if got := requestsToN1.Load(); got > 1 {
		t.Errorf("got %d requests to n1, want no second one while the first waits", got)
	}
	close(healed)
	r.awaitEvents(1, history.Hash, "n1")
}

func TestStepsFailWhileNoNodeAnswers(t *testing.T) {
	r := newMaintainedRun(t, plan.Options{HashEvery: time.Millisecond}, func(context.Context, string) error {
		return errors.New("refused")
	})
	for _, node := range r.plan.Setting.Nodes {
		r.monitor.Killed(1, node)
	}
	r.start()
	r.awaitEvents(2, history.HashFailedKind, "n1")
}

func TestHealDoesNotWaitForADefragmentation(t *testing.T) {
	loadCtx, endLoad := context.WithCancel(t.Context())
	defer endLoad()
	healed := make(chan struct{})
	r := newMaintainedRun(t, plan.Options{DefragEvery: time.Millisecond}, func(ctx context.Context, _ string) error {
		endLoad()
		select {
		case <-healed:
			return ctx.Err()
		case <-time.After(20 * time.Second):
			return errors.New("the disk is still stalled")
		}
	})
	after := r.injectFaults(loadCtx, time.Hour, 2*time.Hour) // so that no traffic is sampled
	close(healed)
	require.NoError(t, errors.Join(after.Heal(t.Context()), after.Wait()))
	got := r.events(history.Defragmented, "n1")
	if assert.Len(t, got, 1, "want one that succeeds after the heal") {
		assert.Empty(t, got[0].Detail, "want one that succeeds after the heal")
	}
}
