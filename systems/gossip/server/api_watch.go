package server

import (
	"context"
	"io"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
)

const (
	keepaliveMin   = 5 * time.Second // etcd's limit on how often clients may ping
	keepaliveEvery = 2 * time.Hour
	keepaliveWait  = 20 * time.Second

	// progressInterval is how often a watch that asked for progress receives the revision while
	// nothing changes.
	progressInterval = 10 * time.Second
	// watchBatch bounds the events of one answer.
	watchBatch = 1000
	// maxWatchesPerStream bounds the watches of one stream.
	maxWatchesPerStream = 10_000
)

// watchServer serves watches.
type watchServer struct {
	pb.UnimplementedWatchServer
	s apiStore
}

// Watch serves the watches of one stream, until it ends.
func (w *watchServer) Watch(stream pb.Watch_WatchServer) error {
	ctx, cancel := context.WithCancel(stream.Context())
	t := &watchStream{s: w.s, stream: stream, ctx: ctx, watches: map[int64]*watch{}}
	defer t.wait.Wait()
	defer cancel()
	for {
		q, err := stream.Recv()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		switch r := q.RequestUnion.(type) {
		case *pb.WatchRequest_CreateRequest:
			err = t.create(r.CreateRequest)
		case *pb.WatchRequest_CancelRequest:
			err = t.cancel(r.CancelRequest.WatchId)
		case *pb.WatchRequest_ProgressRequest:
			err = t.progress()
		}
		if err != nil {
			return err
		}
	}
}

// watchStream is one stream of watches.
type watchStream struct {
	s      apiStore
	stream pb.Watch_WatchServer
	ctx    context.Context
	wait   sync.WaitGroup

	mu      sync.Mutex // guards sending on the stream, and the fields below
	watches map[int64]*watch
	next    int64
}

// watch is one watch of a stream.
type watch struct {
	stop    context.CancelFunc
	sentSeq int64 // the sequence number up to which the client has got the events
}

func (s *watchStream) send(a *pb.WatchResponse) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stream.Send(a)
}

// progress responds with the revision up to which all watches of the stream have sent their events.
func (s *watchStream) progress() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	info := s.s.Info()
	at := info.Seq
	for _, w := range s.watches {
		if rest, _, known := s.s.Hub().Since(w.sentSeq, 1); known && len(rest) > 0 {
			at = min(at, w.sentSeq)
		}
	}
	info.Seq = at
	return s.stream.Send(&pb.WatchResponse{Header: header(info), WatchId: -1})
}

// create begins a watch. The answer carries the present revision, from which the watch goes on
// unless another was asked for.
func (s *watchStream) create(q *pb.WatchCreateRequest) error {
	s.mu.Lock()
	id := q.WatchId
	if id == 0 {
		for id = s.next; s.watches[id] != nil; id++ {
		}
		s.next = id + 1
	}
	_, taken := s.watches[id]
	full := len(s.watches) >= maxWatchesPerStream
	ctx, cancel := context.WithCancel(s.ctx)
	w := &watch{stop: cancel}
	if !taken && !full {
		s.watches[id] = w
	}
	s.mu.Unlock()
	info := s.s.Info()
	created := &pb.WatchResponse{Header: header(info), WatchId: id, Created: true}
	if taken || full {
		cancel()
		created.WatchId = -1
		created.Canceled = true
		created.CancelReason = "gossip: too many watches, or one with this id"
		return s.send(created)
	}
	if err := s.send(created); err != nil {
		cancel()
		return err
	}
	w.sentSeq = info.Seq
	if q.StartRevision > 0 {
		first, ours := parseRevision(q.StartRevision, info.Index)
		if w.sentSeq = first - 1; !ours {
			w.sentSeq = -1 // from another member, whose changes cannot be reconstructed here
		}
	}
	s.wait.Go(func() {
		defer cancel()
		s.follow(ctx, id, q, w, info.Index)
	})
	return nil
}

func (s *watchStream) cancel(id int64) error {
	s.mu.Lock()
	w := s.watches[id]
	delete(s.watches, id)
	s.mu.Unlock()
	if w == nil {
		return nil
	}
	w.stop()
	return s.send(&pb.WatchResponse{Header: header(s.s.Info()), WatchId: id, Canceled: true})
}

// sendEvents sends the watch's events up to a sequence number, if there are any.
func (s *watchStream) sendEvents(w *watch, to int64, a *pb.WatchResponse) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.sentSeq = to
	if len(a.Events) == 0 {
		return nil
	}
	return s.stream.Send(a)
}

// follow sends the changes that the watch has not got yet, until it ends.
func (s *watchStream) follow(ctx context.Context, id int64, q *pb.WatchCreateRequest, w *watch, index uint8) {
	progress := time.NewTicker(progressInterval)
	defer progress.Stop()
	for {
		changes, more, known := s.s.Hub().Since(w.sentSeq, watchBatch)
		info := s.s.Info()
		if !known || info.Index != index {
			s.cancelAsCompacted(id, info)
			return
		}
		if len(changes) > 0 {
			to := changes[len(changes)-1].Entry.Mod
			info.Seq = max(info.Seq, to)
			events := eventsOf(q, changes, index)
			if s.sendEvents(w, to, &pb.WatchResponse{Header: header(info), WatchId: id, Events: events}) != nil {
				return
			}
			continue
		}
		select {
		case <-ctx.Done():
			return
		case <-more:
		case <-progress.C:
			if !q.ProgressNotify {
				continue
			}
			info.Seq = max(w.sentSeq, 1)
			if s.send(&pb.WatchResponse{Header: header(info), WatchId: id}) != nil {
				return
			}
		}
	}
}

// cancelAsCompacted ends a watch whose changes are no longer kept, or whose revision is another member's. The client
// has to list again.
func (s *watchStream) cancelAsCompacted(id int64, info APIInfo) {
	s.mu.Lock()
	delete(s.watches, id)
	s.mu.Unlock()
	_ = s.send(&pb.WatchResponse{Header: header(info), WatchId: id, Canceled: true, CompactRevision: header(info).Revision})
}

// eventsOf returns the events of changes that the watch wants.
func eventsOf(q *pb.WatchCreateRequest, changes []core.Change, index uint8) (events []*mvccpb.Event) {
	for _, c := range changes {
		if !inRange(c.Entry.Key, string(q.Key), string(q.RangeEnd)) {
			continue
		}
		existed := c.Prev != nil && !c.Prev.Deleted
		e := &mvccpb.Event{Kv: keyValue(c.Entry, index)}
		filter := pb.WatchCreateRequest_NOPUT
		if c.Entry.Deleted {
			if !existed {
				continue // a deletion of what this member never had
			}
			e.Type = mvccpb.Event_DELETE
			filter = pb.WatchCreateRequest_NODELETE
		}
		if slices.Contains(q.Filters, filter) {
			continue
		}
		if q.PrevKv && existed {
			e.PrevKv = keyValue(c.Prev, index)
		}
		events = append(events, e)
	}
	return events
}
