// Package draw makes random requests from the whole of etcd's services KV, Lease and Watch.
//
// The requests meet on a few keys. Their revisions and versions lie within one of those that the client has seen,
// because that is where comparisons go wrong.
package draw

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

const (
	// keyCount is the number of ordinary keys. A RangeStream has several parts only if it finds more than ten.
	keyCount = 12
	// firstLeasedKey is the first of the keys that may have a lease.
	firstLeasedKey = 5
	// largeKey has the large values. No range of other keys includes it.
	largeKey = 25
	// maxLargeValue is the size of a large value in bytes, unless the store allows less.
	maxLargeValue = 400 << 10
)

// A Source draws the requests of one client. It is safe for concurrent use.
type Source struct {
	setup      etcdapi.Setup
	client     int
	largeValue int // bytes

	mu        sync.Mutex
	rng       *rand.Rand // of the request that is being drawn
	values    int        // drawn so far
	grants    int64      // drawn so far
	leases    []lease    // the most recent ones that may be revoked
	lasting   []lease    // the most recent ones that have lastingTTL
	keys      [keyCount]keyState
	revision  int64 // of the last answer
	compacted int64 // as the last canceled watch reported it
	largeFrom int64 // the revision of the first large put since the last large watch; 0 if there was none
}

// A keyState is what the client last saw of a key.
type keyState struct {
	value                             string
	version, created, modified, lease int64
}

// NewSource returns the source of the client with that index. maxRequest is the store's limit in bytes.
func NewSource(s etcdapi.Setup, client, maxRequest int) *Source {
	return &Source{setup: s, client: client, largeValue: min(maxLargeValue, maxRequest/2), revision: 1}
}

// Request returns a request of the kind, which must not be one of a watch.
func (s *Source) Request(kind etcdapi.Kind, rng *rand.Rand) (etcdapi.Method, proto.Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rng = rng
	switch kind {
	case etcdapi.Put:
		return etcdapi.MethodPut, s.put(s.rng.IntN(keyCount))
	case etcdapi.LargePut:
		value := s.uniqueValue()
		value = append(value, strings.Repeat(".", max(0, s.largeValue-len(value)))...)
		return etcdapi.MethodPut, &pb.PutRequest{Key: s.key(largeKey), Value: value}
	case etcdapi.Delete:
		return etcdapi.MethodDeleteRange, s.deleteRange(s.deletedKeys())
	case etcdapi.Txn:
		return etcdapi.MethodTxn, s.writingTxn()
	case etcdapi.Range:
		return etcdapi.MethodRange, s.singleRange(false)
	case etcdapi.RangeStream:
		return s.streamedRange(false)
	case etcdapi.LocalRange:
		if s.oneIn(4) {
			return s.streamedRange(true)
		}
		return etcdapi.MethodRange, s.singleRange(true)
	case etcdapi.ReadTxn, etcdapi.LocalTxn:
		return etcdapi.MethodTxn, s.readingTxn(kind == etcdapi.LocalTxn)
	case etcdapi.Malformed:
		return s.malformedRequest()
	case etcdapi.Compact: // an accepted one would take the history from every check
		return etcdapi.MethodCompact, &pb.CompactionRequest{Revision: pick[int64](s, -1, 1<<62), Physical: s.oneIn(2)}
	}
	return s.leaseRequest(kind)
}

// Observe notes what an answer shows of the store. request is nil for a response of a watch.
func (s *Source) Observe(request, response proto.Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r, isWatch := response.(*pb.WatchResponse); isWatch {
		if r.CompactRevision > 0 {
			s.compacted = r.CompactRevision
		}
		return
	}
	s.revision = max(1, etcdapi.HeaderOf(response).GetRevision()) // it goes back after a restore
	switch r := request.(type) {
	case *pb.PutRequest:
		if s.largeFrom == 0 && slices.Equal(r.Key, s.key(largeKey)) {
			s.largeFrom = s.revision
		}
	case *pb.LeaseGrantRequest:
		s.observeGrant(r, response.(*pb.LeaseGrantResponse).ID)
	}
	etcdapi.Walk(response, func(m proto.Message) {
		if kv, ok := m.(*mvccpb.KeyValue); ok {
			s.observeKey(kv)
		}
	})
}

func (s *Source) observeKey(kv *mvccpb.KeyValue) {
	name, ours := strings.CutPrefix(string(kv.Key), s.setup.Prefix)
	if !ours || len(name) != 1 || name[0]-'a' >= keyCount {
		return
	}
	s.keys[name[0]-'a'] = keyState{string(kv.Value), kv.Version, kv.CreateRevision, kv.ModRevision, kv.Lease}
}

// key returns the n-th key.
func (s *Source) key(n int) []byte { return append([]byte(s.setup.Prefix), byte('a'+n)) }

// uniqueValue returns a value that no other request of the run has. Its first digit makes the order of values random.
func (s *Source) uniqueValue() []byte {
	s.values++
	return fmt.Appendf(nil, "%d-api%d-%d", s.rng.IntN(10), s.client+1, s.values)
}

func (s *Source) oneIn(n int) bool { return s.rng.IntN(n) == 0 }

// sometimes returns the value once in n times, and otherwise 0.
func (s *Source) sometimes(n int, value int64) int64 {
	if s.oneIn(n) {
		return value
	}
	return 0
}

func pick[T any](s *Source, all ...T) T { return all[s.rng.IntN(len(all))] }

// near returns n or a neighbour of it that is not negative.
func (s *Source) near(n int64) int64 { return max(0, n+pick[int64](s, -1, 0, 0, 1)) }

func (s *Source) someKeyState() keyState { return s.keys[s.rng.IntN(keyCount)] }

// someRevision returns a revision at which something has happened, or a neighbour of one.
func (s *Source) someRevision() int64 {
	recent := s.revision - s.rng.Int64N(20)
	return s.near(pick(s, s.revision, s.revision, recent, s.compacted, s.someKeyState().modified))
}
