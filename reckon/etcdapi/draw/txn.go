package draw

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
)

// maxDepth is how deep transactions nest. The request itself has depth 1.
const maxDepth = 3

// writes has the keys that a transaction may put and delete. etcd refuses one that may put a key and also change it
// elsewhere.
type writes struct{ put, deleted keySet }

// writingTxn returns a transaction that etcd must send through its log.
func (s *Source) writingTxn() *pb.TxnRequest {
	for {
		t, w := s.nestedTxn(1, writes{})
		if w != (writes{}) {
			return t
		}
	}
}

// nestedTxn returns a transaction that does not conflict with the writes outside it, and adds its own to them.
func (s *Source) nestedTxn(depth int, outside writes) (*pb.TxnRequest, writes) {
	success, ofSuccess := s.branch(depth, outside)
	failure, ofFailure := s.branch(depth, outside)
	t := &pb.TxnRequest{Compare: s.conditions(), Success: success, Failure: failure}
	return t, writes{ofSuccess.put | ofFailure.put, ofSuccess.deleted | ofFailure.deleted}
}

func (s *Source) branch(depth int, w writes) (ops []*pb.RequestOp, _ writes) {
	for range s.rng.IntN(4) {
		key := span{first: s.rng.IntN(keyCount)}
		deleted := s.deletedKeys()
		switch n := s.rng.IntN(20); {
		case n < 8 && key.keys()&(w.put|w.deleted) == 0:
			w.put |= key.keys()
			ops = append(ops, etcdapi.AsOp(s.put(key.first)))
		case n == 8 && deleted.keys()&w.put == 0:
			w.deleted |= deleted.keys()
			ops = append(ops, etcdapi.AsOp(s.deleteRange(deleted)))
		case n >= 15 && depth < maxDepth:
			var t *pb.TxnRequest
			t, w = s.nestedTxn(depth+1, w)
			ops = append(ops, etcdapi.AsOp(t))
		default:
			r := s.rangeInTxn(s.oneIn(4))
			if s.setup.Avoids(etcdapi.PastReadInWrite) {
				r.Revision = 0
			}
			ops = append(ops, etcdapi.AsOp(r))
		}
	}
	return ops, w
}

func (s *Source) rangeInTxn(serializable bool) *pb.RangeRequest {
	r := s.singleRange(serializable)
	if s.setup.Avoids(etcdapi.NegativeRevision) {
		r.Revision = max(0, r.Revision)
	}
	return r
}

// readingTxn returns a transaction of ranges. It is linearizable if any of them is, in either branch.
func (s *Source) readingTxn(serializable bool) *pb.TxnRequest {
	t := &pb.TxnRequest{Compare: s.conditions()}
	add := func(r *pb.RangeRequest) {
		branch := pick(s, &t.Success, &t.Failure)
		*branch = append(*branch, etcdapi.AsOp(r))
	}
	for range s.rng.IntN(4) {
		add(s.rangeInTxn(serializable || s.oneIn(2)))
	}
	if !serializable {
		add(s.rangeInTxn(false))
	}
	return t
}

func (s *Source) conditions() (all []*pb.Compare) {
	for range pick(s, 0, 1, 1, 1, 2, 3) {
		all = append(all, s.condition())
	}
	return all
}

func (s *Source) condition() *pb.Compare {
	c := &pb.Compare{
		Target: pb.Compare_CompareTarget(s.rng.IntN(len(pb.Compare_CompareTarget_name))),
		Result: pb.Compare_CompareResult(s.rng.IntN(len(pb.Compare_CompareResult_name))),
	}
	keys := span{first: s.rng.IntN(keyCount)}
	if s.oneIn(3) {
		keys = s.readKeys(keyCount)
	}
	c.Key, c.RangeEnd = s.bounds(keys)
	seen := s.keys[keys.first]
	if s.oneIn(8) {
		seen = keyState{} // as of a key that does not exist
	}
	switch c.Target {
	case pb.Compare_VERSION:
		c.TargetUnion = &pb.Compare_Version{Version: s.near(seen.version)}
	case pb.Compare_CREATE:
		c.TargetUnion = &pb.Compare_CreateRevision{CreateRevision: s.near(seen.created)}
	case pb.Compare_MOD:
		c.TargetUnion = &pb.Compare_ModRevision{ModRevision: s.near(seen.modified)}
	case pb.Compare_VALUE:
		c.TargetUnion = &pb.Compare_Value{Value: []byte(history.Abridge(seen.value))}
	case pb.Compare_LEASE:
		c.TargetUnion = &pb.Compare_Lease{Lease: s.near(seen.lease)}
	}
	return c
}
