package workloads

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/proto"
)

var n2 = &peer.Peer{Addr: &net.TCPAddr{IP: net.IPv4(10, 0, 0, 2).To4(), Port: 2379}}

// newWitness returns a witness whose clock counts its readings, and the lines that it records.
func newWitness() (*witness, *strings.Builder) {
	var lines strings.Builder
	var now time.Duration
	return &witness{
		Client: "c1", Nodes: map[netip.Addr]string{netip.MustParseAddr("10.0.0.2"): "n2"},
		Now:    func() time.Duration { now++; return now },
		Record: func(line []byte) { lines.Write(line) },
	}, &lines
}

var (
	header = &pb.ResponseHeader{Revision: 9}
	stored = &mvccpb.KeyValue{Key: []byte("k"), Value: []byte("v"), ModRevision: 8, CreateRevision: 7, Version: 2}
	found  = &pb.RangeResponse{Header: header, Kvs: []*mvccpb.KeyValue{stored}}
)

const storedJSON = `{"revision":8,"version":2,"created":7,"key":"k","value":"v"}`

func TestRequests(t *testing.T) {
	line := func(kind, rest string) string {
		return `{"answer":"` + kind + `","client":"c1","node":"n2","call":1,"return":2,` + rest + "}\n"
	}
	get := func(r *pb.RangeRequest) *pb.RequestOp {
		return &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: r}}
	}
	key := []byte("k")
	put := &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key, Value: key, Lease: 5}}}
	remove := &pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{}}}
	got := &pb.ResponseOp{Response: &pb.ResponseOp_ResponseRange{ResponseRange: found}}
	removed := func(n int64) *pb.TxnResponse {
		r := &pb.ResponseOp_ResponseDeleteRange{ResponseDeleteRange: &pb.DeleteRangeResponse{Deleted: n}}
		return &pb.TxnResponse{Header: header, Succeeded: true, Responses: []*pb.ResponseOp{{Response: r}}}
	}
	getOrPut := &pb.TxnRequest{
		Success: []*pb.RequestOp{get(&pb.RangeRequest{Key: key}), put},
		Failure: []*pb.RequestOp{get(&pb.RangeRequest{Key: key})},
	}
	when := func(all ...clientv3.Cmp) *pb.TxnRequest {
		q := new(pb.TxnRequest)
		for _, c := range all {
			q.Compare = append(q.Compare, c.GetCompare())
		}
		return q
	}
	absent := clientv3.Compare(clientv3.CreateRevision("k"), "=", 0)
	held := &pb.TxnResponse{Header: header, Succeeded: true}
	for _, tc := range []struct {
		name              string
		request, response any // a nil response fails the attempt
		want              string
	}{
		{
			"a range", &pb.RangeRequest{Key: key, RangeEnd: []byte("l"), Revision: 8, MinModRevision: 3, KeysOnly: true}, found,
			line("read", `"store":9,"ranges":[{"key":"k","end":"l","at":8,"since":3,"keys_only":true,"keys":[`+storedJSON+`]}]`),
		},
		{"a failed attempt", &pb.RangeRequest{Key: key}, nil, ""},
		{"a serializable read", &pb.RangeRequest{Key: key, Serializable: true}, found, ""},
		{"a limit", &pb.RangeRequest{Key: key, Limit: 1}, found, line("read", `"store":9`)},
		{"a count", &pb.RangeRequest{Key: key, CountOnly: true}, found, line("read", `"store":9`)},
		{"a filter", &pb.RangeRequest{Key: key, MaxCreateRevision: 1}, found, line("read", `"store":9`)},
		{"another order", &pb.RangeRequest{Key: key, SortTarget: pb.RangeRequest_MOD}, found, line("read", `"store":9`)},
		{
			"the branch that reads", getOrPut, &pb.TxnResponse{Header: header, Responses: []*pb.ResponseOp{got}},
			line("read", `"store":9,"ranges":[{"key":"k","keys":[`+storedJSON+`]}]`),
		},
		{
			"the branch that writes", getOrPut, &pb.TxnResponse{Header: header, Succeeded: true},
			line("wrote", `"store":9,"keys":[{"revision":9,"version":0,"key":"k","value":"k","lease":5}]`),
		},
		{
			"a serializable transaction", &pb.TxnRequest{Failure: []*pb.RequestOp{get(&pb.RangeRequest{Serializable: true})}},
			&pb.TxnResponse{Header: header}, "",
		},
		{
			"conditions that held",
			when(clientv3.Compare(clientv3.CreateRevision("k"), "=", 7), clientv3.Compare(clientv3.Version("k"), ">", 1)), held,
			line("read", `"store":9,"if":[{"key":"k","what":"created","is":"=","number":7},`+
				`{"key":"k","what":"version","is":"\u003e","number":1}],"held":true`),
		},
		{
			"conditions that failed",
			when(clientv3.Compare(clientv3.ModRevision("k").WithPrefix(), "<", 8),
				clientv3.Compare(clientv3.Value("k"), "!=", "v")),
			&pb.TxnResponse{Header: header},
			line("read", `"store":9,"if":[{"key":"k","what":"modified","is":"\u003c","number":8,"end":"l"},`+
				`{"key":"k","what":"value","is":"!=","value":"v"}]`),
		},
		{"a lease", when(absent, clientv3.Compare(clientv3.LeaseValue("k"), "=", 5)), held, line("read", `"store":9`)},
		{"ordered values", when(absent, clientv3.Compare(clientv3.Value("k"), "<", "v")), held, line("read", `"store":9`)},
		{"a deletion", &pb.TxnRequest{Success: []*pb.RequestOp{remove}}, removed(1), line("wrote", `"store":9`)},
		{"nothing to delete", &pb.TxnRequest{Success: []*pb.RequestOp{remove}}, removed(0), line("read", `"store":9`)},
		{"a grant", &pb.LeaseGrantRequest{}, &pb.LeaseGrantResponse{ID: 5, TTL: 2}, line("renewed", `"lease":5,"ttl":2`)},
		{
			"an unanswered revocation", &pb.LeaseRevokeRequest{ID: 5}, nil,
			`{"answer":"revoking","client":"c1","call":1,"return":2,"lease":5}` + "\n",
		},
	} {
		w, lines := newWitness()
		invoke := func(_ context.Context, _ string, _, response any, _ *grpc.ClientConn, options ...grpc.CallOption) error {
			if response == nil {
				return errors.New("timed out")
			}
			*options[0].(grpc.PeerCallOption).PeerAddr = *n2
			return nil
		}
		err := w.unary(t.Context(), "", tc.request, tc.response, nil, invoke)
		assert.Equal(t, tc.response == nil, err != nil, tc.name)
		assert.Equal(t, tc.want, lines.String(), tc.name)
	}
}

