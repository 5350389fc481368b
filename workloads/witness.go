package workloads

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
)

// This file records what etcd answers to a client, through gRPC interceptors. Package answers checks the record.

// A witness records the answers to one client. It sees every attempt of a request, and ignores those that fail.
type witness struct {
	Client string
	Nodes  map[netip.Addr]string // their names
	Now    func() time.Duration
	// Record gets each answer as a line, before the client does. It must be safe for concurrent use.
	Record func(line []byte)
}

// DialOptions returns the options that make a connection report to the witness.
func (w *witness) DialOptions() []grpc.DialOption {
	return []grpc.DialOption{grpc.WithChainUnaryInterceptor(w.unary), grpc.WithChainStreamInterceptor(w.stream)}
}

// record completes the answer and records it. from may be nil.
func (w *witness) record(a answers.Answer, from *peer.Peer) {
	a.Client = w.Client
	a.Return = w.Now()
	if from != nil && from.Addr != nil {
		address, _ := netip.ParseAddrPort(from.Addr.String()) // otherwise the node stays unknown
		a.Node = w.Nodes[address.Addr()]
	}
	w.Record(a.Line())
}

func (w *witness) unary(
	ctx context.Context, method string, request, response any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	call := w.Now()
	if r, ok := request.(*pb.LeaseRevokeRequest); ok {
		w.record(answers.Answer{Kind: answers.Revoking, Call: call, Lease: r.ID}, nil)
	}
	var from peer.Peer
	if err := invoke(ctx, method, request, response, cc, append(options, grpc.Peer(&from))...); err != nil {
		return err
	}
	if a, ok := unaryAnswer(request, response); ok {
		a.Call = call
		w.record(a, &from)
	}
	return nil
}

// unaryAnswer converts a response. ok is false if nothing is promised of it, as of a serializable read.
func unaryAnswer(request, response any) (a answers.Answer, ok bool) {
	switch r := response.(type) {
	case *pb.RangeResponse:
		q := request.(*pb.RangeRequest)
		a = answers.Answer{Kind: answers.Read, Store: r.GetHeader().GetRevision(), Ranges: readRange(q, r)}
		return a, !q.Serializable
	case *pb.TxnResponse:
		return txnAnswer(request.(*pb.TxnRequest), r)
	case *pb.LeaseGrantResponse:
		return answers.Answer{Kind: answers.Renewed, Lease: r.ID, TTL: r.TTL}, true
	}
	return a, false
}

// txnAnswer converts the branch that a transaction took.
func txnAnswer(q *pb.TxnRequest, r *pb.TxnResponse) (a answers.Answer, ok bool) {
	a = answers.Answer{Kind: answers.Read, Store: r.GetHeader().GetRevision()}
	a.If = conditionsOf(q)
	a.Held = len(a.If) > 0 && r.Succeeded
	branch := q.Failure
	if r.Succeeded {
		branch = q.Success
	}
	for i, op := range branch {
		var response *pb.ResponseOp // a missing one counts as empty
		if i < len(r.Responses) {
			response = r.Responses[i]
		}
		if put := op.GetRequestPut(); put != nil {
			kv := &mvccpb.KeyValue{Key: put.Key, Value: put.Value, Lease: put.Lease, ModRevision: a.Store}
			a.Kind = answers.Wrote
			a.Keys = append(a.Keys, keyOf(kv))
		}
		if response.GetResponseDeleteRange().GetDeleted() > 0 {
			a.Kind = answers.Wrote
		}
		if get := op.GetRequestRange(); get != nil {
			a.Ranges = append(a.Ranges, readRange(get, response.GetResponseRange())...)
		}
	}
	if a.Kind == answers.Wrote {
		a.Ranges = nil // they saw a part of the transaction, which is no revision
		return a, true
	}
	isSerializable := func(op *pb.RequestOp) bool { return op.GetRequestRange().GetSerializable() }
	return a, !slices.ContainsFunc(branch, isSerializable)
}

// The comparisons that the check can evaluate.
var (
	targets = map[pb.Compare_CompareTarget]history.What{
		pb.Compare_VERSION: history.VersionOf, pb.Compare_CREATE: history.CreatedOf,
		pb.Compare_MOD: history.ModifiedOf, pb.Compare_VALUE: history.ValueOf,
	}
	operators = map[pb.Compare_CompareResult]string{
		pb.Compare_EQUAL: "=", pb.Compare_NOT_EQUAL: "!=", pb.Compare_LESS: "<", pb.Compare_GREATER: ">",
	}
)

