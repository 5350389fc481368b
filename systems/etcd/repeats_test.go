package etcd

import (
	"context"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// flaky is a server that carries out every request and then answers with an error, as one does that
// is stopped in between; reads succeed from the third on.
type flaky struct {
	pb.UnimplementedKVServer
	pb.UnimplementedLeaseServer
	requests atomic.Int64
	code     codes.Code
}

func (f *flaky) fail() error {
	f.requests.Add(1)
	return status.Error(f.code, "said by the server")
}

func (f *flaky) Put(context.Context, *pb.PutRequest) (*pb.PutResponse, error) { return nil, f.fail() }
func (f *flaky) Txn(context.Context, *pb.TxnRequest) (*pb.TxnResponse, error) { return nil, f.fail() }
func (f *flaky) DeleteRange(context.Context, *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	return nil, f.fail()
}

func (f *flaky) LeaseGrant(context.Context, *pb.LeaseGrantRequest) (*pb.LeaseGrantResponse, error) {
	return nil, f.fail()
}

func (f *flaky) LeaseRevoke(context.Context, *pb.LeaseRevokeRequest) (*pb.LeaseRevokeResponse, error) {
	return nil, f.fail()
}

func (f *flaky) Range(context.Context, *pb.RangeRequest) (*pb.RangeResponse, error) {
	if f.requests.Load() == 2 {
		return &pb.RangeResponse{Header: &pb.ResponseHeader{Revision: 1}}, nil
	}
	return nil, f.fail()
}

// serve has the services on a loopback port, and returns a client of them.
func serve(t *testing.T, register func(*grpc.Server)) reckon.Client {
	t.Helper()
	return serveOn(t, listenLocally(t), register)
}

func listenLocally(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	return l
}

func serveOn(t *testing.T, l net.Listener, register func(*grpc.Server)) reckon.Client {
	t.Helper()
	g := grpc.NewServer()
	register(g)
	go func() { _ = g.Serve(l) }()
	t.Cleanup(g.Stop)
	e := newEtcd(pflag.NewFlagSet("", pflag.ContinueOnError), "etcd", true, edition{})
	c, err := e.Dial(t.Context(), []reckon.Member{{Name: "n1", Addr: netip.MustParseAddr("127.0.0.1")}}, func(ctx context.Context, network, _ string) (net.Conn, error) {
		return systemtest.Direct(ctx, network, l.Addr().String())
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// A write that a server answered is never sent again, whatever the answer: it may have taken effect.
// Reads are.
func TestWritesAreNotRepeated(t *testing.T) {
	put := &history.Txn{Then: []history.Action{{Do: history.Put, Key: "a", Value: "b"}}}
	for _, code := range []codes.Code{codes.Canceled, codes.DeadlineExceeded, codes.Unavailable, codes.Unknown} {
		f := &flaky{code: code}
		c := serve(t, func(g *grpc.Server) { pb.RegisterKVServer(g, f); pb.RegisterLeaseServer(g, f) })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for what, op := range map[string]reckon.Op{
			"put": {Key: "a", Value: "b"}, "deletion": {Key: "a", Delete: true}, "transaction": {Txn: put},
			"grant": {Verb: history.Grant, Lease: 1, TTL: 2}, "revocation": {Verb: history.Revoke, Lease: 1},
		} {
			f.requests.Store(0)
			op.Kind = history.Write
			op = c.Do(ctx, op)
			assert.Equal(t, int64(1), f.requests.Load(), "%v: %s, %s", code, what, op.Error)
			assert.Equal(t, history.Unknown, op.Outcome, "%v: %s, %s", code, what, op.Error)
		}
		f.requests.Store(0)
		if op := c.Do(ctx, reckon.Op{Key: "a"}); code != codes.Unknown && op.Outcome != history.OK {
			t.Errorf("%v: a read is not repeated: %v (%s)", code, op.Outcome, op.Error)
		}
	}
}
