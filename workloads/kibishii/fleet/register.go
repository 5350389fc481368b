package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// errTaken means that the node's name belongs to another live worker.
var errTaken = errors.New("the name is taken")

// session is the lifetime of a worker's registration: it ends when the lease expires.
type session struct {
	lease clientv3.LeaseID
	ttl   time.Duration
	fence int64 // the revision of the registration
}

// register creates the keys of all nodes, in one transaction and with one lease. If a name is taken,
// it waits as long as the holder may be dead. timeout limits how long etcd may fail to answer; 0 is
// no limit.
func (a *activeWorker) register(ctx context.Context, timeout time.Duration) (session, error) {
	s, err := a.grantLease(ctx, timeout)
	if err != nil {
		return s, err
	}
	alive, cancel := context.WithCancel(ctx)
	defer cancel() // from then on, serve keeps it alive
	var wait nameWait
	var renewed clientv3.LeaseID
	for {
		if renewed != s.lease { // claim replaces a lease that has expired
			renewed = s.lease
			go func(s session) { _ = a.store.keepAlive(alive, s.lease, s.ttl) }(s)
		}
		resp, err := a.readRivals(ctx)
		if err != nil {
			return s, err
		}
		taken, ours := a.findConflict(resp, s.lease)
		restored := slices.IndexFunc(resp.Kvs, func(kv *mvccpb.KeyValue) bool {
			return slices.Contains(a.leases, clientv3.LeaseID(kv.Lease))
		})
		switch {
		case restored >= 0 && a.store.revoke(clientv3.LeaseID(resp.Kvs[restored].Lease)) == nil:
			continue // an earlier registration of this worker, which a restore has brought back
		case ours != 0: // an earlier attempt, whose answer did not come
			s.fence = ours
			return s, nil
		case taken != "":
			if err := a.waitForName(ctx, &wait, taken); err != nil {
				return s, err
			}
			continue
		}
		done, err := a.claim(ctx, &s, resp)
		if err != nil || done {
			return s, err
		}
	}
}

// readRivals reads the registrations that may have one of this worker's names. Their keys begin with its node ID.
func (a *activeWorker) readRivals(ctx context.Context) (*clientv3.GetResponse, error) {
	resp, err := a.store.get(ctx, nodesPrefix+a.Node, clientv3.WithPrefix())
	if err == nil && createRevisionOf(resp, nodesPrefix+a.Node) != 0 { // only its sibling keys show that node's name
		return a.store.get(ctx, nodesPrefix, clientv3.WithPrefix())
	}
	return resp, err
}

// grantLease returns a session with a new lease and no fence yet. A timeout of 0 means none.
func (a *activeWorker) grantLease(ctx context.Context, timeout time.Duration) (s session, err error) {
	if timeout > 0 {
		var cancel func()
		cause := fmt.Errorf("no answer within %v from %s", timeout, strings.Join(a.Etcd.Endpoints, ", "))
		ctx, cancel = context.WithTimeoutCause(ctx, timeout, cause)
		defer cancel()
	}
	return a.store.grant(ctx, a.Lease)
}

// grant returns a session with a new lease of at least that time to live.
func (s store) grant(ctx context.Context, ttl time.Duration) (granted session, err error) {
	err = s.retry(ctx, "get a lease from etcd", func(ctx context.Context) error {
		resp, err := s.client.Grant(ctx, int64(ttl/time.Second))
		if err == nil {
			granted.lease = resp.ID
			granted.ttl = time.Duration(resp.TTL) * time.Second
		}
		return err
	})
	return granted, err
}

// findConflict returns the key of another worker that has one of our names, "" if none has, and the
// revision of our own registration if it exists.
func (a *activeWorker) findConflict(resp *clientv3.GetResponse, lease clientv3.LeaseID) (taken string, ours int64) {
	for i, m := range nodeRecords(resp.Kvs) {
		kv := resp.Kvs[i]
		if kv.Lease == int64(lease) {
			return "", kv.CreateRevision
		}
		clash := func(n *node) bool { return n.key == m.Key || n.name == m.Name }
		if string(kv.Value) == a.Node || slices.ContainsFunc(a.nodes, clash) {
			taken = string(kv.Key)
		}
	}
	return taken, 0
}

