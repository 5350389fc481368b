package etcd

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/external"
)

func newGuest(t testing.TB) *guest {
	t.Helper()
	g := &guest{}
	require.NoError(t, g.enter(external.Access{Prefix: "/reckon/x/"}, func(error) {}))
	g.leases.all = []int64{77} // so that none has to be granted
	g.leases.ids.Store(int64(77), true)
	return g
}

// txn is a transaction that does it on a condition about the range, and otherwise in a transaction of its own.
func txn(key, end string, do *pb.RequestOp) proto.Message {
	nested := &pb.RequestOp{Request: &pb.RequestOp_RequestTxn{RequestTxn: &pb.TxnRequest{Success: []*pb.RequestOp{do}}}}
	return &pb.TxnRequest{
		Compare: []*pb.Compare{{Key: []byte(key), RangeEnd: []byte(end)}},
		Success: []*pb.RequestOp{do}, Failure: []*pb.RequestOp{nested},
	}
}

// A guest's requests are about keys below its prefix, whatever they ask for; the original is left as it was.
func TestGuestStaysBelow(t *testing.T) {
	g := newGuest(t)
	put := &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: []byte("p"), Lease: 3}}}
	for _, c := range []struct{ asked, want proto.Message }{
		{&pb.RangeRequest{Key: []byte("7")}, &pb.RangeRequest{Key: []byte("/reckon/x/7")}},
		{&pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("b")}, &pb.RangeRequest{Key: []byte("/reckon/x/a"), RangeEnd: []byte("/reckon/x/b")}},
		{&pb.RangeRequest{Key: []byte("\x00"), RangeEnd: []byte("\x00")}, &pb.RangeRequest{Key: []byte("/reckon/x/"), RangeEnd: []byte("/reckon/x0")}},
		{&pb.RangeRequest{Key: []byte("a"), RangeEnd: []byte("\x00")}, &pb.RangeRequest{Key: []byte("/reckon/x/a"), RangeEnd: []byte("/reckon/x0")}},
		{&pb.DeleteRangeRequest{Key: []byte("\x00"), RangeEnd: []byte("\x00")}, &pb.DeleteRangeRequest{Key: []byte("/reckon/x/"), RangeEnd: []byte("/reckon/x0")}},
		{&pb.PutRequest{Key: []byte("7")}, &pb.PutRequest{Key: []byte("/reckon/x/7"), Lease: 77}},
		{
			txn("a", "\x00", put),
			func() proto.Message {
				below := &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: []byte("/reckon/x/p"), Lease: g.base + 3}}}
				return txn("/reckon/x/a", "/reckon/x0", below)
			}(),
		},
		{&pb.LeaseGrantRequest{ID: 5, TTL: 4}, &pb.LeaseGrantRequest{ID: g.base + 5, TTL: 4}},
		{&pb.LeaseRevokeRequest{ID: 1 << 50}, &pb.LeaseRevokeRequest{ID: 1 << 50}},
	} {
		before := proto.Clone(c.asked)
		got, err := g.rewriteRequest(t.Context(), nil, c.asked)
		if assert.NoError(t, err, "%v", c.asked) {
			assert.True(t, proto.Equal(got.(proto.Message), c.want),
				"%v is asked as %v, %v; want %v", c.asked, got, err, c.want)
		}
		if !proto.Equal(before, c.asked) {
			t.Errorf("%v became %v: it may be sent again", before, c.asked)
		}
	}
}

// What a guest is answered looks as if the store were its own.
func TestGuestIsAnsweredItsOwnKeys(t *testing.T) {
	g := newGuest(t)
	kv := func(key string, lease int64) *mvccpb.KeyValue {
		return &mvccpb.KeyValue{Key: []byte(key), Lease: lease}
	}
	nested := &pb.TxnResponse{Responses: []*pb.ResponseOp{{Response: &pb.ResponseOp_ResponseTxn{ResponseTxn: &pb.TxnResponse{Responses: []*pb.ResponseOp{
		{Response: &pb.ResponseOp_ResponseRange{ResponseRange: &pb.RangeResponse{Kvs: []*mvccpb.KeyValue{kv("/reckon/x/a", 77), kv("/reckon/x/b", g.base+2)}}}},
	}}}}}}
	g.rewriteResponse(nested)
	got := nested.Responses[0].GetResponseTxn().Responses[0].GetResponseRange().Kvs
	assert.True(t, proto.Equal(got[0], kv("a", 0)), "got %v", got)
	assert.True(t, proto.Equal(got[1], kv("b", 2)), "got %v", got)
	watched := &pb.WatchResponse{Events: []*mvccpb.Event{{Kv: kv("/reckon/x/c", 0), PrevKv: kv("/reckon/x/c", 77)}}}
	g.rewriteResponse(watched)
	e := watched.Events[0]
	assert.True(t, proto.Equal(e.Kv, kv("c", 0)), "got %v", e)
	assert.True(t, proto.Equal(e.PrevKv, kv("c", 0)), "got %v", e)
}

