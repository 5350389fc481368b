package model

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
)

// never is later than every time of a run.
const never = time.Duration(math.MaxInt64)

// A timeline relates times to revisions.
type timeline struct {
	epochs      []*epoch
	compactions []history.Event
	stops       map[string][]time.Duration // by node: when it may have stopped, in order
}

// An epoch is the life of a cluster, up to the next restore.
type epoch struct {
	until time.Duration // never for the last
	// kept is the highest of its revisions that the store's history still has.
	kept int64
	// top is the highest revision that it can have reached.
	top int64

	// returned has the answers by their return, with the highest revision so far. called has the linearizable ones by
	// their call, with the lowest base revision from there on.
	returned, called []dated
	termSince        map[uint64]time.Duration   // when an answer first had the term
	nodeTermSince    map[nodeTerm]time.Duration // the same for each node
}

type dated struct {
	at       time.Duration
	revision int64
}

type nodeTerm struct {
	node string
	term uint64
}

func newTimeline(events []history.Event) *timeline {
	t := &timeline{stops: map[string][]time.Duration{}}
	addEpoch := func(until time.Duration, kept int64) {
		t.epochs = append(t.epochs, &epoch{
			until: until, top: math.MaxInt64, kept: math.MaxInt64,
			termSince: map[uint64]time.Duration{}, nodeTermSince: map[nodeTerm]time.Duration{},
		})
		for _, e := range t.epochs {
			e.kept = min(e.kept, kept)
		}
	}
	for _, e := range events {
		switch e.Kind {
		case history.Salvaged:
			addEpoch(e.At, e.Salvaged())
		case history.Compacted:
			t.compactions = append(t.compactions, e)
		case history.Held, history.Down, history.Ended:
			t.stops[e.Subject] = append(t.stops[e.Subject], e.At)
		}
	}
	addEpoch(never, math.MaxInt64)
	return t
}

// epochOf returns the epoch in which the request was sent, and whether it also returned in it.
func (t *timeline) epochOf(x *etcdapi.Exchange) (_ *epoch, isInOne bool) {
	e := t.epochs[sort.Search(len(t.epochs), func(i int) bool { return t.epochs[i].until >= x.Call })]
	return e, x.Return <= e.until
}

// add notes what an answer shows.
func (e *epoch) add(x *etcdapi.Exchange) {
	header := etcdapi.HeaderOf(x.Response)
	keepEarliest(e.termSince, header.GetRaftTerm(), x.Return)
	keepEarliest(e.nodeTermSince, nodeTerm{x.Node, header.GetRaftTerm()}, x.Return)
	e.returned = append(e.returned, dated{x.Return, header.GetRevision()})
	if isLinearizable(x) {
		e.called = append(e.called, dated{x.Call, baseRevision(x)})
	}
}

func keepEarliest[K comparable](times map[K]time.Duration, key K, at time.Duration) {
	if known, ok := times[key]; !ok || at < known {
		times[key] = at
	}
}

// index prepares the queries, once all answers are added. end is the last revision of the store's history.
func (t *timeline) index(end int64) {
	t.epochs[len(t.epochs)-1].top = end
	byTime := func(a, b dated) int { return cmp.Compare(a.at, b.at) }
	for _, e := range t.epochs {
		slices.SortFunc(e.returned, byTime)
		for i := 1; i < len(e.returned); i++ {
			e.returned[i].revision = max(e.returned[i].revision, e.returned[i-1].revision)
		}
		slices.SortFunc(e.called, byTime)
		for i := len(e.called) - 2; i >= 0; i-- {
			e.called[i].revision = min(e.called[i].revision, e.called[i+1].revision)
		}
	}
}

// isLost reports whether a restore has discarded the revision.
func (e *epoch) isLost(revision int64) bool { return revision > e.kept }

// lowestAfter returns the revision that the store had certainly reached before the time.
func (e *epoch) lowestAfter(at time.Duration) int64 {
	n := sort.Search(len(e.returned), func(i int) bool { return e.returned[i].at >= at })
	if n == 0 {
		return 1
	}
	return e.returned[n-1].revision
}

