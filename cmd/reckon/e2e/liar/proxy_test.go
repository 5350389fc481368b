// Package liar is a proxy in front of an honest etcd that answers some requests wrongly, for tests
// of the checks. The caller chooses the kind of lie and how often it is told; a seed determines
// which requests are affected.
package liar

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
)

// A Lie is a way to answer wrongly.
type Lie string

// The lies.
const (
	Honest         Lie = ""
	DropWrite      Lie = "acknowledges a write without carrying it out"
	Stale          Lie = "answers a read as the key was before"
	OtherKey       Lie = "answers a read with another key's value"
	HalfTxn        Lie = "carries out a transaction without its last write"
	GrantTwice     Lie = "tells a client that it holds a lock that another holds"
	KeepRevoked    Lie = "acknowledges that a lease was revoked, and keeps it"
	DropEvent      Lie = "leaves out a watch event"
	DuplicateEvent Lie = "sends a watch event twice"
	ReorderEvents  Lie = "sends watch events in another order"
	InventEvent    Lie = "sends a watch event of a change that never was"
)

// Lies lists them.
var Lies = []Lie{DropWrite, Stale, OtherKey, HalfTxn, GrantTwice, KeepRevoked, DropEvent, DuplicateEvent, ReorderEvents, InventEvent}

// A Proxy passes requests of the KV, Lease and Watch services on.
type Proxy struct {
	pb.UnimplementedKVServer
	pb.UnimplementedLeaseServer
	pb.UnimplementedWatchServer

	lie  Lie
	rate float64
	kv   pb.KVClient
	ls   pb.LeaseClient
	ws   pb.WatchClient

	mu     sync.Mutex
	rng    *rand.Rand
	told   int
	newest int64                        // revision that was answered
	before map[string]*pb.RangeResponse // by key: the value before the last change
	last   map[string]*pb.RangeResponse
	other  *mvccpb.KeyValue
}

// New returns a proxy in front of the server behind conn, which lies in a share rate of the
// requests that the lie applies to.
func New(conn *grpc.ClientConn, lie Lie, rate float64, seed uint64) *Proxy {
	return &Proxy{
		lie: lie, rate: rate, kv: pb.NewKVClient(conn), ls: pb.NewLeaseClient(conn), ws: pb.NewWatchClient(conn),
		rng: rand.New(rand.NewPCG(seed, 7)), before: map[string]*pb.RangeResponse{}, last: map[string]*pb.RangeResponse{},
	}
}

// Serve serves clients until the listener is closed.
func (p *Proxy) Serve(l net.Listener) *grpc.Server {
	s := grpc.NewServer()
	pb.RegisterKVServer(s, p)
	pb.RegisterLeaseServer(s, p)
	pb.RegisterWatchServer(s, p)
	go func() { _ = s.Serve(l) }() // it ends when Stop is called
	return s
}

// Told returns how many lies were told.
func (p *Proxy) Told() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.told
}

// tell reports whether to tell the lie now. possible is asked under the lock, and only where the
// lie is the chosen one.
func (p *Proxy) tell(lie Lie, possible func() bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lie != lie || p.rng.Float64() >= p.rate || !possible() {
		return false
	}
	p.told++
	return true
}

func always() bool { return true }

func (p *Proxy) saw(h *pb.ResponseHeader) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.newest = max(p.newest, h.GetRevision())
}

// Range answers a read.
func (p *Proxy) Range(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	resp, err := p.kv.Range(ctx, r)
	if err != nil || len(r.RangeEnd) > 0 {
		return resp, err
	}
	p.saw(resp.Header)
	key := string(r.Key)
	var old *pb.RangeResponse
	if p.tell(Stale, func() bool { old = p.before[key]; return old != nil }) {
		resp = proto.CloneOf(resp)
		resp.Kvs = old.Kvs
		resp.Count = old.Count
		return resp, nil
	}
	var other []byte
	if p.tell(OtherKey, func() bool {
		if len(resp.Kvs) != 1 || p.other == nil || string(p.other.Key) == key {
			return false
		}
		other = p.other.Value
		return true
	}) {
		resp = proto.CloneOf(resp)
		resp.Kvs[0].Value = other
		return resp, nil
	}
	p.remember(key, resp)
	return resp, nil
}

// remember keeps the key's earlier value.
func (p *Proxy) remember(key string, resp *pb.RangeResponse) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(resp.Kvs) == 1 {
		p.other = resp.Kvs[0]
	}
	if last := p.last[key]; last != nil && (len(last.Kvs) != len(resp.Kvs) || len(last.Kvs) == 1 && last.Kvs[0].ModRevision != resp.Kvs[0].ModRevision) {
		p.before[key] = last
	}
	p.last[key] = resp
}

// Put carries out a write.
func (p *Proxy) Put(ctx context.Context, r *pb.PutRequest) (*pb.PutResponse, error) {
	if p.tell(DropWrite, always) {
		p.mu.Lock()
		defer p.mu.Unlock()
		return &pb.PutResponse{Header: &pb.ResponseHeader{Revision: p.newest + 1}}, nil
	}
	resp, err := p.kv.Put(ctx, r)
	p.saw(resp.GetHeader())
	return resp, err
}

// DeleteRange carries out a deletion.
func (p *Proxy) DeleteRange(ctx context.Context, r *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	return p.kv.DeleteRange(ctx, r)
}

