package fleet

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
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

// observedLeases calls onTTL with each TTL that etcd reports.
type observedLeases struct {
	clientv3.Lease
	onTTL func(seconds int64)
}

func (l observedLeases) TimeToLive(
	ctx context.Context, id clientv3.LeaseID, options ...clientv3.LeaseOption,
) (*clientv3.LeaseTimeToLiveResponse, error) {
	left, err := l.Lease.TimeToLive(ctx, id, options...)
	if err == nil {
		l.onTTL(left.TTL)
	}
	return left, err
}

// A new leader extends the lease of a caller that was killed, which is no sign of life.
func TestSeriesLockOutwaitsAnElection(t *testing.T) {
	c := newCluster(t, 1)
	lock := seriesLock{store: c.caller().store}
	const ttl, restartAt = 30, 27
	lease, err := c.client().Grant(t.Context(), ttl)
	c.must(err)
	_, err = c.client().Put(t.Context(), seriesLockKey, "", clientv3.WithLease(lease.ID))
	c.must(err)
	last := int64(ttl)
	extended := false
	lock.store.client.Lease = observedLeases{lock.store.client.Lease, func(left int64) {
		switch {
		case left < 0:
		case extended: // the lock has seen the extension, and need not wait for the rest
			_, err := c.client().Revoke(t.Context(), lease.ID)
			c.must(err)
		case left > last:
			extended = true
		case left <= restartAt:
			c.members[0].kill()
			c.members[0].start()
		}
		last = left
	}}
	defer lock.release()
	err = lock.hold(t.Context())
	assert.NoError(t, err)
	assert.True(t, extended)
}

func TestSeriesFollowsOneThatWasKilled(t *testing.T) {
	c := newCluster(t, 1)
	c.lastingWorker("a", c.root("data"))
	lease, err := c.client().Grant(t.Context(), 2)
	c.must(err)
	_, err = c.client().Put(t.Context(), seriesLockKey, "", clientv3.WithLease(lease.ID))
	c.must(err)
	op, err := c.caller().GeneratePasses(t.Context(), Command{Cmd: kibishii.CmdGenerate}, 2, func(Operation) {})
	assert.NoError(t, err)
	assert.Equal(t, Success, op.Status)
}
