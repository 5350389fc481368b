package draw

import (
	"math/rand/v2"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

const (
	// maxWatchLag is how many revisions back a watch of ordinary keys may start. It bounds the size of the record.
	maxWatchLag = 500
	// maxHold is the longest time for which a stream only receives.
	maxHold = 3 * time.Second
	// crowdSize is the number of watches of a CrowdWatch. etcd queues 128 responses for a stream. It then treats the
	// remaining watches as it does those of a client that reads slowly.
	crowdSize = 300
	// crowdHold is the Hold of a CrowdWatch.
	crowdHold = time.Second
	// unusedWatchID is the ID of no watch.
	unusedWatchID = 1000
)

// A Script is what a client does on one watch stream. It sends Creations, and waits for their answers. It then receives
// for the time Hold, sends the requests of Ending, and sends Progress until that is answered.
type Script struct {
	Creations []*pb.WatchRequest
	Hold      time.Duration
	IsCrowd   bool // a crowd is rare, so its Hold must not be cut short
	// Ending cancels some watches. Its last request is a creation that must be refused. etcd answers both in order, so
	// that refusal shows that no answer is still to come.
	Ending   []*pb.WatchRequest
	Progress *pb.WatchRequest // nil if it is avoided
}

// Script returns a script of a kind of watch.
func (s *Source) Script(kind etcdapi.Kind, rng *rand.Rand) Script {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rng = rng
	script := Script{Hold: time.Duration(s.rng.Int64N(int64(pick(s, maxHold/10, maxHold/3, maxHold))))}
	if !s.setup.Avoids(etcdapi.EarlyProgress) {
		script.Progress = &pb.WatchRequest{
			RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}},
		}
	}
	switch kind {
	case etcdapi.LargeWatch:
		large := &pb.WatchCreateRequest{Key: s.key(largeKey), StartRevision: s.largeFrom, PrevKv: true, Fragment: true}
		s.largeFrom = 0
		script.Creations = append(script.Creations, creation(large))
	case etcdapi.CrowdWatch:
		script.Hold = crowdHold
		script.IsCrowd = true
		script.Creations = s.crowd()
	default:
		for range 1 + s.rng.IntN(3) {
			script.Creations = append(script.Creations, creation(s.watch()))
		}
		for range s.rng.IntN(3) {
			cancel := &pb.WatchCancelRequest{WatchId: pick[int64](s, 0, 0, 1, 2, unusedWatchID)}
			script.Ending = append(script.Ending,
				&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: cancel}})
		}
	}
	script.Ending = append(script.Ending,
		creation(&pb.WatchCreateRequest{Key: s.key(1), RangeEnd: s.key(s.rng.IntN(2))}))
	return script
}

func creation(w *pb.WatchCreateRequest) *pb.WatchRequest {
	return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: w}}
}

// crowd returns the creations of many watches of one key. They begin in the recent past, and catch up together.
func (s *Source) crowd() (creations []*pb.WatchRequest) {
	key := s.key(s.rng.IntN(keyCount))
	for range crowdSize {
		start := max(1, s.revision-20-s.rng.Int64N(20))
		creations = append(creations, creation(&pb.WatchCreateRequest{Key: key, StartRevision: start}))
	}
	return creations
}

func (s *Source) watch() *pb.WatchCreateRequest {
	w := &pb.WatchCreateRequest{
		PrevKv: s.oneIn(2), Fragment: s.oneIn(2), ProgressNotify: s.oneIn(2),
		WatchId: s.sometimes(2, 1+s.rng.Int64N(2)), // so few that they collide
	}
	w.Key, w.RangeEnd = s.bounds(s.readKeys(keyCount))
	for range pick(s, 0, 0, 0, 1, 1, 2) {
		w.Filters = append(w.Filters, pick(s, pb.WatchCreateRequest_NOPUT, pb.WatchCreateRequest_NODELETE))
	}
	switch n := s.rng.IntN(20); {
	case n < 9:
		w.StartRevision = max(s.someRevision(), s.revision-maxWatchLag)
	case n < 11: // this is how the client learns of compactions
		w.StartRevision = max(1, s.revision-s.rng.Int64N(maxWatchLag))
	case n < 13:
		w.StartRevision = s.revision + s.rng.Int64N(5)
	case n == 13 && s.setup.AllAtLeast("3.7"): // only late patches of earlier versions refuse it
		w.StartRevision = -1
	}
	return w
}
