package etcd

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// A fixedStore answers ranges from its entries.
type fixedStore struct {
	pb.UnimplementedKVServer
	entries []*mvccpb.KeyValue
}

func (s *fixedStore) Range(_ context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	isOutside := func(kv *mvccpb.KeyValue) bool {
		return string(kv.Key) < string(r.Key) || string(kv.Key) >= string(r.RangeEnd)
	}
	return &pb.RangeResponse{Kvs: slices.DeleteFunc(slices.Clone(s.entries), isOutside)}, nil
}

func TestAMemberIsComparedWithTheDataset(t *testing.T) {
	const fillers, revision = 1280, 2003 // more than one range
	put := func(key string, revision int64) *mvccpb.KeyValue {
		return &mvccpb.KeyValue{Key: []byte(key), Value: []byte("v"), ModRevision: revision, Version: 1}
	}
	file := database(t, fillers*pageBytes,
		entry{"key", revisionKey(2001), encoded(t, put("/gone", 2001))},
		entry{"key", revisionKey(2002) + "t", encoded(t, &mvccpb.KeyValue{Key: []byte("/gone")})},
		entry{"key", revisionKey(2003), encoded(t, put("/kept", 2003))},
		entry{"key", revisionKey(2004), encoded(t, put("/registry", 2003))})
	var intact []*mvccpb.KeyValue
	_, err := readDatabase(t.Context(), file, func(c storedChange) {
		if string(c.kv.Key) != "/gone" {
			intact = append(intact, proto.CloneOf(c.kv))
		}
	})
	require.NoError(t, err)
	otherValue := proto.CloneOf(intact[0])
	otherValue.Value[0]++
	const keys = fillers + 2
	with := func(kv *mvccpb.KeyValue) []*mvccpb.KeyValue { return append(slices.Clip(intact), kv) }
	for name, tc := range map[string]struct {
		entries []*mvccpb.KeyValue
		want    history.InitialData
	}{
		"intact":                 {intact, history.InitialData{Keys: keys}},
		"first and last":         {intact[1 : keys-1], history.InitialData{Keys: keys, Missing: 2}},
		"empty":                  {nil, history.InitialData{Keys: keys, Missing: keys}},
		"another value":          {with(otherValue)[1:], history.InitialData{Keys: keys, Changed: 1}},
		"a deleted key":          {with(put("/gone", 2001)), history.InitialData{Keys: keys, Changed: 1}},
		"a new key":              {with(put("/gone", 3000)), history.InitialData{Keys: keys}},
		"the load's is not read": {with(put("/reckon/1", 1)), history.InitialData{Keys: keys}},
	} {
		e := systemtest.New(t, "etcd").(*etcd)
		e.Use(reckon.Prepared{Data: &reckon.Dataset{Revision: revision, Prefix: "/reckon/"}})
		index, err := e.IndexDataset(t.Context(), file)
		require.NoError(t, err)
		l := listenLocally(t)
		serveOn(t, l, func(g *grpc.Server) { pb.RegisterKVServer(g, &fixedStore{entries: tc.entries}) })
		dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
			return systemtest.Direct(ctx, network, l.Addr().String())
		}
		got, err := index.Compare(t.Context(), reckon.Member{Name: "n1", Addr: netip.MustParseAddr("127.0.0.1")}, dial)
		require.NoError(t, err)
		if got != tc.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}
