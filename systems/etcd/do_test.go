package etcd

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// With --reads serializable, all reads of keys and ranges are, those too that go through one member: its connection has
// the client's options.
func TestReadsAreAsAsked(t *testing.T) {
	t.Parallel()
	for _, reads := range []string{linearizable, serializable} {
		s := systemtest.New(t, "etcd", "--reads="+reads).(*etcd)
		c := systemtest.Start(t, s, 1)
		var seen []bool
		watched := grpc.WithChainUnaryInterceptor(func(
			ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
			options ...grpc.CallOption,
		) error {
			if r, ok := req.(*pb.RangeRequest); ok {
				seen = append(seen, r.Serializable)
			}
			return invoke(ctx, method, req, reply, cc, options...)
		})
		client, err := s.client(c.Members, systemtest.Direct, watched)
		require.NoError(t, err)
		defer client.Close()
		for _, op := range []reckon.Op{
			{Key: "k"}, {Key: "k", Via: "n1"},
			{Txn: &history.Txn{Then: []history.Action{{Do: history.Get, Key: "k", Prefix: true}}}},
			{Via: "n1", Txn: &history.Txn{Then: []history.Action{{Do: history.Get, Key: "k", Prefix: true}}}},
		} {
			seen = nil
			c.OK(client.Do(c.Ctx(), op))
			if len(seen) != 1 || seen[0] != (reads == serializable) {
				t.Errorf("--reads %s: %v through %q was sent as serializable: %v", reads, op.What(), op.Via, seen)
			}
		}
	}
}