// conditionsOf returns the transaction's conditions, or none if the check cannot evaluate one. The history has no
// leases, and its abridged values have no order.
func conditionsOf(q *pb.TxnRequest) (all []answers.Condition) {
	for _, c := range q.Compare {
		what := targets[c.Target]
		is := operators[c.Result]
		ordersValues := what == history.ValueOf && (is == "<" || is == ">")
		if what == "" || ordersValues {
			return nil
		}
		all = append(all, answers.Condition{End: string(c.RangeEnd),
			Key: string(c.Key), What: what, Is: is, Value: history.Abridge(string(c.GetValue())),
			Number: cmp.Or(c.GetVersion(), c.GetCreateRevision(), c.GetModRevision())})
	}
	return all
}

// readRange returns the range that was read, or none if the request has options that the check does not model.
func readRange(q *pb.RangeRequest, r *pb.RangeResponse) []answers.Range {
	isFiltered := q.MaxModRevision != 0 || q.MinCreateRevision != 0 || q.MaxCreateRevision != 0
	isSorted := q.SortOrder != pb.RangeRequest_NONE || q.SortTarget != pb.RangeRequest_KEY
	if q.CountOnly || q.Limit != 0 || isFiltered || isSorted {
		return nil
	}
	read := answers.Range{
		Key: string(q.Key), End: string(q.RangeEnd), At: q.Revision, Since: q.MinModRevision, KeysOnly: q.KeysOnly,
	}
	for _, kv := range r.GetKvs() {
		read.Keys = append(read.Keys, keyOf(kv))
	}
	return []answers.Range{read}
}

func keyOf(kv *mvccpb.KeyValue) answers.Key {
	return answers.Key{Lease: kv.GetLease(),
		Key: string(kv.GetKey()), Value: history.Abridge(string(kv.GetValue())),
		Revision: kv.GetModRevision(), Version: kv.GetVersion(), Created: kv.GetCreateRevision()}
}

func (w *witness) stream(
	ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer,
	options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	opened := w.Now()
	s, err := open(ctx, desc, cc, method, options...)
	if err != nil {
		return nil, err
	}
	return &stream{ClientStream: s, witness: w, opened: opened}, nil
}

// A stream carries watches, or renewals of a lease. A renewal counts as sent when its stream was opened. That is exact
// for workers, which open a stream for each, and otherwise only makes the check more lenient.
type stream struct {
	grpc.ClientStream
	witness *witness
	opened  time.Duration

	mu        sync.Mutex
	requested []answers.Range // the watches that etcd has yet to confirm, which it does in order
}

func (s *stream) SendMsg(message any) error {
	request, _ := message.(*pb.WatchRequest)
	if c := request.GetCreateRequest(); c != nil {
		s.mu.Lock()
		s.requested = append(s.requested, answers.Range{Key: string(c.Key), End: string(c.RangeEnd), Since: c.StartRevision})
		s.mu.Unlock()
	}
	return s.ClientStream.SendMsg(message)
}

func (s *stream) RecvMsg(message any) error {
	if err := s.ClientStream.RecvMsg(message); err != nil {
		return err
	}
	var a answers.Answer
	var ok bool
	switch r := message.(type) {
	case *pb.LeaseKeepAliveResponse:
		a = answers.Answer{Kind: answers.Renewed, Lease: r.ID, TTL: r.TTL}
		ok = r.TTL > 0
	case *pb.WatchResponse:
		a = s.watchAnswer(r)
		ok = !r.Canceled
	}
	if ok {
		a.Call = s.opened
		from, _ := peer.FromContext(s.Context())
		s.witness.record(a, from)
	}
	return nil
}

func (s *stream) watchAnswer(r *pb.WatchResponse) answers.Answer {
	a := answers.Answer{Kind: answers.Progress, Watch: r.WatchId, Store: r.GetHeader().GetRevision()}
	if r.Created {
		s.mu.Lock()
		defer s.mu.Unlock()
		first := min(1, len(s.requested))
		a.Kind = answers.Created
		a.Ranges = s.requested[:first]
		s.requested = s.requested[first:]
	}
	for _, e := range r.Events {
		key := keyOf(e.Kv)
		key.Deleted = e.Type == mvccpb.Event_DELETE
		a.Kind = answers.Events
		a.Keys = append(a.Keys, key)
	}
	return a
}
