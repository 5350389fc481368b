package model

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// noWatch is the watch ID of a refused creation, and of a progress notification for all watches of a stream.
const noWatch = -1

// A stream is the state of a watch stream, as its messages are checked in order.
type stream struct {
	*checker
	x       *etcdapi.Exchange
	epoch   *epoch
	watches map[int64]*watch
	// pending has the creations and cancellations whose answers are due. etcd answers them in order.
	pending          []*pb.WatchRequest
	progressRequests int // that have no answer
}

// checkStream returns the first violation of a watch stream, or nil. It stops at a revision that a restore discarded.
func (c *checker) checkStream(x *etcdapi.Exchange, e *epoch) *violation {
	s := &stream{checker: c, x: x, epoch: e, watches: map[int64]*watch{}}
	if x.Return > e.until {
		s.epoch = &epoch{kept: e.kept, top: e.top} // a stream that opened late may be one of the next cluster
	}
	for _, m := range x.Stream {
		if m.Request != nil {
			s.addRequest(m.Request)
			continue
		}
		if e.isLost(m.Response.GetHeader().GetRevision()) {
			return nil
		}
		if v := s.checkResponse(m.Response); v != nil {
			return v
		}
	}
	s.countDueProgress()
	return nil
}

// countDueProgress counts the progress notifications that the stream could expect, if it ran to its end. etcd sends
// none for a watch that has ended, and none in an interval in which the watch got events.
func (s *stream) countDueProgress() {
	if s.x.Error != "" {
		return
	}
	isOpen := false
	for _, w := range s.watches {
		isOpen = isOpen || !w.hasEnded
		if interval := s.setup.ProgressInterval; interval > 0 && w.request.ProgressNotify && !w.hasEnded {
			intervals := int((s.x.Return - s.x.Call) / (interval + interval/10)) // etcd adds up to a tenth
			s.periodicProgress.sent += max(0, intervals-1-w.responses)
		}
	}
	if isOpen && s.progressRequests > 0 {
		s.requestedProgress.sent++
	}
}

func (s *stream) addRequest(r *pb.WatchRequest) {
	switch {
	case r.GetProgressRequest() != nil:
		s.progressRequests++
	case r.GetCreateRequest() != nil:
		s.pending = append(s.pending, r)
	case r.GetCancelRequest() != nil:
		// The client cancels only after all watches were created. etcd ignores an ID that it does not have.
		if w := s.watches[r.GetCancelRequest().WatchId]; w != nil && !w.isCancelRequested {
			w.isCancelRequested = true
			s.pending = append(s.pending, r)
		}
	}
}

func (s *stream) checkResponse(r *pb.WatchResponse) *violation {
	w := s.watches[r.WatchId]
	revision := r.GetHeader().GetRevision()
	isCompaction := r.CompactRevision != 0 // its header has no revision
	missing := missingID(r)
	switch {
	case revision > s.store.end || (revision < 1 && !isCompaction):
		return s.wrongField(w, r, "header.revision", revision,
			fmt.Sprintf("from 1 to %d, the history's end", s.store.end))
	case missing != "":
		return s.wrongField(w, r, missing, 0, "another value")
	case r.Created, r.Canceled && !isCompaction:
		return s.checkControl(r)
	case r.WatchId == noWatch && s.progressRequests > 0:
		s.progressRequests--
		s.requestedProgress.answered++
		return s.checkProgressOfAll(r)
	case w == nil || w.hasEnded:
		return s.wrongField(w, r, "watch_id", r.WatchId, "that of an open watch")
	case isCompaction:
		return s.checkCompaction(w, r)
	case len(r.Events) > 0:
		return s.checkEvents(w, r)
	case !w.request.ProgressNotify:
		return s.wrongField(w, r, "events", "empty", "events, as the watch asked for no progress notifications")
	}
	s.periodicProgress.answered++
	return cmp.Or(s.compare(w.request, r, &pb.WatchResponse{WatchId: r.WatchId}), s.checkProgress(w, r))
}

// checkControl checks the answer to a creation or a cancellation.
func (s *stream) checkControl(r *pb.WatchResponse) *violation {
	if len(s.pending) == 0 {
		return s.wrongField(s.watches[r.WatchId], r, "watch_id", r.WatchId, "no answer, as there was no request")
	}
	request := s.pending[0]
	s.pending = s.pending[1:]
	if cancel := request.GetCancelRequest(); cancel != nil {
		s.watches[cancel.WatchId].hasEnded = true
		return s.compare(request, r, &pb.WatchResponse{WatchId: cancel.WatchId, Canceled: true})
	}
	create := request.GetCreateRequest()
	if reason := s.refusalOf(create); reason != "" {
		return s.compare(create, r,
			&pb.WatchResponse{WatchId: noWatch, Created: true, Canceled: true, CancelReason: reason})
	}
	id := create.WatchId
	if id == 0 { // etcd chooses any that is free
		if id = r.WatchId; id < 0 || s.watches[id] != nil {
			return s.wrongField(&watch{request: create}, r, "watch_id", id, "a free ID")
		}
	}
	s.watches[id] = s.newWatch(create, r.GetHeader().GetRevision())
	return s.compare(create, r, &pb.WatchResponse{WatchId: id, Created: true})
}

// refusalOf returns the reason for which etcd must refuse the watch, or "".
func (s *stream) refusalOf(r *pb.WatchCreateRequest) string {
	switch {
	case r.StartRevision < 0:
		return rpctypes.ErrCompacted.Error()
	case len(r.RangeEnd) > 0 && bytes.Compare(r.Key, r.RangeEnd) >= 0:
		return "mvcc: watcher range is empty"
	case r.WatchId != 0 && s.watches[r.WatchId] != nil:
		return "mvcc: duplicate watch ID provided on the WatchStream"
	}
	return ""
}

// checkCompaction checks that the store may have discarded a revision that the watch still needed.
func (s *stream) checkCompaction(w *watch, r *pb.WatchResponse) *violation {
	w.hasEnded = true
	needed := max(w.request.StartRevision, w.delivered+1)
	possible := s.possibleCompaction(s.epoch, s.x.Return)
	if r.CompactRevision <= needed || r.CompactRevision > possible {
		return s.wrongField(w, r, "compact_revision", r.CompactRevision,
			fmt.Sprintf("no cancellation, or a revision above %d and at most %d", needed, possible))
	}
	return s.compare(w.request, r,
		&pb.WatchResponse{WatchId: r.WatchId, Canceled: true, CompactRevision: r.CompactRevision})
}

func (s *stream) checkProgressOfAll(r *pb.WatchResponse) *violation {
	for _, id := range slices.Sorted(maps.Keys(s.watches)) {
		if w := s.watches[id]; !w.hasEnded && !w.isCancelRequested {
			if v := s.checkProgress(w, r); v != nil {
				return v
			}
		}
	}
	return s.compare(&pb.WatchProgressRequest{}, r, &pb.WatchResponse{WatchId: noWatch})
}
