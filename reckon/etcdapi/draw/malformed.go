package draw

import (
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// maxTestedTxnOps is the highest --max-txn-ops that requests reach.
const maxTestedTxnOps = 1024

// malformedRequest returns a request that etcd must refuse whatever its data is, or one just within a limit.
func (s *Source) malformedRequest() (etcdapi.Method, proto.Message) {
	switch n := s.rng.IntN(12); {
	case n == 0:
		return etcdapi.MethodGrant, &pb.LeaseGrantRequest{ID: s.ungrantedID(), TTL: etcdapi.MaxTTL + 1}
	case n == 1 && s.setup.AllAtLeast("3.7"):
		return etcdapi.MethodRangeStream, s.unsupportedStream()
	case n == 2 && s.setup.MaxTxnOps > 0 && s.setup.MaxTxnOps <= maxTestedTxnOps:
		return etcdapi.MethodTxn, s.txnAtLimit()
	case n == 3:
		return etcdapi.MethodTxn, s.txnOf(pick(s,
			&pb.RequestOp{}, etcdapi.AsOp(&pb.TxnRequest{Compare: []*pb.Compare{{}}})))
	case n < 7:
		return etcdapi.MethodTxn, s.conflictingTxn()
	}
	method, request := s.malformedOp()
	if s.oneIn(2) {
		return etcdapi.MethodTxn, s.txnOf(s.maybeNested(etcdapi.AsOp(request)))
	}
	return method, request
}

func (s *Source) malformedOp() (etcdapi.Method, proto.Message) {
	key := s.key(s.rng.IntN(keyCount))
	switch n := s.rng.IntN(7); {
	case n == 0:
		return etcdapi.MethodPut, &pb.PutRequest{Value: s.uniqueValue()}
	case n == 1:
		return etcdapi.MethodPut, &pb.PutRequest{Key: key, Value: s.uniqueValue(), IgnoreValue: true}
	case n == 2:
		return etcdapi.MethodPut, &pb.PutRequest{Key: key, Lease: s.someLease().id, IgnoreLease: true}
	case n == 3:
		return etcdapi.MethodDeleteRange, &pb.DeleteRangeRequest{}
	case n == 4 && s.setup.AllAtLeast("3.6"): // earlier versions do not check these two fields
		order := pb.RangeRequest_SortOrder(len(pb.RangeRequest_SortOrder_name))
		return etcdapi.MethodRange, &pb.RangeRequest{Key: key, SortOrder: order}
	case n == 5 && s.setup.AllAtLeast("3.6"):
		target := pb.RangeRequest_SortTarget(len(pb.RangeRequest_SortTarget_name))
		return etcdapi.MethodRange, &pb.RangeRequest{Key: key, SortTarget: target}
	}
	return etcdapi.MethodRange, &pb.RangeRequest{}
}

func (s *Source) unsupportedStream() *pb.RangeRequest {
	r := &pb.RangeRequest{Key: s.key(0)}
	switch s.rng.IntN(4) {
	case 0:
		r.SortOrder = pb.RangeRequest_DESCEND
	case 1:
		r.SortOrder = pb.RangeRequest_ASCEND
		r.SortTarget = pb.RangeRequest_VALUE
	case 2:
		*pick(s, &r.MinModRevision, &r.MaxModRevision, &r.MinCreateRevision, &r.MaxCreateRevision) = s.revision
	default:
		r.Key = nil
	}
	return r
}

// txnOf returns a transaction with the operations in one of its branches.
func (s *Source) txnOf(ops ...*pb.RequestOp) *pb.TxnRequest {
	if s.oneIn(2) {
		return &pb.TxnRequest{Success: ops}
	}
	return &pb.TxnRequest{Failure: ops}
}

func (s *Source) maybeNested(op *pb.RequestOp) *pb.RequestOp {
	if s.oneIn(2) {
		return etcdapi.AsOp(s.txnOf(op))
	}
	return op
}

// conflictingTxn returns a transaction that puts a key, and also puts or deletes it. The other operation comes first,
// because etcd does not notice a nested deletion that follows a nested put.
func (s *Source) conflictingTxn() *pb.TxnRequest {
	keys := s.deletedKeys()
	newPut := func() *pb.RequestOp {
		return etcdapi.AsOp(&pb.PutRequest{Key: s.key(keys.first), Value: s.uniqueValue()})
	}
	other := pick(s, newPut(), etcdapi.AsOp(s.deleteRange(keys)))
	return s.txnOf(s.maybeNested(other), s.maybeNested(newPut()))
}

// txnAtLimit returns a transaction with as many parts as etcd allows, or with one more.
func (s *Source) txnAtLimit() *pb.TxnRequest {
	parts := s.setup.MaxTxnOps + s.rng.IntN(2)
	isNested := s.oneIn(3)
	if isNested {
		parts-- // the outer transaction takes one
	}
	read := etcdapi.AsOp(&pb.RangeRequest{Key: s.key(0), CountOnly: true})
	t := s.txnOf(slices.Repeat([]*pb.RequestOp{read}, parts)...)
	if s.oneIn(3) {
		t = &pb.TxnRequest{Compare: slices.Repeat([]*pb.Compare{s.condition()}, parts)}
	}
	if isNested {
		return s.txnOf(etcdapi.AsOp(t))
	}
	return t
}
