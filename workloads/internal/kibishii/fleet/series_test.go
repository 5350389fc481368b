package fleet

import (
	"context"
	"errors"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/internal/kibishii"
)

func TestSecondSeriesIsRefused(t *testing.T) {
	c := newCluster(t, 1)
	c.lastingWorker("a", c.root("data"))
	command := Command{Cmd: kibishii.CmdGenerate}
	second := func() error {
		_, err := c.caller().GeneratePasses(t.Context(), command, 2, func(Operation) {})
		return err
	}
	_, err := c.caller().GeneratePasses(t.Context(), command, 3, func(op Operation) {
		if op.Spec.Pass == 0 { // the series must take its lock again, as after a restore
			_, err := c.client().Delete(t.Context(), seriesLockKey)
			c.must(err)
		} else if err := second(); !errors.Is(err, ErrOtherSeries) {
			t.Errorf("during a series: got %v, want %v", err, ErrOtherSeries)
		}
	})
	c.must(err)
	if err := second(); err != nil {
		t.Errorf("after the series: %v", err)
	}
}

// observedLeases calls before ahead of each request for a lease's TTL.
type observedLeases struct {
	clientv3.Lease
	before func()
}

func (l observedLeases) TimeToLive(
	ctx context.Context, id clientv3.LeaseID, options ...clientv3.LeaseOption,
) (*clientv3.LeaseTimeToLiveResponse, error) {
	l.before()
	return l.Lease.TimeToLive(ctx, id, options...)
}

// A new leader extends the lease of a caller that was killed, which is no sign of life.
func TestSeriesLockOutwaitsAnElection(t *testing.T) {
	c := newCluster(t, 1)
	lock := seriesLock{store: c.caller().store}
	lease, err := c.client().Grant(t.Context(), 3)
	c.must(err)
	_, err = c.client().Put(t.Context(), seriesLockKey, "", clientv3.WithLease(lease.ID))
	c.must(err)
	requests := 0
	lock.store.client.Lease = observedLeases{lock.store.client.Lease, func() {
		if requests++; requests == 4 {
			c.members[0].kill()
			c.members[0].start()
			c.serves(0)
		}
	}}
	defer lock.release()
	if err := lock.hold(t.Context()); err != nil {
		t.Errorf("after %d requests for the TTL: got %v, want the lock", requests, err)
	}
}

func TestSeriesFollowsOneThatWasKilled(t *testing.T) {
	c := newCluster(t, 1)
	c.lastingWorker("a", c.root("data"))
	lease, err := c.client().Grant(t.Context(), 2)
	c.must(err)
	_, err = c.client().Put(t.Context(), seriesLockKey, "", clientv3.WithLease(lease.ID))
	c.must(err)
	op, err := c.caller().GeneratePasses(t.Context(), Command{Cmd: kibishii.CmdGenerate}, 2, func(Operation) {})
	if err != nil || op.Status != Success {
		t.Errorf("got %s and %v, want success", op.Status, err)
	}
}
