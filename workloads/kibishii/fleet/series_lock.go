package fleet

import (
	"context"
	"errors"
	"math"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// ErrOtherSeries means that two series would overwrite the same trees, so that no copy of them would verify.
var ErrOtherSeries = errors.New("another caller is generating with --passes; stop it, or wait for its end")

const seriesLockPollInterval = 250 * time.Millisecond

// A seriesLock keeps other callers from generating a series of passes.
type seriesLock struct {
	store        store
	lease        clientv3.LeaseID
	stopRenewing func() // nil without a lease
}

// hold takes the lock, unless it has it already. It is called before each pass, because an outage or a restore of etcd
// may have ended the lease.
func (l *seriesLock) hold(ctx context.Context) error {
	for {
		resp, err := l.store.get(ctx, seriesLockKey)
		switch {
		case err != nil:
		case len(resp.Kvs) == 0:
			err = l.tryLock(ctx)
		case clientv3.LeaseID(resp.Kvs[0].Lease) == l.lease:
			return nil
		default:
			err = l.awaitExpiry(ctx, clientv3.LeaseID(resp.Kvs[0].Lease))
		}
		if err != nil {
			return err
		}
	}
}

// tryLock creates the key with a new lease, unless another caller comes first.
func (l *seriesLock) tryLock(ctx context.Context) error {
	l.release()
	s, err := l.store.grant(ctx, defaultLease)
	if err != nil {
		return err
	}
	renewing, stop := context.WithCancel(context.Background())
	l.lease, l.stopRenewing = s.lease, stop
	go func() { _ = l.store.keepAlive(renewing, s.lease, s.ttl) }() // hold notices a loss
	_, err = l.store.txn(ctx, "lock the series", []clientv3.Cmp{createdAt(seriesLockKey, 0)},
		[]clientv3.Op{clientv3.OpPut(seriesLockKey, "", clientv3.WithLease(s.lease))})
	return err
}

// awaitExpiry waits out the lease of a caller that was killed. It returns ErrOtherSeries if the lease is renewed.
func (l *seriesLock) awaitExpiry(ctx context.Context, lease clientv3.LeaseID) error {
	var term uint64
	for before := int64(math.MaxInt64); ; {
		var left *clientv3.LeaseTimeToLiveResponse
		err := l.store.retry(ctx, "read the lease of another series", func(ctx context.Context) (err error) {
			left, err = l.store.client.TimeToLive(ctx, lease)
			return err
		})
		sleepJittered(ctx, seriesLockPollInterval) // if ctx ends, the next request fails
		switch {
		case err != nil || left.TTL < 0:
			return err
		case left.GetRaftTerm() != term:
			// A new leader extends all leases. The first response of its term may still have the old leader's TTL.
			term = left.GetRaftTerm()
			before = math.MaxInt64
		case left.TTL > before:
			return ErrOtherSeries
		default:
			before = left.TTL
		}
	}
}

func (l *seriesLock) release() {
	if l.stopRenewing != nil {
		l.stopRenewing()
		_ = l.store.revoke(l.lease) // otherwise it expires
		l.stopRenewing = nil
	}
}
