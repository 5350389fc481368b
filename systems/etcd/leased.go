package etcd

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/external"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

const (
	// guestLeaseTTL is how long keys outlive a reckon that was killed, in seconds.
	guestLeaseTTL = 120
	// maxKeysPerLease bounds the keys of one lease. etcd deletes them all at once, and serves no request meanwhile.
	maxKeysPerLease = 1000
	// leaseRenewInterval is how often leases are kept alive.
	leaseRenewInterval = guestLeaseTTL * time.Second / 4
	// leaseRequestTimeout bounds a request about leases.
	leaseRequestTimeout = 5 * time.Second
	// leaseIDSpan is above every lease ID of a workload. Those count from 1.
	leaseIDSpan = 1 << 32
)

// randomLeaseBase returns a random offset for the load's lease IDs, since other users of the cluster may hold any ID.
func randomLeaseBase() int64 { return (1 + rand.Int64N(1<<30-1)) * leaseIDSpan }

// clusterLeaseID maps a lease ID of the load to its ID in the cluster.
func (g *guest) clusterLeaseID(id int64) int64 {
	if id > 0 && id < leaseIDSpan {
		return g.base + id
	}
	return id
}

// loadLeaseID is the inverse of clusterLeaseID. It returns 0 for the guest's own leases, which the load must not see.
func (g *guest) loadLeaseID(id int64) int64 {
	switch {
	case id > g.base && id < g.base+leaseIDSpan:
		return id - g.base
	case g.leases.has(id):
		return 0
	}
	return id
}

// leases holds the leases to which a guest attaches its keys, so that they expire even if reckon is killed.
type leases struct {
	lost     func(error)
	granting contextMutex
	ids      sync.Map // the guest's own leases, readable without mu
	ofLoad   sync.Map // the leases that the load was granted and has not revoked

	mu         sync.Mutex
	byKey      map[string]int64
	all        []int64
	keysInLast int // how many keys the last lease has

	stop    context.CancelFunc
	renewed sync.WaitGroup
}

// A contextMutex is a mutex whose lock gives up when the context ends.
type contextMutex chan struct{}

func (m contextMutex) lock(ctx context.Context) error {
	select {
	case m <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (m contextMutex) unlock() { <-m }

// trackResponse tracks the leases that are granted and revoked through the guest.
func (l *leases) trackResponse(request, reply any) {
	switch r := reply.(type) {
	case *pb.LeaseGrantResponse:
		l.ofLoad.Store(r.ID, true)
	case *pb.LeaseRevokeResponse:
		l.ofLoad.Delete(request.(*pb.LeaseRevokeRequest).ID)
	}
}

// checkPutError reports the keys as lost if a put failed because the guest's lease is gone. The next renewal would
// notice too, but up to half a minute later.
func (l *leases) checkPutError(id int64, err error) {
	if l.has(id) && messageOf(err) == rpctypes.ErrorDesc(rpctypes.ErrGRPCLeaseNotFound) {
		l.lost(errLeaseLost)
	}
}

func (l *leases) has(id int64) bool {
	_, ok := l.ids.Load(id)
	return ok
}

// leaseFor returns the lease of the key. It requests a new lease if all are full.
func (l *leases) leaseFor(ctx context.Context, cc *grpc.ClientConn, key string) (int64, error) {
	if id := l.assign(key); id != 0 {
		return id, nil
	}
	if err := l.granting.lock(ctx); err != nil {
		return 0, err
	}
	defer l.granting.unlock()
	if id := l.assign(key); id != 0 {
		return id, nil
	}
	// Clear the trace, so that this request does not count as sending the operation.
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, traceKey{}, nil), leaseRequestTimeout)
	defer cancel()
	granted, err := pb.NewLeaseClient(cc).LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: guestLeaseTTL})
	if err != nil {
		return 0, err
	}
	l.ids.Store(granted.ID, true)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, granted.ID)
	l.keysInLast = 1
	l.byKey[key] = granted.ID
	return granted.ID, nil
}

// assign returns the lease of the key. A new key gets the newest lease, or 0 if that is full.
func (l *leases) assign(key string) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if id, ok := l.byKey[key]; ok {
		return id
	}
	if len(l.all) == 0 || l.keysInLast == maxKeysPerLease {
		return 0
	}
	l.byKey[key] = l.all[len(l.all)-1]
	l.keysInLast++
	return l.byKey[key]
}

// startRenewing keeps the leases alive until revokeAll is called.
func (l *leases) startRenewing(c *clientv3.Client) {
	var ctx context.Context
	ctx, l.stop = context.WithCancel(context.Background())
	l.renewed.Go(func() {
		clock.Every(ctx, leaseRenewInterval, func() {
			for _, id := range l.list() {
				l.renew(ctx, c, id)
			}
		})
	})
}

func (l *leases) list() []int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.all)
}

var errLeaseLost = fmt.Errorf("%w: their lease was lost, because the cluster was unavailable for more than %d s, "+
	"someone revoked the lease, or the cluster was restored to older data", external.ErrKeysGone, guestLeaseTTL)

// renew keeps one lease alive. An unavailable cluster does not expire leases, so only ErrLeaseNotFound counts as a
// loss.
func (l *leases) renew(ctx context.Context, c *clientv3.Client, id int64) {
	ctx, cancel := context.WithTimeout(ctx, leaseRequestTimeout)
	defer cancel()
	err := keepAlive(ctx, pb.NewLeaseClient(c.ActiveConnection()), &reckon.Op{Verb: history.KeepAlive, Lease: id})
	if errors.Is(err, rpctypes.ErrLeaseNotFound) {
		l.lost(errLeaseLost)
	}
}

// revokeAll revokes all leases, which deletes their keys.
func (l *leases) revokeAll(ctx context.Context, c *clientv3.Client) error {
	l.stop()
	l.renewed.Wait()
	var lostErr error
	for _, id := range l.list() {
		l.ofLoad.Delete(id)
		_, err := c.Revoke(ctx, clientv3.LeaseID(id))
		// Retry, because the cluster may be down or busy.
		for err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) && clock.Sleep(ctx, time.Second) == nil {
			_, err = c.Revoke(ctx, clientv3.LeaseID(id))
		}
		switch {
		case errors.Is(err, rpctypes.ErrLeaseNotFound):
			lostErr = errLeaseLost
		case err != nil:
			return fmt.Errorf("remove the run's keys, which end by themselves within %d s: %w", guestLeaseTTL, err)
		}
	}
	for id := range l.ofLoad.Range {
		_, _ = c.Revoke(ctx, clientv3.LeaseID(id.(int64))) // it may have expired, and otherwise will
	}
	return lostErr
}
