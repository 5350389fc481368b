package kube

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// An event is a message of a watch.
type event struct {
	Type   string          `json:"type"`
	Object json.RawMessage `json:"object"`
}

// The types of events.
const (
	eventDeleted  = "DELETED"
	eventBookmark = "BOOKMARK"
	eventError    = "ERROR"
)

const (
	// retryDelay is the pause before a watch that was lost is opened again.
	retryDelay = 100 * time.Millisecond
	// catchUpTimeout limits how long a stream may take at the end to catch up, and catchUpAttemptTimeout how long it
	// may try through one server.
	catchUpTimeout, catchUpAttemptTimeout = 30 * time.Second, 5 * time.Second
	// endMark is an object that is written at the end. A stream that has its event has all earlier ones. A bookmark
	// would show the same, but an API server sends none while the stream is up to date.
	endMark = "end-of-watch"
)

var _ reckon.Watcher = (*client)(nil)

// Watch watches the load's objects as an informer does. It lists them and watches from that revision. If the stream is
// lost, it resumes after the last event, or lists again if that is too old.
func (c *client) Watch(ctx context.Context, w reckon.Watch, record func(history.Notice)) {
	s := &stream{client: c, plan: w, record: record, turn: w.First}
	for ctx.Err() == nil {
		s.run(ctx)
		s.turn++
		select {
		case <-ctx.Done():
		case <-time.After(retryDelay):
		}
	}
	catchUpCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), catchUpTimeout)
	defer cancel()
	for ; !s.caughtUp && catchUpCtx.Err() == nil; s.turn++ {
		if !s.finish(catchUpCtx) {
			time.Sleep(retryDelay)
		}
	}
	record(history.Notice{Kind: history.WatchClosed})
}

// stream is the state of a watch across reconnections.
type stream struct {
	client   *client
	plan     reckon.Watch
	record   func(history.Notice)
	turn     int   // selects the current server
	next     int64 // the next revision to receive; 0 before the first list
	end      int64 // the revision of the mark; 0 before it is written
	caughtUp bool  // the stream has reached end
}

// server returns the current server.
func (s *stream) server() *server { return s.client.servers[s.turn%len(s.client.servers)] }

// finish writes the end marker object, and reports whether the stream caught up with that write.
func (s *stream) finish(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, catchUpAttemptTimeout)
	defer cancel()
	var mark configMap
	if s.server().write(ctx, newConfigMap(endMark, rand.Text()), &mark) == nil {
		s.end = mark.Meta.revision()
		s.run(ctx)
	}
	return s.caughtUp
}

// run keeps the stream open through one server until it is lost.
func (s *stream) run(ctx context.Context) {
	server := s.server()
	note := func(n history.Notice) {
		n.Member = server.node
		s.record(n)
	}
	note(history.Notice{Kind: history.WatchOpened, Key: s.plan.Key, Prefix: s.plan.Prefix, From: s.next})
	err := s.follow(ctx, server, note)
	if err == nil {
		return
	}
	if hasReason(err, reasonExpired, reasonGone) {
		newest, listErr := server.listRevision(ctx)
		if listErr == nil {
			s.next = newest + 1
			note(history.Notice{
				Kind: history.WatchCanceled, Store: newest, Compacted: s.next, Error: "too old, so listed again",
			})
		}
		err = errors.Join(err, listErr)
	}
	note(history.Notice{Kind: history.WatchLost, Error: errorText(err)})
}

// listRevision returns the revision of a list of the objects.
func (s *server) listRevision(ctx context.Context) (int64, error) {
	var l struct {
		Meta objectMeta `json:"metadata"`
	}
	err := s.call(ctx, http.MethodGet, configMapsPath+"?limit=1", nil, &l)
	return l.Meta.revision(), err
}

// follow opens the watch and calls note for each notice. It returns nil once the stream has reached the end marker, or
// an error if the stream fails first.
func (s *stream) follow(ctx context.Context, server *server, note func(history.Notice)) error {
	if s.next == 0 {
		newest, err := server.listRevision(ctx)
		if err != nil {
			return err
		}
		s.next = newest + 1
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	body, err := server.watch(ctx, configMapsPath, s.next-1)
	if err != nil {
		return err
	}
	defer body.Close()
	note(history.Notice{Kind: history.WatchCreated, Store: s.next - 1})
	for decoder := json.NewDecoder(body); ; {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return err
		}
		n, err := s.toNotice(e)
		switch {
		case err != nil:
			return err
		case n.Kind == history.WatchProgress && s.end > 0 && n.Store >= s.end:
			s.caughtUp = true
			note(n)
			return nil
		case n.Kind != "":
			note(n)
		}
	}
}

// watch opens a watch on the path for changes after the given revision.
func (s *server) watch(ctx context.Context, path string, after int64) (io.ReadCloser, error) {
	q := url.Values{"watch": {"true"}, "allowWatchBookmarks": {"true"}, "resourceVersion": {strconv.FormatInt(after, 10)}}
	return s.open(ctx, http.MethodGet, path, q, nil)
}

// toNotice converts an event to its record. The notice has no Kind if the event is not about a watched object.
func (s *stream) toNotice(e event) (n history.Notice, err error) {
	if e.Type == eventError {
		r := &statusError{}
		if err := json.Unmarshal(e.Object, r); err != nil {
			return n, err
		}
		return n, r
	}
	var o configMap
	if err := json.Unmarshal(e.Object, &o); err != nil {
		return n, fmt.Errorf("read an event: %w", err)
	}
	revision := o.Meta.revision()
	switch {
	case e.Type == eventBookmark, o.Meta.Name == endMark:
		return history.Notice{Kind: history.WatchProgress, Store: revision}, nil
	case !strings.HasPrefix(o.Meta.Name, s.plan.Key):
		return n, nil
	}
	c := history.Change{Revision: revision, Key: o.Meta.Name, Value: history.Abridge(o.Data[dataKey])}
	if e.Type == eventDeleted {
		c.Value = ""
		c.Deleted = true
	}
	s.next = max(s.next, revision+1)
	return history.Notice{Kind: history.WatchEvents, Store: revision, Changes: []history.Change{c}}, nil
}
