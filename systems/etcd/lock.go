package etcd

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// unlockTimeout bounds releasing the lock; if that fails, its lease expires.
const unlockTimeout = time.Second

// doWithLock carries out the operation while it holds the lock op.Lock, using one of etcd's recipes. A transaction is
// fenced by a comparison with the holder's key. The lock is released in the background, because the operation ends as
// soon as its outcome is known. The holder first pauses for op.Paused. In the result, Lock is the holder's key.
func (c *etcdClient) doWithLock(ctx context.Context, op reckon.Op) reckon.Op {
	lock := op.Lock
	called := time.Now()
	notAcquired := func(err error) reckon.Op { // the operation itself was never sent
		err = cmp.Or(ctx.Err(), err) // the session's context says only that it was cancelled
		op.Outcome = history.Failed
		op.Error = fmt.Sprintf("never sent: the lock %s was not acquired: %v", lock, err)
		op.LockMissed = true
		return op
	}
	sessionCtx, endSession := context.WithCancel(context.WithoutCancel(ctx)) // until the lock is released
	detachSession := context.AfterFunc(ctx, endSession)
	session, err := concurrency.NewSession(c.kv, concurrency.WithTTL(check.LockTTL), concurrency.WithContext(sessionCtx))
	if err != nil {
		endSession()
		return notAcquired(err)
	}
	queued := new(atomic.Pointer[time.Time])
	key, created, release, err := acquire(context.WithValue(ctx, queuedKey{}, queued), session, lock)
	if since := queued.Load(); since != nil {
		op.Queued = since.Sub(called)
		op.Waited = time.Since(*since)
	}
	defer func() {
		detachSession()
		go func() {
			defer endSession()
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), unlockTimeout)
			defer cancel()
			release(ctx)
			_ = session.Close() // otherwise its lease expires
		}()
	}()
	if err != nil {
		return notAcquired(err)
	}
	if op.Paused > 0 {
		began := time.Now()
		op.Queued = cmp.Or(op.Queued, began.Sub(called))
		err := pauseHoldingLock(ctx, session, op.Paused)
		op.Waited += time.Since(began)
		if err != nil {
			op.Outcome = history.Failed
			op.Error = fmt.Sprintf("never sent: paused with the lock %s: %v", lock, err)
			return op
		}
	}
	if op.Txn != nil {
		t := op.Txn.Request()
		t.If = append([]history.Compare{{Key: key, What: history.CreatedOf, Is: "=", Number: created}}, t.If...)
		op.Txn = t
	}
	op.Lock = ""
	done := c.Do(ctx, op)
	done.Lock = key
	return done
}

// pauseHoldingLock acts like a frozen holder: it stops renewing the session's lease, and waits.
func pauseHoldingLock(ctx context.Context, session *concurrency.Session, pause time.Duration) error {
	session.Orphan()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(pause):
		return nil
	}
}

// queuedKey is the context key of the pointer that receives the time at which the client found the lock held.
type queuedKey struct{}

// noteQueued is an interceptor that records when a recipe finds the lock held. Both recipes read the key before their
// own, and wait if there is one. Any earlier time was spent waiting for the store.
func noteQueued(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	err := invoke(ctx, method, req, reply, cc, options...)
	if read, isRange := reply.(*pb.RangeResponse); isRange && err == nil && len(read.Kvs) > 0 {
		if queued, wanted := ctx.Value(queuedKey{}).(*atomic.Pointer[time.Time]); wanted {
			queued.CompareAndSwap(nil, new(time.Now()))
		}
	}
	return err
}

// acquire is lockOrCampaign, but returns as soon as ctx ends. etcd's recipes then delete their key, which can block
// while the store is unavailable, so release waits for that instead. The key also expires with the session's lease.
func acquire(
	ctx context.Context, s *concurrency.Session, lock string,
) (key string, created int64, release func(context.Context), err error) {
	done := make(chan struct{})
	var result struct {
		key     string
		created int64
		release func(context.Context)
		err     error
	}
	go func() {
		defer close(done)
		result.key, result.created, result.release, result.err = lockOrCampaign(ctx, s, lock)
	}()
	select {
	case <-done:
	case <-ctx.Done():
		return "", 0, func(ctx context.Context) {
			select {
			case <-done:
				result.release(ctx)
			case <-ctx.Done():
			}
		}, ctx.Err()
	}
	return result.key, result.created, result.release, result.err
}

// lockOrCampaign waits for the lock with etcd's mutex, or with its election for names with history.ElectionPrefix. It
// returns the client's key and the revision at which that was created. release is never nil.
func lockOrCampaign(
	ctx context.Context, s *concurrency.Session, lock string,
) (key string, created int64, release func(context.Context), err error) {
	if strings.HasPrefix(lock, history.ElectionPrefix) {
		e := concurrency.NewElection(s, lock)
		err = e.Campaign(ctx, "holder")
		return e.Key(), e.Rev(), func(ctx context.Context) { _ = e.Resign(ctx) }, err
	}
	m := concurrency.NewMutex(s, lock)
	err = m.Lock(ctx)
	own := m.IsOwner() // only this comparison tells when the key was created
	return m.Key(), own.GetCompare().GetCreateRevision(), func(ctx context.Context) { _ = m.Unlock(ctx) }, err
}
