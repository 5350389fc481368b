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
	deleted  = "DELETED"
	bookmark = "BOOKMARK"
	failure  = "ERROR"
)

const (
	// reopenAfter is the pause before a watch that was lost is opened again.
	reopenAfter = 100 * time.Millisecond
	// catchUp bounds how long a stream may take at the end to show that it has everything, and lastTry how long
	// through one server.
	catchUp, lastTry = 30 * time.Second, 5 * time.Second
	// endMark is an object that is written at the end: a stream that has its event has had all before it. A bookmark
	// would say the same, but an API server sends none while it knows of no later revision than the stream does.
	endMark = "end-of-watch"
)

// Watch keeps a watch of the load's objects going, as an informer does: it lists, watches from there on, goes on after
// the last event where the stream was lost, and lists again where that is too long ago.
func (c *client) Watch(ctx context.Context, w reckon.Watch, record func(history.Notice)) {
	s := &stream{client: c, plan: w, record: record, turn: w.First}
	for ctx.Err() == nil {
		s.run(ctx)
		s.turn++
		select {
		case <-ctx.Done():
		case <-time.After(reopenAfter):
		}
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), catchUp)
	defer cancel()
	for ; !s.told && last.Err() == nil; s.turn++ {
		if !s.finish(last) {
			time.Sleep(reopenAfter)
		}
	}
	record(history.Notice{Kind: history.WatchClosed})
}

// stream is a watch over its connections.
type stream struct {
	client *client
	plan   reckon.Watch
	record func(history.Notice)
	turn   int   // whose turn it is
	next   int64 // the revision from which on events are missing; 0: not listed yet
	end    int64 // the revision of the mark; 0 before it is written
	told   bool  // the stream has reached that
}

// server returns the one whose turn it is.
func (s *stream) server() *server { return s.client.servers[s.turn%len(s.client.servers)] }

// finish writes the mark, and reports whether the stream has reached it.
func (s *stream) finish(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, lastTry)
	defer cancel()
	var mark configMap
	if s.server().write(ctx, newConfigMap(endMark, rand.Text()), &mark) == nil {
		s.end = mark.Meta.revision()
		s.run(ctx)
	}
	return s.told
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
	if is(err, expired, gone) {
		newest, again := server.list(ctx)
		if again == nil {
			s.next = newest + 1
			note(history.Notice{Kind: history.WatchCanceled, Store: newest, Compacted: s.next, Error: "too old, so listed again"})
		}
		err = errors.Join(err, again)
	}
	note(history.Notice{Kind: history.WatchLost, Error: cause(err)})
}

// list returns the revision of a list of the objects.
func (s *server) list(ctx context.Context) (int64, error) {
	var l struct {
		Meta meta `json:"metadata"`
	}
	err := s.ask(ctx, http.MethodGet, configMaps+"?limit=1", nil, &l)
	return l.Meta.revision(), err
}

// follow opens the watch, and passes on what it sends. It ends with an error, or at the mark.
func (s *stream) follow(ctx context.Context, server *server, note func(history.Notice)) error {
	if s.next == 0 {
		newest, err := server.list(ctx)
		if err != nil {
			return err
		}
		s.next = newest + 1
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	got, err := server.watch(ctx, configMaps, s.next-1)
	if err != nil {
		return err
	}
	defer got.Close()
	note(history.Notice{Kind: history.WatchCreated, Store: s.next - 1})
	for in := json.NewDecoder(got); ; {
		var e event
		if err := in.Decode(&e); err != nil {
			return err
		}
		n, err := s.read(e)
		switch {
		case err != nil:
			return err
		case n.Kind == history.WatchProgress && s.end > 0 && n.Store >= s.end:
			s.told = true
			note(n)
			return nil
		case n.Kind != "":
			note(n)
		}
	}
}

// watch opens a watch of what follows the revision.
func (s *server) watch(ctx context.Context, path string, after int64) (io.ReadCloser, error) {
	q := url.Values{"watch": {"true"}, "allowWatchBookmarks": {"true"}, "resourceVersion": {strconv.FormatInt(after, 10)}}
	return s.open(ctx, http.MethodGet, path, q, nil)
}

// read returns the message as it is recorded; one without a kind is about no object of the load.
func (s *stream) read(e event) (n history.Notice, err error) {
	if e.Type == failure {
		r := &refusal{}
		if err := json.Unmarshal(e.Object, r); err != nil {
			return n, err
		}
		return n, r
	}
	var o configMap
	if err := json.Unmarshal(e.Object, &o); err != nil {
		return n, fmt.Errorf("read an event: %w", err)
	}
	at := o.Meta.revision()
	switch {
	case e.Type == bookmark, o.Meta.Name == endMark:
		return history.Notice{Kind: history.WatchProgress, Store: at}, nil
	case !strings.HasPrefix(o.Meta.Name, s.plan.Key):
		return n, nil
	}
	c := history.Change{Revision: at, Key: o.Meta.Name, Value: history.Abridge(o.Data[field])}
	if e.Type == deleted {
		c.Value, c.Deleted = "", true
	}
	s.next = max(s.next, at+1)
	return history.Notice{Kind: history.WatchEvents, Store: at, Changes: []history.Change{c}}, nil
}
