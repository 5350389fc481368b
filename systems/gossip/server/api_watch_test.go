package server

import (
	"context"
	"io"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
)

// changing is a store that has made changes; the rest of it is not used.
type changing struct {
	apiStore
	hub *APIHub
	seq int64
}

func (c *changing) Hub() *APIHub  { return c.hub }
func (c *changing) Info() APIInfo { return APIInfo{Seq: c.seq, Index: 1} }

// stream is a client of watches: it sends requests, and hears the answers.
type stream struct {
	grpc.ServerStream
	ctx      context.Context
	requests chan *pb.WatchRequest
	answers  chan *pb.WatchResponse
}

func (s *stream) Context() context.Context { return s.ctx }

func (s *stream) Recv() (*pb.WatchRequest, error) {
	if q, ok := <-s.requests; ok {
		return q, nil
	}
	return nil, io.EOF
}

func (s *stream) Send(a *pb.WatchResponse) error {
	s.answers <- a
	return nil
}

// TestProgress: a client that asks how far its watches are hears of no revision whose events it has not got. Once
// it has all, it hears of the newest, also where that is of a change that no watch is about.
func TestProgress(t *testing.T) {
	const changes = 20 * watchBatch
	store := &changing{hub: newAPIHub(0), seq: changes + 1}
	for seq := int64(1); seq <= changes; seq++ {
		store.hub.Publish([]core.Change{change(seq, "k", "v")})
	}
	store.hub.Publish([]core.Change{change(changes+1, "other", "v")})
	s := &stream{ctx: t.Context(), requests: make(chan *pb.WatchRequest), answers: make(chan *pb.WatchResponse)}
	done := make(chan error, 1)
	go func() { done <- (&watchServer{s: store}).Watch(s) }()
	s.requests <- &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{
		CreateRequest: &pb.WatchCreateRequest{Key: []byte("k"), StartRevision: APIRevision(1, 1)},
	}}
	if a := <-s.answers; !a.Created {
		t.Fatalf("%v", a)
	}
	var got, reported int64
	next := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{
		ProgressRequest: &pb.WatchProgressRequest{},
	}}
	for requests := s.requests; reported < APIRevision(changes+1, 1); {
		select {
		case requests <- next:
			requests = nil // one at a time
		case a := <-s.answers:
			if len(a.Events) > 0 {
				got = a.Events[len(a.Events)-1].Kv.ModRevision
				continue
			}
			reported = a.Header.Revision
			requests = s.requests
			if reported > max(got, APIRevision(1, 1)) && got < APIRevision(changes, 1) {
				t.Fatalf("it is at %d, and the events up to %d came", reported, got)
			}
		}
	}
	if got != APIRevision(changes, 1) {
		t.Errorf("the events up to %d came", got)
	}
	close(s.requests)
	if err := <-done; err != nil {
		t.Error(err)
	}
}
