package etcd

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"golang.org/x/net/http2"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// mute is a server that reports each write that it receives, and never answers.
type mute struct {
	pb.UnimplementedKVServer
	pb.UnimplementedLeaseServer
	received func()
}

func (m *mute) Put(ctx context.Context, _ *pb.PutRequest) (*pb.PutResponse, error) {
	m.received()
	<-ctx.Done()
	return nil, ctx.Err()
}

func (m *mute) LeaseKeepAlive(s pb.Lease_LeaseKeepAliveServer) error {
	if _, err := s.Recv(); err != nil {
		return err
	}
	m.received()
	<-s.Context().Done()
	return s.Context().Err()
}

// A put is one call, and a keep-alive a stream.
var tracedWrites = map[string]reckon.Op{
	"put":        {Kind: history.Write, Key: "a", Value: "b"},
	"keep-alive": {Kind: history.Write, Verb: history.KeepAlive, Lease: 1},
}

func TestAWriteThatWasSentNeverCountsAsFailed(t *testing.T) {
	for what, op := range tracedWrites {
		for _, end := range []string{"the caller gives up", "the server stops"} {
			t.Run(what+"/"+end, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				c := serve(t, func(g *grpc.Server) {
					m := &mute{received: cancel}
					if end == "the server stops" {
						m.received = func() { go func() { g.Stop(); cancel() }() }
					}
					pb.RegisterKVServer(g, m)
					pb.RegisterLeaseServer(g, m)
				})
				got := c.Do(ctx, op)
				assert.Equal(t, history.Unknown, got.Outcome, "want unknown, through a member")
				assert.True(t, strings.HasPrefix(got.Error, "through "),
					"got %v (%s), want unknown, through a member", got.Outcome, got.Error)
			})
		}
	}
}

func TestAWriteThatWasNeverSentHasFailed(t *testing.T) {
	for what, op := range tracedWrites {
		t.Run(what, func(t *testing.T) {
			c := serve(t, (*grpc.Server).Stop)
			ctx, cancel := context.WithTimeout(t.Context(), 2*reconnectDelay)
			defer cancel()
			got := c.Do(ctx, op)
			assert.Equal(t, history.Failed, got.Outcome, "want failed, and never sent")
			assert.True(t, strings.HasPrefix(got.Error, "never sent: "),
				"got %v (%s), want failed, and never sent", got.Outcome, got.Error)
		})
	}
}

// goingAway is a listener whose first connection refuses a request unprocessed, as a stopping member with TLS does.
type goingAway struct {
	net.Listener
	hasRefused bool
}

func (a *goingAway) Accept() (net.Conn, error) {
	c, err := a.Listener.Accept()
	if err != nil || a.hasRefused {
		return c, err
	}
	a.hasRefused = true
	defer c.Close()
	// After an error, the client does not get its answer, and the test fails.
	_, _ = io.CopyN(io.Discard, c, int64(len(http2.ClientPreface)))
	frames := http2.NewFramer(c, c)
	_ = frames.WriteSettings()
	for {
		f, err := frames.ReadFrame()
		if err != nil { // the client has closed the connection
			return a.Listener.Accept()
		}
		if f.Header().Type == http2.FrameData {
			_ = frames.WriteGoAway(0, http2.ErrCodeNo, nil)
		}
	}
}

// obliging is a server that accepts every write.
type obliging struct {
	pb.UnimplementedKVServer
	pb.UnimplementedLeaseServer
}

func (obliging) Put(context.Context, *pb.PutRequest) (*pb.PutResponse, error) {
	return &pb.PutResponse{Header: &pb.ResponseHeader{}}, nil
}

func (obliging) LeaseKeepAlive(s pb.Lease_LeaseKeepAliveServer) error {
	if _, err := s.Recv(); err != nil {
		return err
	}
	return s.Send(&pb.LeaseKeepAliveResponse{Header: &pb.ResponseHeader{}, TTL: 1})
}

func TestAWriteThatWasRefusedUnprocessedMovesToAnotherConnection(t *testing.T) {
	for what, op := range tracedWrites {
		t.Run(what, func(t *testing.T) {
			c := serveOn(t, &goingAway{Listener: listenLocally(t)}, func(g *grpc.Server) {
				pb.RegisterKVServer(g, obliging{})
				pb.RegisterLeaseServer(g, obliging{})
			})
			got := c.Do(t.Context(), op)
			assert.Equal(t, history.OK, got.Outcome, "%s; want ok from a member", got.Error)
			assert.NotEmpty(t, got.Member, "%s; want ok from a member", got.Error)
		})
	}
}
