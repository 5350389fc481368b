package model

import (
	"bytes"
	"cmp"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// An execution is the model's run of one request on keys.
//
// Its methods take the store's answer, which may be nil, to copy what the API leaves open: the IDs and the term of a
// header, and the order of ties.
type execution struct {
	store  *store
	base   int64 // the store's revision before the request
	before state // all conditions see this state, also nested ones
	now    state
	events []*mvccpb.Event

	// refusals has the reasons to refuse the request that follow from the keys. If there is one, the response and the
	// events mean nothing.
	refusals []etcdapi.Refusal
	// The request also needs these revisions and leases, of which the history does not say whether they existed.
	pastRevisions, leases []int64
}

// execute runs the request on the state at the revision base, and returns the response.
func (s *store) execute(op *pb.RequestOp, base int64, got proto.Message) (*execution, proto.Message) {
	before := s.stateAt(base)
	e := &execution{store: s, base: base, before: before, now: before}
	response := unwrap(e.apply(op, got))
	if t, ok := response.(*pb.TxnResponse); ok {
		t.Header = e.header(got)
	}
	return e, response
}

// unwrap returns the response within a part of a transaction's answer, or nil.
func unwrap(op *pb.ResponseOp) proto.Message {
	switch r := op.GetResponse().(type) {
	case *pb.ResponseOp_ResponseRange:
		return r.ResponseRange
	case *pb.ResponseOp_ResponsePut:
		return r.ResponsePut
	case *pb.ResponseOp_ResponseDeleteRange:
		return r.ResponseDeleteRange
	case *pb.ResponseOp_ResponseTxn:
		return r.ResponseTxn
	}
	return nil
}

func (e *execution) apply(op *pb.RequestOp, got proto.Message) *pb.ResponseOp {
	want := new(pb.ResponseOp)
	switch r := op.GetRequest().(type) {
	case *pb.RequestOp_RequestRange:
		want.Response = &pb.ResponseOp_ResponseRange{ResponseRange: e.read(r.RequestRange, got)}
	case *pb.RequestOp_RequestPut:
		want.Response = &pb.ResponseOp_ResponsePut{ResponsePut: e.put(r.RequestPut, got)}
	case *pb.RequestOp_RequestDeleteRange:
		want.Response = &pb.ResponseOp_ResponseDeleteRange{ResponseDeleteRange: e.delete(r.RequestDeleteRange, got)}
	case *pb.RequestOp_RequestTxn:
		want.Response = &pb.ResponseOp_ResponseTxn{ResponseTxn: e.transact(r.RequestTxn, got)}
	}
	return want
}

// header returns the header of a response at this point. All changes of a request share the next revision.
func (e *execution) header(got proto.Message) *pb.ResponseHeader {
	return headerAt(e.base+int64(min(1, len(e.events))), got)
}

func headerAt(revision int64, got proto.Message) *pb.ResponseHeader {
	h := etcdapi.HeaderOf(got)
	return &pb.ResponseHeader{
		Revision: revision, ClusterId: h.GetClusterId(), MemberId: h.GetMemberId(), RaftTerm: h.GetRaftTerm(),
	}
}

func (e *execution) change(event *mvccpb.Event) {
	e.events = append(e.events, event)
	e.now = e.now.after(event)
}

func (e *execution) put(r *pb.PutRequest, got proto.Message) *pb.PutResponse {
	old := e.now.get(r.Key)
	if old == nil && (r.IgnoreValue || r.IgnoreLease) {
		e.refusals = append(e.refusals, etcdapi.KeyNotFound)
	}
	if r.Lease != 0 {
		e.leases = append(e.leases, r.Lease)
	}
	kv := &mvccpb.KeyValue{
		Key: r.Key, Value: r.Value, Lease: r.Lease, Version: old.GetVersion() + 1,
		CreateRevision: cmp.Or(old.GetCreateRevision(), e.base+1), ModRevision: e.base + 1,
	}
	if r.IgnoreValue {
		kv.Value = old.GetValue()
	}
	if r.IgnoreLease {
		kv.Lease = old.GetLease()
	}
	e.change(&mvccpb.Event{Kv: kv})
	want := &pb.PutResponse{Header: e.header(got)}
	if r.PrevKv {
		want.PrevKv = old
	}
	return want
}

func (e *execution) delete(r *pb.DeleteRangeRequest, got proto.Message) *pb.DeleteRangeResponse {
	deleted := e.now.inRange(r.Key, r.RangeEnd)
	for _, kv := range deleted {
		e.change(deletion(kv.Key, e.base+1))
	}
	want := &pb.DeleteRangeResponse{Header: e.header(got), Deleted: int64(len(deleted))}
	if r.PrevKv {
		want.PrevKvs = deleted
	}
	return want
}

func (e *execution) transact(r *pb.TxnRequest, got proto.Message) *pb.TxnResponse {
	want := &pb.TxnResponse{Succeeded: true}
	branch := r.Success
	if slices.ContainsFunc(r.Compare, func(c *pb.Compare) bool { return !holds(c, e.before) }) {
		want.Succeeded = false
		branch = r.Failure
	}
	answer, _ := got.(*pb.TxnResponse)
	for i, op := range branch {
		var part proto.Message
		if i < len(answer.GetResponses()) {
			part = unwrap(answer.Responses[i])
		}
		want.Responses = append(want.Responses, e.apply(op, part))
	}
	want.Header = headerAt(0, got) // etcd gives a nested transaction no revision
	return want
}

// holds reports whether the condition is true of every key in its range. If there is none, numbers count as 0, and a
// comparison of values fails.
func holds(c *pb.Compare, s state) bool {
	keys := s.inRange(c.Key, c.RangeEnd)
	if len(keys) == 0 {
		return c.Target != pb.Compare_VALUE && holdsFor(c, &mvccpb.KeyValue{})
	}
	return !slices.ContainsFunc(keys, func(kv *mvccpb.KeyValue) bool { return !holdsFor(c, kv) })
}

func holdsFor(c *pb.Compare, kv *mvccpb.KeyValue) bool {
	var sign int
	switch c.Target {
	case pb.Compare_VERSION:
		sign = cmp.Compare(kv.Version, c.GetVersion())
	case pb.Compare_CREATE:
		sign = cmp.Compare(kv.CreateRevision, c.GetCreateRevision())
	case pb.Compare_MOD:
		sign = cmp.Compare(kv.ModRevision, c.GetModRevision())
	case pb.Compare_VALUE:
		sign = bytes.Compare(kv.Value, c.GetValue())
	case pb.Compare_LEASE:
		sign = cmp.Compare(kv.Lease, c.GetLease())
	}
	switch c.Result {
	case pb.Compare_EQUAL:
		return sign == 0
	case pb.Compare_GREATER:
		return sign > 0
	case pb.Compare_LESS:
		return sign < 0
	}
	return sign != 0
}

func (e *execution) read(r *pb.RangeRequest, got proto.Message) *pb.RangeResponse {
	s := e.now
	if r.Revision > e.base {
		e.refusals = append(e.refusals, etcdapi.FutureRevision)
	} else if r.Revision > 0 {
		e.pastRevisions = append(e.pastRevisions, r.Revision)
		s = e.store.stateAt(r.Revision)
	}
	keys := s.inRange(r.Key, r.RangeEnd)
	want := &pb.RangeResponse{Header: e.header(got), Count: int64(len(keys))} // it ignores the filters and the limit
	if r.CountOnly {
		return want
	}
	keys = keys.filter(func(kv *mvccpb.KeyValue) bool {
		return isWithin(kv.ModRevision, r.MinModRevision, r.MaxModRevision) &&
			isWithin(kv.CreateRevision, r.MinCreateRevision, r.MaxCreateRevision)
	})
	answer, _ := got.(*pb.RangeResponse)
	sortKeys(keys, r, answer.GetKvs())
	if r.Limit > 0 && int64(len(keys)) > r.Limit {
		keys = keys[:r.Limit]
		want.More = true
	}
	for i, kv := range keys {
		if r.KeysOnly {
			keys[i] = proto.CloneOf(kv)
			keys[i].Value = nil
		}
	}
	want.Kvs = keys
	return want
}

// isWithin reports whether the revision passes a filter. A bound of 0 is none.
func isWithin(revision, low, high int64) bool {
	return revision >= low && (high == 0 || revision <= high)
}

// sortKeys sorts the keys as the request asks. Ties get the order that they have in the answer, and those that it lacks
// come last.
func sortKeys(keys state, r *pb.RangeRequest, answer []*mvccpb.KeyValue) {
	position := func(kv *mvccpb.KeyValue) int {
		if i := slices.IndexFunc(answer, func(a *mvccpb.KeyValue) bool { return bytes.Equal(a.Key, kv.Key) }); i >= 0 {
			return i
		}
		return len(answer)
	}
	slices.SortStableFunc(keys, func(a, b *mvccpb.KeyValue) int {
		sign := compareBy(r.SortTarget, a, b)
		switch {
		case sign == 0:
			return position(a) - position(b)
		case r.SortOrder == pb.RangeRequest_DESCEND:
			return -sign
		}
		return sign
	})
}

func compareBy(target pb.RangeRequest_SortTarget, a, b *mvccpb.KeyValue) int {
	switch target {
	case pb.RangeRequest_VERSION:
		return cmp.Compare(a.Version, b.Version)
	case pb.RangeRequest_CREATE:
		return cmp.Compare(a.CreateRevision, b.CreateRevision)
	case pb.RangeRequest_MOD:
		return cmp.Compare(a.ModRevision, b.ModRevision)
	case pb.RangeRequest_VALUE:
		return bytes.Compare(a.Value, b.Value)
	}
	return bytes.Compare(a.Key, b.Key)
}