// Txn carries out a transaction.
func (p *Proxy) Txn(ctx context.Context, r *pb.TxnRequest) (*pb.TxnResponse, error) {
	n := len(r.Success)
	if oldest := r.Success[max(0, n-1):]; n == 2 && oldest[0].GetRequestRange().GetSortTarget() == pb.RangeRequest_CREATE {
		return p.lock(ctx, r)
	}
	if n < 2 || r.Success[n-1].GetRequestPut() == nil || !p.tell(HalfTxn, always) {
		return p.kv.Txn(ctx, r)
	}
	half := proto.CloneOf(r)
	half.Success = half.Success[:n-1]
	resp, err := p.kv.Txn(ctx, half)
	if err == nil && resp.Succeeded {
		resp.Responses = append(resp.Responses, &pb.ResponseOp{Response: &pb.ResponseOp_ResponsePut{ResponsePut: &pb.PutResponse{Header: resp.Header}}})
	}
	return resp, err
}

// lock carries out the transaction by which a client enters a lock, and asks whose key there is the
// oldest (client/v3/concurrency, Mutex).
func (p *Proxy) lock(ctx context.Context, r *pb.TxnRequest) (*pb.TxnResponse, error) {
	resp, err := p.kv.Txn(ctx, r)
	if err != nil || !resp.Succeeded {
		return resp, err
	}
	key := r.Success[0].GetRequestPut().GetKey()
	holder := resp.Responses[1].GetResponseRange()
	if p.tell(GrantTwice, func() bool { return len(holder.Kvs) == 1 && string(holder.Kvs[0].Key) != string(key) }) {
		at := resp.Header.Revision
		holder.Kvs[0] = &mvccpb.KeyValue{Key: key, CreateRevision: at, ModRevision: at, Version: 1}
	}
	return resp, nil
}

// LeaseGrant grants a lease.
func (p *Proxy) LeaseGrant(ctx context.Context, r *pb.LeaseGrantRequest) (*pb.LeaseGrantResponse, error) {
	return p.ls.LeaseGrant(ctx, r)
}

// LeaseRevoke revokes a lease.
func (p *Proxy) LeaseRevoke(ctx context.Context, r *pb.LeaseRevokeRequest) (*pb.LeaseRevokeResponse, error) {
	if p.lie == KeepRevoked && p.hasKeys(ctx, r.ID) && p.tell(KeepRevoked, always) {
		go p.renew(context.WithoutCancel(ctx), r.ID)
		p.mu.Lock()
		defer p.mu.Unlock()
		return &pb.LeaseRevokeResponse{Header: &pb.ResponseHeader{Revision: p.newest}}, nil
	}
	return p.ls.LeaseRevoke(ctx, r)
}

// hasKeys reports whether keys are attached to the lease. Keeping a lease without keys changes no answer that a client
// gets. Most leases are such by the time of their revocation, because the holder of a lock first deletes its key.
func (p *Proxy) hasKeys(ctx context.Context, id int64) bool {
	resp, err := p.ls.LeaseTimeToLive(ctx, &pb.LeaseTimeToLiveRequest{ID: id, Keys: true})
	return err == nil && len(resp.Keys) > 0
}

// renew keeps a lease alive until the server is gone.
func (p *Proxy) renew(ctx context.Context, id int64) {
	stream, err := p.ls.LeaseKeepAlive(ctx)
	for err == nil {
		if err = stream.Send(&pb.LeaseKeepAliveRequest{ID: id}); err == nil {
			_, err = stream.Recv()
		}
	}
}

// LeaseKeepAlive forwards keep-alives.
func (p *Proxy) LeaseKeepAlive(s pb.Lease_LeaseKeepAliveServer) error {
	up, err := p.ls.LeaseKeepAlive(s.Context())
	if err != nil {
		return err
	}
	for {
		r, err := s.Recv()
		if err != nil {
			return err
		}
		if err := up.Send(r); err != nil {
			return err
		}
		resp, err := up.Recv()
		if err != nil {
			return err
		}
		if err := s.Send(resp); err != nil {
			return err
		}
	}
}

// Watch forwards a watch stream.
func (p *Proxy) Watch(s pb.Watch_WatchServer) error {
	up, err := p.ws.Watch(s.Context())
	if err != nil {
		return err
	}
	go func() {
		for {
			r, err := s.Recv()
			if err != nil || up.Send(r) != nil {
				_ = up.CloseSend()
				return
			}
		}
	}()
	var held *pb.WatchResponse // to be sent after the next message
	for {
		resp, err := up.Recv()
		if err != nil {
			return err
		}
		all := []*pb.WatchResponse{resp}
		if len(resp.Events) > 0 {
			all, held = p.distort(resp, held)
		}
		for _, r := range all {
			if err := s.Send(r); err != nil {
				return err
			}
		}
	}
}

// distort returns what is sent in place of a message with events, and what is held back.
func (p *Proxy) distort(resp, held *pb.WatchResponse) (all []*pb.WatchResponse, later *pb.WatchResponse) {
	if held != nil {
		return []*pb.WatchResponse{resp, held}, nil
	}
	n := len(resp.Events)
	switch {
	case p.tell(DropEvent, always):
		resp.Events = resp.Events[:n-1]
		if n == 1 {
			return nil, nil
		}
	case p.tell(DuplicateEvent, always):
		return []*pb.WatchResponse{resp, resp}, nil
	case p.tell(ReorderEvents, always):
		return nil, resp
	case p.tell(InventEvent, always):
		e := proto.CloneOf(resp.Events[n-1])
		e.Type = mvccpb.Event_PUT
		e.Kv.Value = fmt.Appendf(nil, "invented %d", e.Kv.ModRevision)
		e.Kv.Key = append(e.Kv.Key, '!')
		resp.Events = append(resp.Events, e)
	}
	return []*pb.WatchResponse{resp}, nil
}
