package draw

import (
	"math"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// A span is the keys from first up to end, without end. If end is 0, it is the first key alone.
type span struct{ first, end int }

// A keySet has a bit for each key.
type keySet uint16

func (s span) keys() keySet { return 1<<max(s.end, s.first+1) - 1<<s.first }

// bounds returns the key and the range end of a request.
func (s *Source) bounds(p span) (key, end []byte) {
	if p.end != 0 {
		end = s.key(p.end)
	}
	return s.key(p.first), end
}

// readKeys returns keys below the limit: one, some, all, or a range that ends before it begins.
func (s *Source) readKeys(limit int) span {
	first := s.rng.IntN(limit)
	switch n := s.rng.IntN(20); {
	case n < 5:
		return span{first: first}
	case n < 13:
		return span{first, first + 1 + s.rng.IntN(limit-first)}
	case n < 19:
		return span{0, limit}
	}
	return span{first, max(0, first-s.rng.IntN(2))}
}

// deletedKeys returns few keys, so that most keys exist most of the time.
func (s *Source) deletedKeys() span {
	p := span{first: s.rng.IntN(keyCount)}
	if s.oneIn(3) {
		p.end = min(keyCount, p.first+1+s.rng.IntN(4))
	}
	return p
}

func (s *Source) put(key int) *pb.PutRequest {
	p := &pb.PutRequest{Key: s.key(key), PrevKv: s.oneIn(2), IgnoreValue: s.oneIn(8), IgnoreLease: s.oneIn(6)}
	if !p.IgnoreValue && !s.oneIn(30) {
		p.Value = s.uniqueValue()
	}
	if !p.IgnoreLease && key >= firstLeasedKey {
		p.Lease = s.sometimes(2, s.someLease().id)
	}
	return p
}

func (s *Source) deleteRange(p span) *pb.DeleteRangeRequest {
	d := &pb.DeleteRangeRequest{PrevKv: s.oneIn(2)}
	d.Key, d.RangeEnd = s.bounds(p)
	return d
}

// plainRange returns a range without sorting and filters.
func (s *Source) plainRange() *pb.RangeRequest {
	r := &pb.RangeRequest{KeysOnly: s.oneIn(5), CountOnly: s.oneIn(10), Revision: s.sometimes(4, s.someRevision())}
	limit := keyCount
	if r.KeysOnly && s.setup.Avoids(etcdapi.KeysOnlyLease) {
		limit = firstLeasedKey
	}
	r.Key, r.RangeEnd = s.bounds(s.readKeys(limit))
	r.Limit = s.sometimes(2, pick(s, 1, 2, 3, s.rng.Int64N(keyCount+1), s.rng.Int64N(keyCount+1), -1, math.MaxInt64))
	if s.oneIn(40) {
		r.Revision = -1 // like 0, the newest
	}
	return r
}

// fullRange returns a range with any of its options.
func (s *Source) fullRange() *pb.RangeRequest {
	r := s.plainRange()
	if s.oneIn(2) {
		r.SortOrder = pb.RangeRequest_SortOrder(s.rng.IntN(len(pb.RangeRequest_SortOrder_name)))
		r.SortTarget = pb.RangeRequest_SortTarget(s.rng.IntN(len(pb.RangeRequest_SortTarget_name)))
	}
	if s.oneIn(3) {
		r.MinModRevision = s.sometimes(3, s.near(s.someKeyState().modified))
		r.MaxModRevision = s.sometimes(3, s.near(s.someKeyState().modified))
		r.MinCreateRevision = s.sometimes(3, s.near(s.someKeyState().created))
		r.MaxCreateRevision = s.sometimes(3, s.near(s.someKeyState().created))
	}
	isUnordered := r.SortTarget != pb.RangeRequest_KEY && r.SortOrder == pb.RangeRequest_NONE
	if isUnordered && s.setup.Avoids(etcdapi.UnorderedLimit) {
		r.Limit = 0
	}
	return r
}

func (s *Source) singleRange(serializable bool) *pb.RangeRequest {
	r := s.fullRange()
	r.Serializable = serializable
	return r
}

func (s *Source) streamedRange(serializable bool) (etcdapi.Method, proto.Message) {
	if !s.setup.AllAtLeast("3.7") {
		return etcdapi.MethodRange, s.singleRange(serializable)
	}
	r := s.plainRange()
	r.Serializable = serializable
	r.SortOrder = pick(s, pb.RangeRequest_NONE, pb.RangeRequest_ASCEND)
	if r.SortOrder == pb.RangeRequest_NONE && !s.setup.Avoids(etcdapi.UnorderedLimit) {
		r.SortTarget = pick(s, pb.RangeRequest_KEY, pb.RangeRequest_MOD)
	}
	if s.setup.Avoids(etcdapi.NegativeRevision) {
		r.Revision = max(0, r.Revision)
	}
	return etcdapi.MethodRangeStream, r
}
