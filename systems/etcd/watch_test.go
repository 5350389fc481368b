package etcd

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// A stream that begins in the past of large values gets them all, though they are more than gRPC takes
// in one message, and those of one revision in one piece.
func TestWatchOfLargeValues(t *testing.T) {
	t.Parallel()
	const values, size = 50, 200 << 10 // 10 MB
	c := systemtest.Start(t, systemtest.New(t, "etcd", "--etcd-flag=unsafe-no-fsync=true"), 1)
	client := c.Dial(c.Members...)
	large := func(i int) string { return strconv.Itoa(i) + strings.Repeat(".", size) }
	for i := range values {
		c.Write(client, "k", large(i))
	}
	two := &history.Txn{Then: []history.Action{{Do: history.Put, Key: "a", Value: large(values)}, {Do: history.Put, Key: "b", Value: large(values + 1)}}}
	end := c.OK(client.Do(c.Ctx(), reckon.Op{Kind: history.Write, Txn: two})).Revision

	ctx, cancel := context.WithCancel(c.Ctx())
	defer cancel()
	messages := map[int64]int{}
	changes := 0
	client.(reckon.Watcher).Watch(ctx, reckon.Watch{Prefix: true, From: -values}, func(n history.Notice) {
		if n.Kind == history.WatchLost && ctx.Err() == nil {
			t.Errorf("the stream was lost: %s", n.Error)
			cancel()
		}
		seen := map[int64]bool{}
		for _, change := range n.Changes {
			changes++
			seen[change.Revision] = true
		}
		for revision := range seen {
			messages[revision]++
		}
		if seen[end] { // what is acknowledged before the end must still come
			c.Write(client, "k", "last")
			cancel()
		}
	})
	assert.Equal(t, values+3, changes, "want %d of %d; the last in %d messages", values+3, values+2, messages[end])
	assert.Len(t, messages, values+2, "want %d of %d; the last in %d messages", values+3, values+2, messages[end])
	assert.Equal(t, 1, messages[end], "want %d of %d; the last in %d messages", values+3, values+2, messages[end])
}

// A quietWatchServer sends one event to a new stream. It answers progress requests only if it has a revision.
type quietWatchServer struct {
	pb.UnimplementedWatchServer
	revision int64
}

func (s *quietWatchServer) Watch(stream pb.Watch_WatchServer) error {
	for {
		r, err := stream.Recv()
		switch {
		case err != nil:
		case r.GetCreateRequest() != nil:
			start := r.GetCreateRequest().StartRevision
			err = stream.Send(&pb.WatchResponse{Header: &pb.ResponseHeader{Revision: max(1, start-1)}, Created: true})
			events := []*mvccpb.Event{{Kv: &mvccpb.KeyValue{Key: []byte("k"), ModRevision: 2}}}
			if err == nil && start == 0 {
				err = stream.Send(&pb.WatchResponse{Header: &pb.ResponseHeader{Revision: 2}, Events: events})
			}
		case s.revision > 0:
			err = stream.Send(&pb.WatchResponse{Header: &pb.ResponseHeader{Revision: s.revision}})
		}
		if err != nil {
			return err
		}
	}
}

func TestAStreamAsksForProgressBeforeItLeaves(t *testing.T) {
	t.Parallel()
	for revision, want := range map[int64]string{
		7: "opened created events progress lost",
		0: "opened created events lost",
	} {
		client := serve(t, func(g *grpc.Server) { pb.RegisterWatchServer(g, &quietWatchServer{revision: revision}) })
		ctx, leave := context.WithCancel(t.Context())
		var kinds []string
		client.(reckon.Watcher).Watch(ctx, reckon.Watch{Key: "k"}, func(n history.Notice) {
			kinds = append(kinds, string(n.Kind))
			if n.Kind == history.WatchEvents {
				leave()
			}
		})
		leave()
		if got := strings.Join(kinds, " "); !strings.HasPrefix(got, want) {
			t.Errorf("progress at revision %d: got %s, want it to begin with %s", revision, got, want)
		}
	}
}
