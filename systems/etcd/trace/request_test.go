package trace

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func TestKindsAndLocks(t *testing.T) {
	key := []byte("lock/7a")
	put := func(lease int64) []*pb.RequestOp {
		return []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key, Lease: lease}}}}
	}
	get := []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: key}}}}
	absent := []*pb.Compare{{Key: key, Target: pb.Compare_CREATE}}
	present := []*pb.Compare{{Key: key, Result: pb.Compare_GREATER}}
	unchanged := []*pb.Compare{{Key: key, Target: pb.Compare_MOD, TargetUnion: &pb.Compare_ModRevision{ModRevision: 3}}}
	succeeded := &pb.TxnResponse{Succeeded: true}
	failed := &pb.TxnResponse{}
	for i, c := range []struct {
		request, response any
		kind              apprecord.RequestKind
		locks             int
	}{
		{&pb.PutRequest{Key: key, Lease: 1}, &pb.PutResponse{}, "put lock/7a", 0},
		{&pb.TxnRequest{Compare: absent, Success: put(1), Failure: get}, succeeded, "put lock/7a if absent", 1},
		{&pb.TxnRequest{Compare: absent, Success: put(1), Failure: get}, failed, "put lock/7a if absent", 0},
		{&pb.TxnRequest{Compare: absent, Success: put(0)}, succeeded, "put lock/7a if absent", 0},
		{&pb.TxnRequest{Compare: present, Failure: put(1)}, failed, "put lock/7a if matching", 1},
		{&pb.TxnRequest{Compare: unchanged, Success: put(1)}, succeeded, "put lock/7a if matching", 0},
		{&pb.TxnRequest{Success: get}, succeeded, "get lock/7a", 0},
		{&v3lockpb.LockRequest{Name: []byte("a b"), Lease: 1}, &v3lockpb.LockResponse{Key: key}, "lock a%20b/", 1},
		{&pb.StatusRequest{}, &pb.StatusResponse{}, "", 0},
	} {
		kind := describeRequest(c.request).Kind
		locks := lockEntries(c.request, c.response)
		assert.Equal(t, c.kind, kind, "row %d", i)
		assert.Len(t, locks, c.locks, "row %d", i)
	}
}

func TestInterceptorDoesOnlyWhatEtcdCan(t *testing.T) {
	const short, etcds, long = 2 * time.Second, 7 * time.Second, time.Hour
	const requests, replies = apprecord.DropRequests, apprecord.DropReplies
	local := &pb.RangeRequest{Serializable: true}
	for name, c := range map[string]struct {
		fault             apprecord.RequestFault
		request, response any
		deadline, held    time.Duration
		applied           bool
	}{
		"a dropped write":          {requests, &pb.PutRequest{}, &pb.PutResponse{}, long, etcds, false},
		"the client's deadline":    {requests, &pb.PutRequest{}, &pb.PutResponse{}, short, short, false},
		"a lost reply":             {replies, &pb.PutRequest{}, &pb.PutResponse{}, long, etcds, true},
		"the reply to a read":      {replies, &pb.RangeRequest{}, &pb.RangeResponse{}, long, 0, true},
		"nothing to delete":        {replies, &pb.DeleteRangeRequest{}, &pb.DeleteRangeResponse{}, long, 0, true},
		"a local read":             {requests, local, &pb.RangeResponse{}, long, 0, true},
		"a local read, in a hurry": {requests, local, &pb.RangeResponse{}, short, short, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			i := interceptor{&handler{out: io.Discard}, func(q apprecord.Question) apprecord.Answer {
				if q.Fault != c.fault {
					return apprecord.Answer{}
				}
				return apprecord.Answer{Injection: 1, Timeout: etcds}
			}}
			ctx, cancel := context.WithTimeout(context.WithValue(t.Context(), callKey{}, new(call)), c.deadline)
			defer cancel()
			start := time.Now()
			applied := false
			_, err := i.unary(ctx, c.request, nil, func(context.Context, any) (any, error) {
				applied = true
				return c.response, nil
			})
			assert.Equal(t, c.held, time.Since(start), name)
			assert.Equal(t, c.applied, applied, name)
			assert.Equal(t, c.held > 0, errors.Is(err, rpctypes.ErrGRPCTimeout), name)
		})
	}
}
