package server

import (
	"context"
	"errors"
	"math"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
)

// The code in api*.go serves the store over etcd's v3 API, so that etcdctl, clientv3 and whatever else speaks to etcd
// can use it as far as its semantics go: Range, Put, DeleteRange, Watch, and what Maintenance and Cluster report about
// members. What could only be answered falsely is Unimplemented: transactions, leases, authentication, compaction.
//
// A revision is local: the member's sequence number, shifted by 8 bits, and twice the member's
// index. It rises with every change that the member applies. It means nothing at another member,
// which answers it as compacted: the API's own way of saying "list again". The lowest bit is left
// free, since clients go on from a revision plus one.
//
// These commands of etcdctl also differ from etcd:
//
//   - del of a key always leaves a tombstone with a new revision, because another member may have the key.
//   - snapshot save writes the current keys, for etcdutl snapshot restore.
//   - member add makes the process at that address join with its data. It must be alone in a cluster of the same name.
//   - endpoint hashkv hashes the member's whole state, so --cluster shows whether the members agree.

// apiStore is a member, as the API uses it. Its methods may be called at any time.
type apiStore interface {
	// Write puts and deletes keys, and waits for the answer or the end of ctx.
	Write(ctx context.Context, ops []core.Op) (core.Answer, error)
	// View returns the present state and the member that returned it; the error says why the member
	// does not serve.
	View() (APIView, error)
	// Info returns what the member reports about itself, even when it does not serve.
	Info() APIInfo
	// Members lists the members that this one knows.
	Members() []core.View
	// Forget removes another member for ever.
	Forget(ctx context.Context, id uint64) error
	// Invite has the process at a peer address join the cluster.
	Invite(ctx context.Context, addr string) error
	// Hub returns the buffer of applied changes.
	Hub() *APIHub
}

// APIView is a state at an instant.
type APIView struct {
	State *core.Snapshot
	Seq   int64
	Index uint8
	Root  core.Root
}

// APIInfo is what a member knows of itself and the others.
type APIInfo struct {
	Cluster, ID uint64
	Seq         int64
	Index       uint8
	NotReady    error
	Bytes       int64 // of entries in memory
}

// APIRevision returns the revision of a sequence number at the member with the index.
func APIRevision(seq int64, index uint8) int64 { return seq<<8 | int64(index)<<1 }

// parseRevision returns the sequence number of the first change at or after the revision. ok reports whether the
// revision, or the one before it, belongs to the member with the index.
func parseRevision(revision int64, index uint8) (seq int64, ok bool) {
	return revision>>8 + revision&1, uint8(revision)>>1 == index
}

const (
	// maxRequestBytes is etcd's limit on a request, in bytes.
	maxRequestBytes = 1.5 * 1024 * 1024
	// messageOverheadBytes is how much larger than its keys and values a message may be.
	messageOverheadBytes = 512 * 1024
	// version is the version of etcd's API that the server follows.
	version = "3.6.0"
)

// apiServer returns a gRPC server of the store.
func apiServer(s apiStore) *grpc.Server {
	g := grpc.NewServer(
		grpc.MaxRecvMsgSize(maxRequestBytes+messageOverheadBytes),
		grpc.MaxSendMsgSize(math.MaxInt32),
		grpc.MaxConcurrentStreams(1<<20),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: keepaliveMin}),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: keepaliveEvery, Timeout: keepaliveWait}),
	)
	pb.RegisterKVServer(g, &kv{s: s})
	pb.RegisterWatchServer(g, &watchServer{s: s})
	pb.RegisterMaintenanceServer(g, &maintenance{s: s})
	pb.RegisterClusterServer(g, &clusterServer{s: s})
	pb.RegisterLeaseServer(g, pb.UnimplementedLeaseServer{})
	pb.RegisterAuthServer(g, pb.UnimplementedAuthServer{})
	return g
}

func header(i APIInfo) *pb.ResponseHeader {
	return &pb.ResponseHeader{ClusterId: i.Cluster, MemberId: i.ID, Revision: APIRevision(max(i.Seq, 1), i.Index)}
}

// toGRPCError converts a store error to the one that a client gets.
func toGRPCError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, core.ErrBusy):
		return rpctypes.ErrGRPCRequestTooManyRequests
	case errors.Is(err, core.ErrFull), errors.Is(err, core.ErrDisk):
		return status.Error(codes.ResourceExhausted, "gossip: "+err.Error())
	case errors.Is(err, core.ErrNoMember):
		return rpctypes.ErrGRPCMemberNotFound
	case errors.Is(err, core.ErrNobody):
		return status.Error(codes.FailedPrecondition, "gossip: "+err.Error())
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	}
	return status.Error(codes.Unavailable, "gossip: "+err.Error())
}

// keyValue returns an entry in the form of etcd's API.
func keyValue(e *core.Entry, index uint8) *mvccpb.KeyValue {
	kv := &mvccpb.KeyValue{Key: []byte(e.Key), ModRevision: APIRevision(e.Mod, index)}
	if !e.Deleted {
		kv.Value = []byte(e.Value)
		kv.CreateRevision = APIRevision(e.Create, index)
		kv.Version = e.Version
	}
	return kv
}

// inRange reports whether the key matches etcd's key and range_end.
func inRange(key, from, end string) bool {
	switch end {
	case "":
		return key == from
	case "\x00":
		return key >= from
	}
	return key >= from && key < end
}
