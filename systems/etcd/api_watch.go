package etcd

import (
	"context"
	"errors"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/etcdapi/draw"
)

const (
	// maxHeldStreams is how many streams of a client only receive at one time. Further ones end at once, so that the
	// events do not grow with the square of the rate.
	maxHeldStreams = 4
	// progressAttempts is how often a stream asks for a progress notification. etcd sends none while a watch is behind
	// or ahead, or if none is left.
	progressAttempts = 4
)

// An apiStream is a watch stream of the workload api.
type apiStream struct {
	client    *apiClient
	x         etcdapi.Exchange
	stream    pb.Watch_WatchClient
	responses chan *pb.WatchResponse // closed after err is set
	err       error
	// creations is the number of creations without an answer.
	creations   int
	hasProgress bool
}

// startStream opens a stream and creates the script's watches, which ctx limits. It returns the node, if it reached
// one. The rest of the script runs in the background, and then records the stream.
func (c *apiClient) startStream(ctx context.Context, name string, script draw.Script) (node string, err error) {
	trace := new(callTrace)
	streamCtx, cancel := context.WithCancel(context.WithValue(c.open, traceKey{}, trace))
	defer context.AfterFunc(ctx, cancel)()
	s := &apiStream{client: c, x: etcdapi.Exchange{Name: name, Method: etcdapi.MethodWatch, Call: c.Now()}}
	err = s.open(streamCtx, script.Creations)
	s.x.Node = trace.member()
	node = s.x.Node
	if err != nil && ctx.Err() != nil {
		err = ctx.Err() // and not the cancellation that it caused
	}
	c.streams.Go(func() {
		defer cancel()
		streamErr := err
		if streamErr == nil {
			streamErr = s.finish(script, cancel)
		}
		s.x.Return = c.Now()
		c.record(&s.x, streamErr)
	})
	return node, err
}

func (s *apiStream) open(ctx context.Context, creations []*pb.WatchRequest) (err error) {
	if s.stream, err = pb.NewWatchClient(s.client.connections.ActiveConnection()).Watch(ctx); err != nil {
		return err
	}
	s.responses = make(chan *pb.WatchResponse)
	go s.receive(ctx)
	return s.sendAndAwait(creations)
}

// receive passes the responses on until the stream ends.
func (s *apiStream) receive(ctx context.Context) {
	defer close(s.responses)
	for s.err == nil {
		var r *pb.WatchResponse
		if r, s.err = s.stream.Recv(); s.err != nil {
			return
		}
		select {
		case s.responses <- r:
		case <-ctx.Done():
			s.err = ctx.Err()
		}
	}
}

// finish runs the script from its hold on. It calls cancel if the node does not answer in time.
func (s *apiStream) finish(script draw.Script, cancel func()) error {
	if s.client.openStreams.Add(1) > maxHeldStreams && !script.IsCrowd {
		script.Hold = 0
	}
	defer s.client.openStreams.Add(-1)
	defer time.AfterFunc(script.Hold+s.client.Setting.OpTimeout, cancel).Stop()
	if err := s.await(time.After(script.Hold), func() bool { return false }); err != nil {
		return err
	}
	if err := s.sendAndAwait(script.Ending); err != nil || script.Progress == nil {
		return err
	}
	for attempt := 0; attempt < progressAttempts && !s.hasProgress; attempt++ {
		if err := s.send(script.Progress); err != nil {
			return err
		}
		if err := s.await(time.After(progressInterval), func() bool { return s.hasProgress }); err != nil {
			return err
		}
	}
	return nil
}

// sendAndAwait sends the requests, and waits until every creation is answered.
func (s *apiStream) sendAndAwait(requests []*pb.WatchRequest) error {
	for _, r := range requests {
		if err := s.send(r); err != nil {
			return err
		}
	}
	return s.await(nil, func() bool { return s.creations <= 0 })
}

func (s *apiStream) send(r *pb.WatchRequest) error {
	s.x.Stream = append(s.x.Stream, etcdapi.WatchMessage{Request: r})
	if r.GetCreateRequest() != nil {
		s.creations++
	}
	if err := s.stream.Send(r); !errors.Is(err, io.EOF) { // after EOF, Recv has the reason
		return err
	}
	return nil
}

// await records responses until isDone is true or the timeout comes. It fails if the stream ends.
func (s *apiStream) await(timeout <-chan time.Time, isDone func() bool) error {
	for !isDone() {
		select {
		case <-timeout:
			return nil
		case r, ok := <-s.responses:
			if !ok {
				return s.err
			}
			s.x.Stream = append(s.x.Stream, etcdapi.WatchMessage{Response: r})
			s.client.source.Observe(nil, r)
			if r.Created {
				s.creations--
			} else if r.WatchId < 0 {
				s.hasProgress = true
			}
		}
	}
	return nil
}