// claim registers the worker's nodes, unless one of their names was taken after read. etcd never satisfies a value
// comparison on a prefix without keys, so if read has none, claim requires that the prefix still has no key.
func (a *activeWorker) claim(ctx context.Context, s *session, read *clientv3.GetResponse) (done bool, err error) {
	rivals := nodesPrefix + a.Node
	var conditions []clientv3.Cmp
	var puts []clientv3.Op
	hasRivals := slices.ContainsFunc(read.Kvs, func(kv *mvccpb.KeyValue) bool {
		return strings.HasPrefix(string(kv.Key), rivals)
	})
	for _, n := range a.nodes {
		conditions = append(conditions, createdAt(nodesPrefix+n.key, 0))
		puts = append(puts, clientv3.OpPut(nodesPrefix+n.key, a.Node, clientv3.WithLease(s.lease)))
		if hasRivals {
			conditions = append(conditions, clientv3.Compare(clientv3.Value(rivals).WithPrefix(), "!=", n.name))
		}
	}
	if hasRivals {
		conditions = append(conditions, clientv3.Compare(clientv3.Value(rivals).WithPrefix(), "!=", a.Node))
	} else {
		conditions = append(conditions, createdAt(rivals, 0).WithPrefix())
	}
	// Another worker's volume may get the name of this node.
	conditions = append(conditions, createdAt(nodesPrefix+a.Node, createRevisionOf(read, nodesPrefix+a.Node)))
	resp, err := a.store.txn(ctx, "register "+a.Node, conditions, puts)
	if errors.Is(err, rpctypes.ErrLeaseNotFound) {
		*s, err = a.grantLease(ctx, 0)
		return false, err
	}
	if err != nil || !resp.Succeeded {
		return false, err
	}
	s.fence = resp.Header.Revision
	return true, nil
}

func createRevisionOf(read *clientv3.GetResponse, key string) int64 {
	for _, kv := range read.Kvs {
		if string(kv.Key) == key {
			return kv.CreateRevision
		}
	}
	return 0
}

// nameWait is the state of a wait for a name.
type nameWait struct {
	began time.Time
	since time.Time // began, or the last change of etcd's leader
	term  uint64    // of etcd's leader
}

const (
	namePollInterval = 250 * time.Millisecond
	// expirySlack is how long after its time a lease may be revoked: etcd checks every 500 ms, and
	// the revocation is itself a proposal.
	expirySlack = 2 * time.Second
	maxLeases   = 4 // how many lease times a wait lasts at most
)

// waitForName sleeps for one poll interval if the key is still taken. It gives up after the time of one lease, within
// which the lease of a dead holder expires. Each new leader of etcd restarts all leases, so the time counts from the
// last election.
func (a *activeWorker) waitForName(ctx context.Context, w *nameWait, key string) error {
	h, err := a.readHolder(ctx, key)
	if err != nil || !h.exists {
		return err
	}
	now := time.Now()
	if w.began.IsZero() {
		w.began = now
		a.Log.Warn("the name is taken: waiting for its lease to expire", "key", key)
	}
	if h.term != w.term {
		w.term = h.term
		w.since = now
	}
	ttl := max(a.Lease, h.granted)
	if now.Sub(w.since) > ttl+expirySlack || now.Sub(w.began) > maxLeases*(ttl+expirySlack) {
		return fmt.Errorf("node %s: %w: the key %s still exists after %v; stop the other worker, or use another name",
			a.Node, errTaken, key, now.Sub(w.began).Round(time.Second))
	}
	sleepJittered(ctx, namePollInterval)
	return ctx.Err()
}

// holderState is the state of a node's key.
type holderState struct {
	exists  bool
	granted time.Duration // the TTL of its lease; 0 without a lease
	term    uint64        // the Raft term of etcd's leader, which times the leases
}

func (a *activeWorker) readHolder(ctx context.Context, key string) (h holderState, err error) {
	resp, err := a.store.get(ctx, key)
	if err != nil || len(resp.Kvs) == 0 {
		return h, err
	}
	h.exists = true
	h.term = resp.Header.RaftTerm
	id := clientv3.LeaseID(resp.Kvs[0].Lease)
	if id == clientv3.NoLease {
		return h, nil
	}
	err = a.store.retry(ctx, "ask for the lease of "+key, func(ctx context.Context) error {
		ttl, err := a.store.client.TimeToLive(ctx, id)
		if err == nil {
			h.granted = time.Duration(ttl.GrantedTTL) * time.Second
		}
		return err
	})
	return h, err
}

// deregister releases the names at once. If that fails, they become free when the lease expires.
func (a *activeWorker) deregister(s session) {
	if err := a.store.revoke(s.lease); err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) {
		a.Log.Warn("the names stay until the lease expires", "error", err)
	}
}

// revokeTimeout is how long a process that is stopping tries to give a lease back.
const revokeTimeout = 2 * time.Second

func (s store) revoke(lease clientv3.LeaseID) error {
	ctx, cancel := context.WithTimeout(context.Background(), revokeTimeout)
	defer cancel()
	return s.retry(ctx, "give the lease back", func(ctx context.Context) error {
		_, err := s.client.Revoke(ctx, lease)
		return err
	})
}