// A lease takes a thousand keys; a key stays with its own.
func TestGuestSpreadsKeysOverLeases(t *testing.T) {
	g := newGuest(t)
	for n := range maxKeysPerLease {
		if id := g.leases.assign(string(rune(n))); id != 77 {
			t.Fatalf("key %d has lease %d", n, id)
		}
	}
	if id := g.leases.assign("one more"); id != 0 {
		t.Errorf("one more key has lease %d, which is full", id)
	}
	if id := g.leases.assign(string(rune(5))); id != 77 {
		t.Errorf("an old key has lease %d", id)
	}
}

// A write that is refused because its lease is gone tells that at once, if the lease is the guest's own.
func TestGuestHearsOfItsLease(t *testing.T) {
	g := newGuest(t)
	lost := 0
	g.leases.lost = func(error) { lost++ }
	g.leases.checkPutError(77, rpctypes.ErrGRPCNoSpace)
	g.leases.checkPutError(5, rpctypes.ErrGRPCLeaseNotFound) // one of the load's own, which may end
	if lost != 0 {
		t.Errorf("it was told %d times, and its lease is there", lost)
	}
	g.leases.checkPutError(77, rpctypes.ErrGRPCLeaseNotFound)
	if lost != 1 {
		t.Errorf("it was told %d times, want once", lost)
	}
}

// A guest administers nothing.
func TestGuestPassesNoOrders(t *testing.T) {
	g := newGuest(t)
	for _, method := range []string{
		"/etcdserverpb.KV/Compact", "/etcdserverpb.Maintenance/Defragment", "/etcdserverpb.Maintenance/MoveLeader",
		"/etcdserverpb.Maintenance/Alarm", "/etcdserverpb.Maintenance/Downgrade", "/etcdserverpb.Cluster/MemberAdd",
		"/etcdserverpb.Cluster/MemberRemove", "/etcdserverpb.Auth/UserAdd", "/etcdserverpb.Lease/LeaseLeases",
	} {
		if err := g.unary(t.Context(), method, &pb.CompactionRequest{}, nil, nil, nil); err == nil {
			t.Errorf("%s passes", method)
		}
		if _, err := g.stream(t.Context(), nil, nil, method, nil); err == nil {
			t.Errorf("%s passes as a stream", method)
		}
	}
}

// Whatever range is asked for, it lies below the prefix.
func FuzzGuestRange(f *testing.F) {
	f.Add("a", "b")
	f.Add("\x00", "\x00")
	f.Add("", "")
	f.Add("\xff\xff", "\xff\xff\xff")
	g := newGuest(f)
	f.Fuzz(func(t *testing.T, key, end string) {
		first, last := g.prefixedRange([]byte(key), []byte(end))
		assert.True(t, strings.HasPrefix(string(first), "/reckon/x/"),
			"%q to %q is asked as %q to %q", key, end, first, last)
		assert.False(t, len(last) > 0 && (string(last) < "/reckon/x/" || string(last) > "/reckon/x0"),
			"%q to %q is asked as %q to %q", key, end, first, last)
		if (end == "") != (len(last) == 0) {
			t.Errorf("%q to %q is asked as %q to %q: one key is no range", key, end, first, last)
		}
	})
}

// What may not be read is said of the user, or of a client that gives none.
func TestGuestSaysWhoMayNot(t *testing.T) {
	for user, want := range map[string]string{"": "without --user, the client may not read below /reckon/x/", "visitor": "the user visitor may not read below /reckon/x/"} {
		g := newGuest(t)
		g.access.User = user
		if err := g.explainRefusal("read", rpctypes.ErrGRPCPermissionDenied); !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: want %q", err, want)
		}
	}
}
