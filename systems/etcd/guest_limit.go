package etcd

import (
	"context"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/external"
	"github.com/reckon-bench/reckon/reckon/history"
)

var _ external.System = (*externalCluster)(nil)

// LimitWrites makes every put depend on admit, also in a transaction. Reads, deletions and leases are not limited, so
// the run can always remove its keys.
func (c *externalCluster) LimitWrites(admit external.AdmitWrite) { c.etcd.users.guest.admit = admit }

// sendIfAdmitted calls send, unless the request has a put that is refused.
func (g *guest) sendIfAdmitted(ctx context.Context, request any, send func() error) error {
	if !hasPut(request) || g.admit == nil {
		return send()
	}
	done, err := g.admit(ctx, proto.Size(request.(proto.Message)))
	if err != nil {
		return err
	}
	err = send()
	t, traced := ctx.Value(traceKey{}).(*callTrace)
	switch {
	case err == nil:
		done(history.OK)
	case traced && t.member() == "":
		done(history.Failed)
	default:
		done(history.Unknown)
	}
	return err
}

// hasPut reports whether the request is a put, or a transaction with one in any branch.
func hasPut(request any) bool {
	switch r := request.(type) {
	case *pb.PutRequest:
		return r != nil
	case *pb.TxnRequest:
		return slices.ContainsFunc(slices.Concat(r.GetSuccess(), r.GetFailure()), func(op *pb.RequestOp) bool {
			return hasPut(op.GetRequestPut()) || hasPut(op.GetRequestTxn())
		})
	}
	return false
}
