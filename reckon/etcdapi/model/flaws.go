package model

import (
	"math"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// flaws has the refusals that a request deserves whatever the data is. Any one of them is a right answer.
type flaws []etcdapi.Refusal

func (f *flaws) addIf(isFlawed bool, r etcdapi.Refusal) {
	if isFlawed {
		*f = append(*f, r)
	}
}

// flawsOf returns the flaws of the request. maxTxnOps is 0 if it is not known.
func flawsOf(x *etcdapi.Exchange, maxTxnOps int) (f flaws) {
	if maxTxnOps == 0 {
		maxTxnOps = math.MaxInt
	}
	if op := etcdapi.AsOp(x.Request); op != nil {
		f.addOp(op, maxTxnOps)
	}
	switch r := x.Request.(type) {
	case *pb.LeaseGrantRequest:
		f.addIf(r.TTL > etcdapi.MaxTTL, etcdapi.TTLTooLarge)
	case *pb.CompactionRequest: // the workload asks only for revisions that no store has
		f.addIf(r.Revision < 0, etcdapi.Compacted)
		f.addIf(r.Revision >= 0, etcdapi.FutureRevision)
	case *pb.RangeRequest:
		if x.Method == etcdapi.MethodRangeStream {
			f.addStream(r)
		}
	}
	return f
}

func (f *flaws) addStream(r *pb.RangeRequest) {
	isByKey := r.SortTarget == pb.RangeRequest_KEY && r.SortOrder == pb.RangeRequest_ASCEND
	f.addIf(r.SortOrder != pb.RangeRequest_NONE && !isByKey, etcdapi.StreamSorted)
	filters := r.MinModRevision | r.MaxModRevision | r.MinCreateRevision | r.MaxCreateRevision
	f.addIf(filters != 0, etcdapi.StreamFilters)
}

// addOp adds the flaws of a request that may have that many parts.
func (f *flaws) addOp(op *pb.RequestOp, allowedParts int) {
	switch r := op.GetRequest().(type) {
	case *pb.RequestOp_RequestRange:
		_, isOrder := pb.RangeRequest_SortOrder_name[int32(r.RequestRange.SortOrder)]
		_, isTarget := pb.RangeRequest_SortTarget_name[int32(r.RequestRange.SortTarget)]
		f.addIf(len(r.RequestRange.Key) == 0, etcdapi.EmptyKey)
		f.addIf(!isOrder || !isTarget, etcdapi.InvalidSort)
	case *pb.RequestOp_RequestPut:
		f.addIf(len(r.RequestPut.Key) == 0, etcdapi.EmptyKey)
		f.addIf(r.RequestPut.IgnoreValue && len(r.RequestPut.Value) > 0, etcdapi.ValueProvided)
		f.addIf(r.RequestPut.IgnoreLease && r.RequestPut.Lease != 0, etcdapi.LeaseProvided)
	case *pb.RequestOp_RequestDeleteRange:
		f.addIf(len(r.RequestDeleteRange.Key) == 0, etcdapi.EmptyKey)
	case *pb.RequestOp_RequestTxn:
		f.addTxn(r.RequestTxn, allowedParts)
	default:
		f.addIf(true, etcdapi.KeyNotFound)
	}
}

// addTxn adds the flaws of a transaction. Its longest list counts towards the limit, also for the nested ones.
func (f *flaws) addTxn(t *pb.TxnRequest, allowedParts int) {
	parts := max(len(t.Compare), len(t.Success), len(t.Failure))
	f.addIf(parts > allowedParts, etcdapi.TooManyOps)
	for _, c := range t.Compare {
		f.addIf(len(c.Key) == 0, etcdapi.EmptyKey)
	}
	for _, branch := range [][]*pb.RequestOp{t.Success, t.Failure} {
		var earlier []*pb.RequestOp
		for _, op := range branch {
			f.addOp(op, allowedParts-parts)
			writes := appendWrites(nil, op)
			for _, w := range writes {
				conflictsWithW := func(e *pb.RequestOp) bool { return overwrites(e, w) || overwrites(w, e) }
				f.addIf(slices.ContainsFunc(earlier, conflictsWithW), etcdapi.DuplicateKey)
			}
			earlier = append(earlier, writes...)
		}
	}
}

// appendWrites appends the puts and deletions of the request, in all of its branches.
func appendWrites(writes []*pb.RequestOp, op *pb.RequestOp) []*pb.RequestOp {
	if op.GetRequestPut() != nil || op.GetRequestDeleteRange() != nil {
		return append(writes, op)
	}
	for _, branch := range [][]*pb.RequestOp{op.GetRequestTxn().GetSuccess(), op.GetRequestTxn().GetFailure()} {
		for _, part := range branch {
			writes = appendWrites(writes, part)
		}
	}
	return writes
}

// overwrites reports whether put is a put, and the other write changes its key too.
func overwrites(other, put *pb.RequestOp) bool {
	p := put.GetRequestPut()
	if p == nil {
		return false
	}
	if d := other.GetRequestDeleteRange(); d != nil {
		return etcdapi.InRange(p.Key, d.Key, d.RangeEnd)
	}
	return slices.Equal(p.Key, other.GetRequestPut().GetKey())
}
