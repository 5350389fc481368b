package trace

import (
	"context"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// describeRequest returns the request of a message. Its kind is "" if no fault affects such a message.
func describeRequest(message any) apprecord.Request {
	single := func(name string, key, end []byte) apprecord.Request {
		return apprecord.NewRequest("", apprecord.Operation{Name: name, Keys: keyRange(key, end)})
	}
	below := func(name string, directory []byte) apprecord.Request {
		return single(name, []byte(string(directory)+"/"), []byte(string(directory)+"0"))
	}
	switch r := message.(type) {
	case *pb.RangeRequest:
		read := single("get", r.Key, r.RangeEnd)
		read.ReadsValues = !r.KeysOnly && !r.CountOnly
		return read
	case *pb.PutRequest:
		return single("put", r.Key, nil)
	case *pb.DeleteRangeRequest:
		return single("delete", r.Key, r.RangeEnd)
	case *pb.TxnRequest:
		return describeTxn(r)
	case *pb.WatchCreateRequest:
		watch := single("watch", r.Key, r.RangeEnd)
		watch.Filter = apprecord.Filter{
			NoPut:    slices.Contains(r.Filters, pb.WatchCreateRequest_NOPUT),
			NoDelete: slices.Contains(r.Filters, pb.WatchCreateRequest_NODELETE),
		}
		return watch
	case *pb.LeaseGrantRequest:
		return apprecord.Request{Kind: "grant lease"}
	case *pb.LeaseRevokeRequest:
		return apprecord.Request{Kind: "revoke lease", Lease: r.ID}
	case *pb.AuthenticateRequest:
		return apprecord.Request{Kind: "authenticate"}
	case *v3lockpb.LockRequest:
		return below("lock", r.Name)
	case *v3lockpb.UnlockRequest:
		return single("unlock", r.Key, nil)
	case *v3electionpb.CampaignRequest:
		return below("campaign", r.Name)
	case *v3electionpb.ResignRequest:
		return single("resign", r.GetLeader().GetKey(), nil)
	}
	return apprecord.Request{}
}

// leasedWrite returns the first key that the request writes with a lease. The lease is 0 if there is none.
func leasedWrite(request any) (key string, lease int64) {
	switch r := request.(type) {
	case *pb.PutRequest:
		return string(r.GetKey()), r.GetLease()
	case *v3lockpb.LockRequest:
		return string(r.Name) + "/", r.Lease
	case *v3electionpb.CampaignRequest:
		return string(r.Name) + "/", r.Lease
	case *pb.TxnRequest:
		for _, op := range slices.Concat(r.Success, r.Failure) {
			if key, lease = leasedWrite(op.GetRequestPut()); lease != 0 {
				break
			}
		}
	}
	return key, lease
}

// describeTxn names a transaction by its writes, or else by what it reads or compares.
func describeTxn(r *pb.TxnRequest) apprecord.Request {
	var condition string
	switch {
	case slices.ContainsFunc(r.Compare, requiresAbsence):
		condition = "if absent"
	case len(r.Compare) > 0:
		condition = "if matching"
	}
	ops := txnOperations(r)
	isRead := func(op apprecord.Operation) bool { return op.Name == "get" }
	if writes := slices.DeleteFunc(slices.Clone(ops), isRead); len(writes) > 0 {
		ops = writes
	}
	return apprecord.NewRequest(condition, ops...)
}

func txnOperations(txn *pb.TxnRequest) (all []apprecord.Operation) {
	add := func(name string, key, end []byte) {
		all = append(all, apprecord.Operation{Name: name, Keys: keyRange(key, end)})
	}
	for _, c := range txn.GetCompare() {
		add("get", c.Key, c.RangeEnd)
	}
	for _, op := range slices.Concat(txn.GetSuccess(), txn.GetFailure()) {
		switch r := op.Request.(type) {
		case *pb.RequestOp_RequestRange:
			add("get", r.RequestRange.GetKey(), r.RequestRange.GetRangeEnd())
		case *pb.RequestOp_RequestPut:
			add("put", r.RequestPut.GetKey(), nil)
		case *pb.RequestOp_RequestDeleteRange:
			add("delete", r.RequestDeleteRange.GetKey(), r.RequestDeleteRange.GetRangeEnd())
		case *pb.RequestOp_RequestTxn:
			all = append(all, txnOperations(r.RequestTxn)...)
		}
	}
	return all
}

// comparesWithZero reports whether the comparison asks only whether the key exists.
func comparesWithZero(c *pb.Compare) bool {
	ofCounter := c.Target != pb.Compare_VALUE && c.Target != pb.Compare_LEASE
	return ofCounter && max(c.GetVersion(), c.GetCreateRevision(), c.GetModRevision()) == 0
}

func requiresAbsence(c *pb.Compare) bool { return comparesWithZero(c) && c.Result == pb.Compare_EQUAL }

// hasChanged reports whether the response is that of a write that changed something.
func hasChanged(response any) bool {
	switch r := response.(type) {
	case *pb.PutResponse, *pb.LeaseGrantResponse, *pb.LeaseRevokeResponse, *v3lockpb.LockResponse,
		*v3lockpb.UnlockResponse, *v3electionpb.CampaignResponse, *v3electionpb.ResignResponse:
		return true
	case *pb.DeleteRangeResponse:
		return r.GetDeleted() > 0
	case *pb.TxnResponse:
		return slices.ContainsFunc(r.GetResponses(), func(op *pb.ResponseOp) bool {
			return op.GetResponsePut() != nil || hasChanged(op.GetResponseDeleteRange()) || hasChanged(op.GetResponseTxn())
		})
	}
	return false
}

// lockEntries returns the locks that the request has created.
func lockEntries(request, response any) (all []apprecord.Entry) {
	add := func(key []byte, lease, revision int64) {
		if lease != 0 {
			all = append(all, apprecord.Entry{Kind: apprecord.Locked, Range: keyRange(key, nil), Lease: lease, Revision: revision})
		}
	}
	switch r := response.(type) {
	case *v3lockpb.LockResponse:
		add(r.Key, request.(*v3lockpb.LockRequest).Lease, r.Header.GetRevision())
	case *v3electionpb.CampaignResponse:
		add(r.GetLeader().GetKey(), r.GetLeader().GetLease(), r.GetLeader().GetRev())
	case *pb.TxnResponse:
		txn := request.(*pb.TxnRequest)
		ops := txn.Failure
		if r.Succeeded {
			ops = txn.Success
		}
		for _, op := range ops {
			put := op.GetRequestPut()
			showedAbsence := func(c *pb.Compare) bool {
				isSameKey := keyRange(c.Key, c.RangeEnd).Contains(string(put.GetKey()))
				return isSameKey && comparesWithZero(c) && requiresAbsence(c) == r.Succeeded
			}
			if slices.ContainsFunc(txn.Compare, showedAbsence) {
				add(put.GetKey(), put.GetLease(), r.Header.GetRevision())
			}
		}
	}
	return all
}

// releaseEntries returns what the request has deleted or revoked.
func releaseEntries(request, response any) (all []apprecord.Entry) {
	deleted := func(key, end []byte) []apprecord.Entry {
		return []apprecord.Entry{{Kind: apprecord.Released, Range: keyRange(key, end)}}
	}
	switch r := response.(type) {
	case *pb.LeaseRevokeResponse:
		return []apprecord.Entry{{Kind: apprecord.Released, Lease: request.(*pb.LeaseRevokeRequest).ID}}
	case *v3lockpb.UnlockResponse:
		return deleted(request.(*v3lockpb.UnlockRequest).Key, nil)
	case *v3electionpb.ResignResponse:
		return deleted(request.(*v3electionpb.ResignRequest).GetLeader().GetKey(), nil)
	case *pb.DeleteRangeResponse:
		if r.GetDeleted() > 0 {
			keys := request.(*pb.DeleteRangeRequest)
			return deleted(keys.GetKey(), keys.GetRangeEnd())
		}
	case *pb.TxnResponse:
		ops := request.(*pb.TxnRequest).GetFailure()
		if r.GetSucceeded() {
			ops = request.(*pb.TxnRequest).GetSuccess()
		}
		for i, result := range r.GetResponses()[:min(len(ops), len(r.GetResponses()))] {
			all = append(all, releaseEntries(ops[i].GetRequestDeleteRange(), result.GetResponseDeleteRange())...)
			all = append(all, releaseEntries(ops[i].GetRequestTxn(), result.GetResponseTxn())...)
		}
	}
	return all
}

// minRequestTimeout is less than any timeout of etcd.
const minRequestTimeout = 5 * time.Second

// cannotTimeOut reports whether a member would never end the request with a timeout. It answers a serializable read by
// itself, so only the client's own deadline can end that.
func cannotTimeOut(ctx context.Context, request any) bool {
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) <= minRequestTimeout {
		return false
	}
	switch r := request.(type) {
	case *pb.RangeRequest:
		return r.Serializable
	case *pb.TxnRequest:
		needsQuorum := func(op *pb.RequestOp) bool { return !op.GetRequestRange().GetSerializable() }
		return !slices.ContainsFunc(slices.Concat(r.Success, r.Failure), needsQuorum)
	}
	return false
}
