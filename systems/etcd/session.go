package etcd

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/reckon"
)

// sessions holds the leases that etcd's client keeps alive by itself, as for concurrency.Session. It uses one stream to
// one member, so a session can expire if the client does not notice that this member is gone.
type sessions struct {
	kept sync.Map // by lease: its *session
}

type session struct {
	cancel context.CancelFunc
	lapsed atomic.Pointer[time.Time] // when the client gave it up: concurrency.Session is Done then
}

// keep has the client keep the lease alive until end is called or the client is closed.
func (s *sessions) keep(c *clientv3.Client, id clientv3.LeaseID) error {
	ctx, cancel := context.WithCancel(context.Background())
	answers, err := c.KeepAlive(ctx, id)
	if err != nil {
		cancel()
		return err
	}
	one := &session{cancel: cancel}
	s.kept.Store(id, one)
	go func() {
		for range answers { // until the lease has ended, or the client takes it for ended
		}
		one.lapsed.Store(new(time.Now()))
	}()
	return nil
}

// end stops keeping the lease alive, and reports whether it was a session. If the client had already stopped renewing
// the lease on its own, lapsed is the time since then. Otherwise it is 0.
func (s *sessions) end(id clientv3.LeaseID) (lapsed time.Duration, ok bool) {
	kept, ok := s.kept.LoadAndDelete(id)
	if !ok {
		return 0, false
	}
	one := kept.(*session)
	defer one.cancel()
	if at := one.lapsed.Load(); at != nil {
		lapsed = time.Since(*at)
	}
	return lapsed, true
}

// finishExpiredRevoke completes the revocation of a session that has already expired. Like the deletion of a missing
// key, it counts as a success: a failure would look like an outage. etcd's error has no revision, so a read fetches
// one.
func (c *etcdClient) finishExpiredRevoke(ctx context.Context, op *reckon.Op, refusal error) error {
	op.Lapsed = max(op.Lapsed, time.Nanosecond)
	resp, err := c.kv.Get(ctx, "lease/", clientv3.WithCountOnly())
	if err != nil {
		return refusal
	}
	op.Store = resp.Header.Revision
	return nil
}