// highestBy returns the highest revision that the store can have reached by the time.
func (e *epoch) highestBy(at time.Duration) int64 {
	n := sort.Search(len(e.called), func(i int) bool { return e.called[i].at > at })
	if n == len(e.called) {
		return e.top
	}
	return e.called[n].revision
}

// reachedBy returns the time by which the store had certainly reached a revision of its history, or never.
func (t *timeline) reachedBy(revision int64) time.Duration {
	for _, e := range t.epochs {
		n := sort.Search(len(e.returned), func(i int) bool { return e.returned[i].revision >= revision })
		if n < len(e.returned) && !e.isLost(revision) {
			return e.returned[n].at
		}
	}
	return never
}

// knewLeader reports whether the node had answered in the newest term before the request. A node that has not may pass
// a request about a lease to a leader that was deposed, or to one that has not caught up.
func (e *epoch) knewLeader(x *etcdapi.Exchange) bool {
	term := etcdapi.HeaderOf(x.Response).GetRaftTerm()
	for other, since := range e.termSince {
		if other > term && since <= x.Return {
			return false
		}
	}
	return e.nodeTermSince[nodeTerm{x.Node, term}] < x.Call
}

// hasNewTermAfter reports whether the first answer in some term came after the time.
func (e *epoch) hasNewTermAfter(at time.Duration) bool {
	for _, since := range e.termSince {
		if since > at {
			return true
		}
	}
	return false
}

// lastStop returns when the node last may have stopped, up to the time, or 0.
func (t *timeline) lastStop(node string, at time.Duration) time.Duration {
	n, _ := slices.BinarySearch(t.stops[node], at)
	if n == 0 {
		return 0
	}
	return t.stops[node][n-1]
}

// compactionsBefore returns the number of compactions that had ended before the time. They follow one another, and
// their revisions never fall.
func (t *timeline) compactionsBefore(at time.Duration) int {
	return sort.Search(len(t.compactions), func(i int) bool { return t.compactions[i].At >= at })
}

func compactRevision(e history.Event) int64 { return int64(e.Data["revision"]) }

// certainCompaction returns the revision up to which the store had certainly been compacted before the time.
func (t *timeline) certainCompaction(at time.Duration) int64 {
	for _, e := range slices.Backward(t.compactions[:t.compactionsBefore(at)]) {
		if e.Detail == "" {
			return compactRevision(e)
		}
	}
	return 0
}

// possibleCompaction returns the highest revision up to which the store may have been compacted by the time.
func (c *checker) possibleCompaction(e *epoch, at time.Duration) int64 {
	if c.in.UnrecordedCompactions {
		return e.highestBy(at)
	}
	all := c.times.compactions
	if len(all) == 0 {
		return 0
	}
	next := all[min(c.times.compactionsBefore(at), len(all)-1)] // it may have been under way
	return compactRevision(next)
}

// isLinearizable reports whether etcd must order the request in real time.
func isLinearizable(x *etcdapi.Exchange) bool {
	switch r := x.Request.(type) {
	case *pb.RangeRequest:
		return !r.Serializable
	case *pb.TxnRequest:
		needsMajority := func(op *pb.RequestOp) bool { return !op.GetRequestRange().GetSerializable() }
		return slices.ContainsFunc(r.Success, needsMajority) || slices.ContainsFunc(r.Failure, needsMajority)
	case *pb.PutRequest, *pb.DeleteRangeRequest, *pb.LeaseGrantRequest, *pb.LeaseRevokeRequest:
		return true
	}
	return false
}

// baseRevision returns the store's revision just before the request, according to its answer. A revocation does not say
// whether it deleted keys, so its result may be one too high.
func baseRevision(x *etcdapi.Exchange) int64 {
	revision := etcdapi.HeaderOf(x.Response).GetRevision()
	if reportsChange(x.Response) {
		return revision - 1
	}
	return revision
}

// reportsChange reports whether the response says that its request changed a key.
func reportsChange(response proto.Message) bool {
	switch r := response.(type) {
	case *pb.PutResponse:
		return true
	case *pb.DeleteRangeResponse:
		return r.GetDeleted() > 0
	case *pb.TxnResponse:
		return slices.ContainsFunc(r.GetResponses(), func(op *pb.ResponseOp) bool { return reportsChange(unwrap(op)) })
	}
	return false
}
