package etcd

import (
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// outcome returns the outcome of an operation with an error; sent reports whether any part of it
// was handed to a connection.
func outcome(op reckon.Op, sent bool, err error) history.Outcome {
	switch {
	case err == nil:
		return history.OK
	case op.Kind == history.Read, !sent, isDefiniteFailure(op.Verb, err):
		return history.Failed
	}
	return history.Unknown
}

// A refusal is an error of a write that guarantees that it had no effect and never will, with the
// place in etcd's source that guarantees it.
type refusal struct {
	err error
	why string
}

// interceptorRefusals are definite for every kind of write. With any other error, the outcome of a keep-alive is
// Unknown. A follower forwards it to the leader until it gets a response (LeaseRenew in etcdserver/v3_server.go), and
// reports only the last attempt. An earlier attempt may have renewed the lease, even if the last found no leader or no
// lease.
var interceptorRefusals = []refusal{
	{
		rpctypes.ErrGRPCNotCapable,
		"etcdserver/api/v3rpc/interceptor.go newUnaryInterceptor, newStreamInterceptor: refused before its handler",
	},
	{
		rpctypes.ErrGRPCNotSupportedForLearner,
		"etcdserver/api/v3rpc/interceptor.go newUnaryInterceptor, newStreamInterceptor: refused before its handler",
	},
	{
		rpctypes.ErrGRPCInvalidClientAPIVersion,
		"etcdserver/api/v3rpc/interceptor.go newUnaryInterceptor, newStreamInterceptor: refused before its handler",
	},
}

// refusals are those of all writes that are proposed: puts, deletions, transactions, and grants and
// revocations of leases. With any other error, their outcome is Unknown. Some look as if they belonged
// here, but do not:
//
// ErrNoSpace is returned before the proposal (api/v3rpc/quota.go), but also after the put was
// applied: quotaApplierV3.Put (apply/quota.go) checks the quota, applies the put, and only then
// replaces the answer by this error.
//
// ErrCompacted and ErrFutureRev of a transaction that reads an old revision and writes: members may
// have compacted up to different revisions, so that one refuses what another applied (etcd 18667).
//
// ErrTimeout and its variants, ErrLeaderChanged and ErrStopped end the wait for a proposal that is
// still in progress and may yet be applied.
var refusals = []refusal{
	{
		rpctypes.ErrGRPCRequestTooManyRequests,
		"etcdserver/v3_server.go processInternalRaftRequestOnce: refused before it is proposed",
	},
	{
		rpctypes.ErrGRPCRequestTooLarge,
		"etcdserver/v3_server.go processInternalRaftRequestOnce: refused before it is proposed",
	},
	{
		rpctypes.ErrGRPCInvalidAuthToken,
		"etcdserver/v3_server.go processInternalRaftRequestOnce: AuthInfoFromCtx comes before the proposal",
	},
	{
		rpctypes.ErrGRPCEmptyKey,
		"etcdserver/api/v3rpc/key.go checkPutRequest, checkDeleteRequest: refused before the server sees it",
	},
	{
		rpctypes.ErrGRPCNoLeader, "etcdserver/api/v3rpc/interceptor.go newUnaryInterceptor: " +
			"refused before its handler, the only place for a proposal",
	},
	{
		rpctypes.ErrGRPCPermissionDenied,
		"etcdserver/apply/auth.go authApplierV3: every member refuses to apply it, by the same state",
	},
	{
		rpctypes.ErrGRPCAuthOldRevision,
		"etcdserver/apply/auth.go authApplierV3: every member refuses to apply it, by the same state",
	},
	{
		rpctypes.ErrGRPCUserEmpty,
		"etcdserver/apply/auth.go authApplierV3: every member refuses to apply it, by the same state",
	},
	{rpctypes.ErrGRPCDuplicateKey, "etcdserver/api/v3rpc/key.go checkIntervals: refused before the server sees it"},
	{rpctypes.ErrGRPCTooManyOps, "etcdserver/api/v3rpc/key.go checkTxnRequest: refused before the server sees it"},
	{
		rpctypes.ErrGRPCLeaseNotFound, "etcdserver/txn/put.go checkLease: before anything is written; " +
			"lease/lessor.go Revoke: there is nothing to revoke",
	},
	{rpctypes.ErrGRPCLeaseExist, "lease/lessor.go Grant: returned before the lease is made"},
	{rpctypes.ErrGRPCLeaseTTLTooLarge, "lease/lessor.go Grant: returned before the lease is made"},
}

// plainRefusals lists the definite refusals that have no error value in rpctypes. They are matched by message prefix.
var plainRefusals = []struct{ message, why string }{
	{"raft proposal dropped", "raft.go: each return of ErrProposalDropped comes before the entry is appended or sent on"},
	{"grpc: received message larger than max", "gRPC's server drops it before it is decoded"},
	{"trying to send message larger than max", "gRPC's client does not send it"},
}

// isDefiniteFailure reports whether the error guarantees that the write had no effect.
func isDefiniteFailure(verb history.Verb, err error) bool {
	message := rpctypes.ErrorDesc(err) // works for gRPC's errors and for those that etcd's client has converted
	is := func(r refusal) bool { return message == rpctypes.ErrorDesc(r.err) }
	switch {
	case slices.ContainsFunc(interceptorRefusals, is):
		return true
	case verb == history.KeepAlive:
		return false
	case slices.ContainsFunc(refusals, is):
		return true
	}
	return slices.ContainsFunc(plainRefusals,
		func(r struct{ message, why string }) bool { return strings.HasPrefix(message, r.message) })
}
