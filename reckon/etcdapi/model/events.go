package model

import (
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// A watch is the state of one watch of a stream.
type watch struct {
	request *pb.WatchCreateRequest
	created int64 // the revision of the answer to its creation

	step, event int   // the position in the store's history from which events are due
	delivered   int64 // the revision of its last event; 0 if there was none
	responses   int   // that had events

	isCancelRequested, hasEnded, isFragmented bool
}

func (s *stream) newWatch(r *pb.WatchCreateRequest, created int64) *watch {
	w := &watch{request: r, created: created}
	if r.StartRevision > 0 {
		s.seek(w, r.StartRevision)
	} else {
		s.seek(w, created+1)
	}
	return w
}

// seek makes the events from the revision on due.
func (s *stream) seek(w *watch, revision int64) {
	w.step = s.store.indexAt(revision-1) + 1
	w.event = 0
}

// peek returns the watch's next event if that is at or before the revision, or else nil.
func (s *stream) peek(w *watch, revision int64) *mvccpb.Event {
	for ; w.step < len(s.store.steps) && s.store.steps[w.step].revision <= revision; w.step++ {
		events := s.store.steps[w.step].events
		for ; w.event < len(events); w.event++ {
			if w.selects(events[w.event]) {
				return events[w.event]
			}
		}
		w.event = 0
	}
	return nil
}

func (w *watch) selects(e *mvccpb.Event) bool {
	filter := pb.WatchCreateRequest_NOPUT
	if e.Type == mvccpb.Event_DELETE {
		filter = pb.WatchCreateRequest_NODELETE
	}
	return etcdapi.InRange(e.Kv.Key, w.request.Key, w.request.RangeEnd) && !slices.Contains(w.request.Filters, filter)
}

// checkEvents checks that the response has the watch's next events. Only a fragment may end within a revision.
func (s *stream) checkEvents(w *watch, r *pb.WatchResponse) *violation {
	// A watch from now on exists a moment before etcd reads the revision for its answer.
	first := r.Events[0].GetKv().GetModRevision()
	if w.request.StartRevision == 0 && w.delivered == 0 && first <= w.created {
		s.seek(w, first)
	}
	want := &pb.WatchResponse{WatchId: r.WatchId, Fragment: r.Fragment && w.request.Fragment}
	for _, got := range r.Events {
		e := s.peek(w, r.GetHeader().GetRevision())
		if e == nil {
			break
		}
		w.event++
		w.delivered = e.Kv.ModRevision
		want.Events = append(want.Events, &mvccpb.Event{Type: e.Type, Kv: e.Kv, PrevKv: s.previous(w, r, e, got)})
	}
	if rest := s.peek(w, w.delivered); rest != nil && !want.Fragment {
		want.Events = append(want.Events, rest)
	}
	w.responses++
	s.events += len(r.Events)
	if r.Fragment && !w.isFragmented {
		s.fragments++
	}
	w.isFragmented = r.Fragment
	return s.compare(w.request, r, want)
}

// previous returns the prev_kv that the event e must have. got is that event as the response has it.
func (s *stream) previous(w *watch, r *pb.WatchResponse, e, got *mvccpb.Event) *mvccpb.KeyValue {
	if !w.request.PrevKv || (got.GetPrevKv() == nil && s.mayLackPrevious(w, r, e)) {
		return nil
	}
	return s.store.stateAt(e.Kv.ModRevision - 1).get(e.Kv.Key)
}

// mayLackPrevious reports whether etcd may leave out the event's prev_kv. It looks that up as it sends the response.
func (s *stream) mayLackPrevious(w *watch, r *pb.WatchResponse, e *mvccpb.Event) bool {
	isCompacted := e.Kv.ModRevision <= s.possibleCompaction(s.epoch, s.x.Return)
	// etcd notes the option a moment after it has created the watch, and forgets it before the last events are sent.
	isDuringCreation := r.GetHeader().GetRevision() <= w.created+1
	return isCompacted || isDuringCreation || w.isCancelRequested
}

// checkProgress checks that the watch has delivered all events up to the revision of a progress notification.
func (s *stream) checkProgress(w *watch, r *pb.WatchResponse) *violation {
	revision := r.GetHeader().GetRevision()
	if revision < w.delivered {
		return s.wrongField(w, r, "header.revision", revision, "no revision below that of an earlier event")
	}
	// A client would resume before the watch's start. Only late patches of earlier versions avoid that.
	if start := w.request.StartRevision; revision < start-1 && s.setup.AllAtLeast("3.7") {
		return s.wrongField(w, r, "header.revision", revision, fmt.Sprintf("no revision below %d", start-1))
	}
	if e := s.peek(w, revision); e != nil {
		return s.wrongField(w, r, "header.revision", revision, "first the event "+text(e))
	}
	return nil
}
