package trace

import (
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func TestReadCountsForWhatItCouldHaveReturned(t *testing.T) {
	read := func(key, end string, omits apprecord.Aspects) []apprecord.Entry {
		return []apprecord.Entry{{Kind: apprecord.Read, Range: apprecord.Range{Key: key, End: end}, Omits: omits, Revision: 9}}
	}
	onlyFound := read("b", "", apprecord.Absences)
	ranked := slices.Concat(onlyFound, read("a", "z", 0))
	ranked[1].Kind = apprecord.Ranked
	for name, c := range map[string]struct {
		request *pb.RangeRequest
		more    bool
		want    []apprecord.Entry
	}{
		"plain":         {&pb.RangeRequest{}, false, read("a", "z", 0)},
		"count":         {&pb.RangeRequest{CountOnly: true}, false, read("a", "z", apprecord.AllAspects)},
		"keys":          {&pb.RangeRequest{KeysOnly: true}, false, read("a", "z", apprecord.Values)},
		"a first page":  {&pb.RangeRequest{Limit: 1}, true, read("a", "b\x00", 0)},
		"the last page": {&pb.RangeRequest{Limit: 1}, false, read("a", "z", 0)},
		"newer keys":    {&pb.RangeRequest{MinModRevision: 3}, false, onlyFound},
		"the last key":  {&pb.RangeRequest{Limit: 1, SortOrder: pb.RangeRequest_DESCEND}, true, ranked},
		"the oldest":    {&pb.RangeRequest{Limit: 1, SortTarget: pb.RangeRequest_CREATE}, true, ranked},
		"the oldest of one": {
			&pb.RangeRequest{Limit: 1, SortTarget: pb.RangeRequest_CREATE}, false,
			slices.Concat(onlyFound, informedEntries([]byte("a"), []byte("z"), 9)),
		},
	} {
		c.request.Key = []byte("a")
		c.request.RangeEnd = []byte("z")
		header := &pb.ResponseHeader{Revision: 9}
		response := &pb.RangeResponse{Header: header, More: c.more, Kvs: []*mvccpb.KeyValue{{Key: []byte("b")}}}
		if got := (&call{request: c.request}).onResponse(response); !slices.Equal(got, c.want) {
			t.Errorf("%s: %+v", name, got)
		}
		txn := &pb.TxnRequest{Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: c.request}}}}
		got := (&call{request: txn}).onResponse(&pb.TxnResponse{
			Header: header, Responses: []*pb.ResponseOp{{Response: &pb.ResponseOp_ResponseRange{ResponseRange: response}}},
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s, in a transaction: %+v", name, got)
		}
	}
}

func TestRefusalNamesTheLeaseOfAWrite(t *testing.T) {
	put := &pb.PutRequest{Key: []byte("a/"), Lease: 7}
	ops := []*pb.RequestOp{
		{Request: &pb.RequestOp_RequestRange{}}, {Request: &pb.RequestOp_RequestPut{RequestPut: put}},
		{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: []byte("b")}}},
	}
	leased := apprecord.Entry{Kind: apprecord.Refused, OfLease: true, Range: apprecord.Range{Key: "a/"}, Lease: 7}
	for request, want := range map[any]apprecord.Entry{
		put: leased, &pb.TxnRequest{Success: ops}: leased, &pb.TxnRequest{Failure: ops}: leased,
		&v3lockpb.LockRequest{Name: []byte("a"), Lease: 7}:         leased,
		&v3electionpb.CampaignRequest{Name: []byte("a"), Lease: 7}: leased,
		&pb.TxnRequest{Success: ops[2:]}:                           {Kind: apprecord.Refused},
		&pb.LeaseKeepAliveRequest{ID: 7}:                           {Kind: apprecord.Refused, OfLease: true},
	} {
		if got := (&call{request: request}).refusedEntry(""); got != want {
			t.Errorf("%T %v: got %+v, want %+v", request, request, got, want)
		}
	}
}

func TestOnlyWhatARequestRemovedIsReleased(t *testing.T) {
	key := []byte("lock/1")
	ofKey := []apprecord.Entry{{Kind: apprecord.Released, Range: apprecord.Range{Key: "lock/1"}}}
	remove := &pb.DeleteRangeRequest{Key: key}
	removed := &pb.DeleteRangeResponse{Deleted: 1}
	txn := &pb.TxnRequest{
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: remove}}},
		Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: key}}}},
	}
	succeeded := &pb.TxnResponse{Succeeded: true, Responses: []*pb.ResponseOp{
		{Response: &pb.ResponseOp_ResponseDeleteRange{ResponseDeleteRange: removed}},
	}}
	for name, tc := range map[string]struct {
		request, response any
		want              []apprecord.Entry
	}{
		"delete":         {remove, removed, ofKey},
		"delete nothing": {remove, &pb.DeleteRangeResponse{}, nil},
		"transaction":    {txn, succeeded, ofKey},
		"other branch":   {txn, &pb.TxnResponse{Responses: []*pb.ResponseOp{{}}}, nil},
		"nested": {
			&pb.TxnRequest{Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestTxn{RequestTxn: txn}}}},
			&pb.TxnResponse{Responses: []*pb.ResponseOp{{Response: &pb.ResponseOp_ResponseTxn{ResponseTxn: succeeded}}}},
			ofKey,
		},
		"unlock": {&v3lockpb.UnlockRequest{Key: key}, &v3lockpb.UnlockResponse{}, ofKey},
		"resign": {
			&v3electionpb.ResignRequest{Leader: &v3electionpb.LeaderKey{Key: key}},
			&v3electionpb.ResignResponse{}, ofKey,
		},
		"revoke": {
			&pb.LeaseRevokeRequest{ID: 7}, &pb.LeaseRevokeResponse{},
			[]apprecord.Entry{{Kind: apprecord.Released, Lease: 7}},
		},
		"put": {&pb.PutRequest{Key: key}, &pb.PutResponse{}, nil},
	} {
		entries := (&call{request: tc.request}).onServed(tc.response)
		got := slices.DeleteFunc(entries, func(e apprecord.Entry) bool { return e.Kind != apprecord.Released })
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}