// A scriptedStream receives its responses in order.
type scriptedStream struct {
	grpc.ClientStream
	responses []proto.Message
}

func (*scriptedStream) Context() context.Context { return peer.NewContext(context.Background(), n2) }
func (*scriptedStream) SendMsg(any) error        { return nil }

func (s *scriptedStream) RecvMsg(message any) error {
	proto.Merge(message.(proto.Message), s.responses[0])
	s.responses = s.responses[1:]
	return nil
}

func TestStreams(t *testing.T) {
	deletion := &mvccpb.Event{Type: mvccpb.Event_DELETE, Kv: &mvccpb.KeyValue{Key: []byte("k"), ModRevision: 9}}
	responses := []proto.Message{
		&pb.WatchResponse{Header: header, Created: true, Canceled: true, WatchId: -1},
		&pb.WatchResponse{Header: header, Created: true, WatchId: 1},
		&pb.WatchResponse{Header: header, WatchId: 1, Events: []*mvccpb.Event{{Kv: stored}, deletion}},
		&pb.WatchResponse{Header: header, WatchId: -1},
		&pb.WatchResponse{Header: header, WatchId: 1, Canceled: true},
		&pb.LeaseKeepAliveResponse{ID: 5, TTL: 2},
		&pb.LeaseKeepAliveResponse{ID: 5},
	}
	w, lines := newWitness()
	open := func(
		context.Context, *grpc.StreamDesc, *grpc.ClientConn, string, ...grpc.CallOption,
	) (grpc.ClientStream, error) {
		return &scriptedStream{responses: responses}, nil
	}
	s, err := w.stream(t.Context(), nil, nil, "", open)
	for _, key := range []string{"refused", "k"} {
		create := &pb.WatchCreateRequest{Key: []byte(key), StartRevision: 8}
		request := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}
		err = errors.Join(err, s.SendMsg(request))
	}
	for _, r := range responses {
		err = errors.Join(err, s.RecvMsg(r.ProtoReflect().New().Interface()))
	}
	const from = `","client":"c1","node":"n2","call":1,"return":`
	want := `{"answer":"created` + from + `2,"store":9,"ranges":[{"key":"k","since":8}],"watch":1}
{"answer":"events` + from + `3,"store":9,"keys":[` + storedJSON +
		`,{"revision":9,"version":0,"key":"k","value":"","deleted":true}],"watch":1}
{"answer":"progress` + from + `4,"store":9,"watch":-1}
{"answer":"renewed` + from + `5,"lease":5,"ttl":2}
`
	if assert.NoError(t, err) {
		assert.Equal(t, want, lines.String())
	}
}
