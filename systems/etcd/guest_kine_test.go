package etcd

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/external"
)

// partialServer accepts writes but cannot revoke a lease, like kine.
type partialServer struct {
	pb.UnimplementedKVServer
	pb.UnimplementedLeaseServer
	deletes bool
	puts    atomic.Int32
}

func (*partialServer) Range(context.Context, *pb.RangeRequest) (*pb.RangeResponse, error) {
	return &pb.RangeResponse{}, nil
}

func (s *partialServer) Put(context.Context, *pb.PutRequest) (*pb.PutResponse, error) {
	s.puts.Add(1)
	return &pb.PutResponse{}, nil
}

func (s *partialServer) DeleteRange(ctx context.Context, r *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	if s.deletes {
		return &pb.DeleteRangeResponse{}, nil
	}
	return s.UnimplementedKVServer.DeleteRange(ctx, r)
}

func (*partialServer) LeaseGrant(context.Context, *pb.LeaseGrantRequest) (*pb.LeaseGrantResponse, error) {
	return &pb.LeaseGrantResponse{ID: 1 << 40}, nil
}

func (*partialServer) LeaseRevoke(context.Context, *pb.LeaseRevokeRequest) (*pb.LeaseRevokeResponse, error) {
	return nil, errors.New("not supported")
}

func TestVisitWritesNothingThatItCannotRemove(t *testing.T) {
	reg, err := external.Systems.Lookup("etcd")
	require.NoError(t, err)
	for _, store := range []*partialServer{{}, {deletes: true}} {
		server := grpc.NewServer()
		listener := bufconn.Listen(1 << 16)
		pb.RegisterKVServer(server, store)
		pb.RegisterLeaseServer(server, store)
		go func() { _ = server.Serve(listener) }()
		t.Cleanup(server.Stop)

		g := reg.New(pflag.NewFlagSet("", pflag.ContinueOnError))
		require.NoError(t, g.Enter(external.Access{Prefix: "/reckon/x/"}, func(error) {}))
		dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return listener.DialContext(ctx) }
		_, err := g.Visit(t.Context(), []reckon.Member{{Name: "n1", Addr: netip.MustParseAddr("127.0.0.1")}}, dial)
		assert.ErrorContains(t, err, "a part of etcd's API")
		assert.LessOrEqual(t, store.puts.Load(), int32(0), "with deletes %v", store.deletes)
	}
}
