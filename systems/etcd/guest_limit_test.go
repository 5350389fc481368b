package etcd

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A guest that may not write can still read, and remove its keys.
func TestGuestLimitsOnlyPuts(t *testing.T) {
	put := &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: []byte("p")}}}
	remove := &pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{}}}
	refusal := errors.New("no room")
	g := newGuest(t)
	g.admit = func(context.Context, int) (func(history.Outcome), error) { return nil, refusal }
	for _, tc := range []struct {
		request proto.Message
		want    error
	}{
		{put.GetRequestPut(), refusal},
		{txn("a", "", put), refusal},
		{&pb.TxnRequest{Failure: txn("a", "", put).(*pb.TxnRequest).Failure}, refusal},
		{txn("a", "", remove), nil},
		{&pb.RangeRequest{}, nil},
		{&pb.LeaseRevokeRequest{}, nil},
	} {
		sent := false
		invoke := func(context.Context, string, any, any, *grpc.ClientConn, ...grpc.CallOption) error {
			sent = true
			return nil
		}
		err := g.unary(t.Context(), "/etcdserverpb.KV/Txn", tc.request, nil, nil, invoke)
		assert.ErrorIs(t, err, tc.want, "%v", tc.request)
		assert.Equal(t, tc.want == nil, sent, "%v", tc.request)
	}
}
