package fleet

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// errStale means that what was read from etcd may no longer be true, and must be read again.
var errStale = errors.New("the state in etcd may have changed")

// reconcile opens a watch of the ranges and calls follow, which reads the state and then applies the later changes. It
// starts over whenever follow returns errStale.
//
// A watch is never resumed, because etcd may have been restored while it was closed. Its revision would then be in the
// future, or belong to another history. etcd's client resumes silently, so this uses the gRPC stream. The watch is
// opened before the read, so a restore cannot come between the two unnoticed.
func (s store) reconcile(ctx context.Context, ranges []*pb.WatchCreateRequest, follow func(*watch) error) error {
	for {
		w, err := s.openWatch(ctx, ranges)
		if err != nil {
			return err
		}
		err = follow(w)
		w.close()
		if !errors.Is(err, errStale) {
			return err
		}
		if !sleepJittered(ctx, minBackoff) {
			return context.Cause(ctx)
		}
		s.retries.Add(1)
	}
}

// prefixRange returns the request to watch all keys with the prefix.
func prefixRange(prefix string) []*pb.WatchCreateRequest {
	return []*pb.WatchCreateRequest{{Key: []byte(prefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(prefix))}}
}

// A watch delivers changes in order, until its stream fails or falls silent, or the store moves to another member.
type watch struct {
	batches chan []*clientv3.Event
	close   context.CancelFunc
}

// next returns the next changes after the revision, or none if wake comes first. Its only error is errStale.
func (w *watch) next(after int64, wake <-chan time.Time) ([]*clientv3.Event, error) {
	for {
		select {
		case events, open := <-w.batches:
			if !open {
				return nil, errStale
			}
			events = slices.DeleteFunc(events, func(e *clientv3.Event) bool { return e.Kv.ModRevision <= after })
			if len(events) > 0 {
				return events, nil
			}
		case <-wake:
			return nil, nil
		}
	}
}

// openWatch returns when etcd watches all the ranges. Changes that arrive before then are dropped.
func (s store) openWatch(ctx context.Context, ranges []*pb.WatchCreateRequest) (w *watch, err error) {
	err = s.retry(ctx, "watch "+string(ranges[0].Key), func(attempt context.Context) error {
		_, moved := s.ring.watchMoves.load()
		endpoint := s.ring.current()
		ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
		unregister := context.AfterFunc(attempt, cancel)
		defer unregister()
		stream, err := s.createStream(ctx, ranges)
		if err != nil {
			cancel()
			if err := attempt.Err(); err != nil {
				return err
			}
			return rpctypes.Error(err)
		}
		w = &watch{make(chan []*clientv3.Event), cancel}
		go s.receive(ctx, stream, w, endpoint)
		go s.closeAfterMove(ctx, w, endpoint, moved)
		return nil
	})
	return w, err
}

// closeAfterMove closes the watch once watches are to follow the requests to a member other than its own.
func (s store) closeAfterMove(ctx context.Context, w *watch, endpoint int, moved <-chan struct{}) {
	for {
		select {
		case <-moved:
		case <-ctx.Done():
			return
		}
		_, moved = s.ring.watchMoves.load()
		if s.ring.current() != endpoint {
			w.close()
			return
		}
	}
}

func (s store) createStream(ctx context.Context, ranges []*pb.WatchCreateRequest) (pb.Watch_WatchClient, error) {
	stream, err := pb.NewWatchClient(s.client.ActiveConnection()).Watch(ctx, grpc.MaxCallRecvMsgSize(math.MaxInt32))
	if err != nil {
		return nil, err
	}
	for _, r := range ranges { // Recv returns the reason for a failed Send
		_ = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: r}})
	}
	for created := 0; created < len(ranges); {
		resp, err := stream.Recv()
		switch {
		case err != nil:
			return nil, err
		case resp.Canceled:
			return nil, cancelError(resp.CancelReason)
		case resp.Created:
			created++
			s.term.set(int64(resp.Header.GetRaftTerm())) // a restore lowers it
		}
	}
	return stream, nil
}

// cancelError returns why etcd refused a watch. etcd sends only the text of its error, so this maps permanent errors
// back to their values. An expired token is not permanent, because the next stream gets a new one.
func cancelError(reason string) error {
	for _, err := range []error{rpctypes.ErrGRPCPermissionDenied, rpctypes.ErrGRPCUserEmpty} {
		if reason == err.Error() {
			return err
		}
	}
	return errors.New(reason)
}

// maxSilentIntervals is how many probe intervals a watch may stay silent before a failover. The interval is the timeout
// of a request.
const maxSilentIntervals = 2.5

// receive passes the stream's changes on, until it fails or falls silent. A quiet stream is asked for its progress.
func (s store) receive(ctx context.Context, stream pb.Watch_WatchClient, w *watch, endpoint int) {
	defer close(w.batches)
	var sending sync.Mutex
	requestProgress := func() {
		sending.Lock()
		defer sending.Unlock()
		progress := &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}
		_ = stream.Send(&pb.WatchRequest{RequestUnion: progress}) // Recv fails too
	}
	for {
		interval := s.ring.timeout()
		timers := []*time.Timer{
			time.AfterFunc(interval, requestProgress),
			time.AfterFunc(2*interval, requestProgress), // etcd ignores the request while the watch catches up
			time.AfterFunc(time.Duration(maxSilentIntervals*float64(interval)), func() {
				s.failOver(endpoint, true)
				w.close()
			}),
		}
		resp, err := stream.Recv()
		for _, t := range timers {
			t.Stop()
		}
		if err != nil || resp.Canceled {
			return
		}
		s.term.raise(int64(resp.Header.GetRaftTerm()))
		select {
		case w.batches <- resp.Events:
		case <-ctx.Done():
			return
		}
	}
}
