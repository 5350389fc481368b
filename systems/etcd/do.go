package etcd

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// sightings holds what a client last saw of the store. It supplies the expected values of compare-and-swaps, the base
// values of appends, and the revisions of historical reads.
type sightings struct {
	first  int64        // the store's revision when the run began; what is older may be compacted
	newest atomic.Int64 // revision of the store

	mu   sync.Mutex
	keys map[string]history.Sighting
}

// pastReadLag is how many revisions a historical read lies behind the newest that the client saw.
const pastReadLag = 50

func (s *sightings) record(key, value string, modified, store int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.keys == nil {
		s.keys = map[string]history.Sighting{}
	}
	s.keys[key] = history.Sighting{Modified: modified, Value: value}
	s.newest.Store(max(s.newest.Load(), store))
}

func (s *sightings) lookUp(key string) history.Sighting {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.keys[key]
}

// transact carries out a transaction, or a range.
func (c *etcdClient) transact(ctx context.Context, op *reckon.Op) error {
	t, then := op.Txn.Fill(c.seen.lookUp, max(c.seen.newest.Load()-pastReadLag, c.seen.first))
	op.Txn = t
	if t.IsRange() {
		a := &t.Then[0]
		resp, err := c.kv.Get(ctx, max(a.Key, a.Start), rangeOptions(a, c.isSerializable(op))...)
		if err != nil {
			return err
		}
		t.Held, t.Answers = true, []history.Answer{{Keys: c.convertKeys(resp.Kvs, resp.Header.Revision), Count: resp.Count}}
		op.Store = resp.Header.Revision
		return nil
	}
	var conditions []clientv3.Cmp
	for i := range t.If {
		conditions = append(conditions, toEtcdCmp(&t.If[i]))
	}
	resp, err := c.kv.Txn(ctx).If(conditions...).Then(toEtcdOps(then)...).Else(toEtcdOps(t.Else)...).Commit()
	if err != nil {
		return err
	}
	t.Held = resp.Succeeded
	op.Store = resp.Header.Revision
	for i, r := range resp.Responses {
		a := t.Taken()[i]
		if t.Held {
			a = then[i]
		}
		answer, changed := c.convertResponse(&a, r, op.Store)
		if changed {
			op.Revision = op.Store
		}
		t.Answers = append(t.Answers, answer)
	}
	return nil
}

// convertResponse converts the response to one action of a transaction. changed reports whether the action modified the
// store.
func (c *etcdClient) convertResponse(
	a *history.Action, r *pb.ResponseOp, store int64,
) (answer history.Answer, changed bool) {
	switch a.Do {
	case history.Put:
		c.seen.record(a.Key, a.Value, store, store)
		return answer, true
	case history.Delete:
		n := r.GetResponseDeleteRange().Deleted
		return history.Answer{Count: n}, n > 0
	}
	got := r.GetResponseRange()
	return history.Answer{Keys: c.convertKeys(got.Kvs, store), Count: got.Count}, false
}

// convertKeys converts etcd's key-value pairs, and records them as seen.
func (c *etcdClient) convertKeys(kvs []*mvccpb.KeyValue, store int64) (all []history.KV) {
	for _, kv := range kvs {
		all = append(all, history.KV{
			Key: string(kv.Key), Value: string(kv.Value), Created: kv.CreateRevision, Modified: kv.ModRevision,
			Version: kv.Version, Lease: kv.Lease,
		})
		c.seen.record(string(kv.Key), string(kv.Value), kv.ModRevision, store)
	}
	return all
}

func rangeOptions(a *history.Action, serializable bool) (all []clientv3.OpOption) {
	if a.Prefix {
		all = append(all, clientv3.WithRange(clientv3.GetPrefixRangeEnd(a.Key)))
	}
	if a.Do != history.Get {
		return all
	}
	if serializable {
		all = append(all, clientv3.WithSerializable())
	}
	return append(all, clientv3.WithLimit(a.Limit), clientv3.WithRev(a.At))
}

func toEtcdOps(actions []history.Action) (all []clientv3.Op) {
	for i := range actions {
		switch a := &actions[i]; a.Do {
		case history.Put:
			all = append(all, clientv3.OpPut(a.Key, a.Value, clientv3.WithLease(clientv3.LeaseID(a.Lease))))
		case history.Delete:
			all = append(all, clientv3.OpDelete(a.Key, rangeOptions(a, false)...))
		default:
			all = append(all, clientv3.OpGet(max(a.Key, a.Start), rangeOptions(a, false)...))
		}
	}
	return all
}

func toEtcdCmp(c *history.Compare) clientv3.Cmp {
	if c.Prefix {
		one := *c
		one.Prefix = false
		return toEtcdCmp(&one).WithPrefix()
	}
	switch c.What {
	case history.ValueOf:
		return clientv3.Compare(clientv3.Value(c.Key), c.Is, c.Value)
	case history.VersionOf:
		return clientv3.Compare(clientv3.Version(c.Key), c.Is, c.Number)
	case history.CreatedOf:
		return clientv3.Compare(clientv3.CreateRevision(c.Key), c.Is, c.Number)
	}
	return clientv3.Compare(clientv3.ModRevision(c.Key), c.Is, c.Number)
}

// doLeaseOp carries out an operation on a lease. It calls the API directly, because etcd's client would choose the
// lease's ID itself, and repeat a grant whose outcome is unknown.
func (c *etcdClient) doLeaseOp(ctx context.Context, op *reckon.Op) error {
	api := pb.NewLeaseClient(c.kv.ActiveConnection())
	switch op.Verb {
	case history.Grant:
		resp, err := api.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: op.Lease, TTL: op.TTL})
		if err != nil {
			return err
		}
		op.TTL = resp.TTL
		op.Store = resp.Header.Revision
		if op.Key != "" {
			return c.sessions.keep(c.kv, clientv3.LeaseID(op.Lease))
		}
	case history.Revoke:
		var session bool
		op.Lapsed, session = c.sessions.end(clientv3.LeaseID(op.Lease))
		resp, err := api.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: op.Lease})
		if session && errors.Is(rpctypes.Error(err), rpctypes.ErrLeaseNotFound) {
			return c.finishExpiredRevoke(ctx, op, err)
		}
		if err != nil {
			return err
		}
		op.Store = resp.Header.Revision
	default:
		return keepAlive(ctx, api, op)
	}
	return nil
}

func keepAlive(ctx context.Context, api pb.LeaseClient, op *reckon.Op) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := api.LeaseKeepAlive(ctx)
	if err != nil {
		return err
	}
	if err := stream.Send(&pb.LeaseKeepAliveRequest{ID: op.Lease}); err != nil {
		return err
	}
	resp, err := stream.Recv()
	switch {
	case err != nil:
		return err
	case resp.TTL <= 0: // etcd reports an unknown lease this way
		return rpctypes.ErrLeaseNotFound
	}
	op.TTL = resp.TTL
	op.Store = resp.Header.Revision
	return nil
}

// memberClient returns a client that uses only that member.
func (c *etcdClient) memberClient(member string) (*etcdClient, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if one, ok := c.memberClients[member]; ok {
		return one, nil
	}
	for _, m := range c.members {
		if m.Name != member {
			continue
		}
		kv, err := newEtcdClient([]reckon.Member{m}, c.dial, c.tls, c.options)
		if err != nil {
			return nil, err
		}
		one := &etcdClient{kv: kv, serializable: c.serializable, seen: c.seen}
		c.memberClients[member] = one
		return one, nil
	}
	return nil, fmt.Errorf("%s is no member that this client uses", member)
}
