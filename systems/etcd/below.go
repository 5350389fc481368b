package etcd

import (
	"context"
	"fmt"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/external"
)

// A guest intercepts all requests to a cluster that reckon does not own. It adds the prefix to the keys of requests and
// strips it from responses, so no other code sees it. A request that is not in allowedMethods is refused before it is
// sent.
type guest struct {
	access external.Access
	base   int64 // added to the lease IDs that the load chooses
	leases leases
	tokens tokens
	// permanent is set if the cluster ends with the run, so that keys need no lease of the guest's.
	permanent bool
	admit     external.AdmitWrite // nil if writes are not limited
}

// allowedMethods are the RPCs that a guest may call. None of them compacts, defragments, moves a leader or changes a
// member, an alarm or a user.
var allowedMethods = map[string]bool{
	"/etcdserverpb.KV/Range":             true,
	"/etcdserverpb.KV/Put":               true,
	"/etcdserverpb.KV/DeleteRange":       true,
	"/etcdserverpb.KV/Txn":               true,
	"/etcdserverpb.Watch/Watch":          true,
	"/etcdserverpb.Lease/LeaseGrant":     true,
	"/etcdserverpb.Lease/LeaseRevoke":    true,
	"/etcdserverpb.Lease/LeaseKeepAlive": true,
	"/etcdserverpb.Maintenance/Status":   true,
	"/etcdserverpb.Cluster/MemberList":   true,
	authenticateMethod:                   true,
}

func (g *guest) enter(a external.Access, lost func(error)) error {
	if len(a.Prefix) < 2 || !strings.HasSuffix(a.Prefix, "/") {
		return fmt.Errorf("--prefix %q: want a name that ends with a slash, such as /reckon/", a.Prefix)
	}
	g.access = a
	g.base = randomLeaseBase()
	g.tokens.access = a
	g.tokens.renewing = make(contextMutex, 1)
	g.leases.lost = lost
	g.leases.byKey = map[string]int64{}
	g.leases.granting = make(contextMutex, 1)
	return nil
}

// options returns the dial options that install the guest's interceptors.
func (g *guest) options() []grpc.DialOption {
	return []grpc.DialOption{grpc.WithChainUnaryInterceptor(g.unary), grpc.WithChainStreamInterceptor(g.stream)}
}

func errMethodNotAllowed(method string) error {
	return status.Errorf(codes.PermissionDenied, "reckon: a guest does not ask for %s", method)
}

func (g *guest) unary(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	if !allowedMethods[method] {
		return errMethodNotAllowed(method)
	}
	rewritten, err := g.rewriteRequest(ctx, cc, req)
	if err != nil {
		return err
	}
	err = g.sendIfAdmitted(ctx, rewritten, func() error {
		return g.tokens.callWithToken(ctx, cc, method, func(ctx context.Context) error {
			return invoke(ctx, method, rewritten, reply, cc, options...)
		})
	})
	if err == nil {
		g.leases.trackResponse(rewritten, reply)
		g.rewriteResponse(reply)
	} else if put, ok := rewritten.(*pb.PutRequest); ok {
		g.leases.checkPutError(put.Lease, err)
	}
	return err
}

func (g *guest) stream(
	ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer,
	options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	if !allowedMethods[method] {
		return nil, errMethodNotAllowed(method)
	}
	token, err := g.tokens.get(ctx, cc)
	if err != nil {
		return nil, err
	}
	s, err := open(withToken(ctx, token), desc, cc, method, options...)
	if err != nil {
		return nil, err
	}
	return guestStream{ClientStream: s, guest: g, conn: cc, token: token}, nil
}

// guestStream is a stream of watches, or of keep-alives.
type guestStream struct {
	grpc.ClientStream
	guest *guest
	conn  *grpc.ClientConn
	token string
}

func (s guestStream) SendMsg(m any) error {
	rewritten, err := s.guest.rewriteRequest(s.Context(), s.conn, m)
	if err != nil {
		return err
	}
	return s.ClientStream.SendMsg(rewritten)
}

func (s guestStream) RecvMsg(m any) error {
	err := s.ClientStream.RecvMsg(m)
	if err == nil {
		s.guest.rewriteResponse(m)
	} else if isTokenError(err) {
		_, _ = s.guest.tokens.renew(s.Context(), s.conn, s.token) // for the next stream
	}
	return err
}

// rewriteRequest returns a copy of the request with prefixed keys and mapped lease IDs. The original is not changed,
// because it may be sent again.
func (g *guest) rewriteRequest(ctx context.Context, cc *grpc.ClientConn, req any) (any, error) {
	m, ok := req.(proto.Message)
	if !ok {
		return nil, fmt.Errorf("a request of type %T", req)
	}
	m = proto.Clone(m)
	switch r := m.(type) {
	case *pb.RangeRequest:
		r.Key, r.RangeEnd = g.prefixedRange(r.Key, r.RangeEnd)
	case *pb.DeleteRangeRequest:
		r.Key, r.RangeEnd = g.prefixedRange(r.Key, r.RangeEnd)
	case *pb.PutRequest:
		return m, g.put(ctx, cc, r)
	case *pb.TxnRequest:
		return m, g.txn(ctx, cc, r)
	case *pb.WatchRequest:
		if c := r.GetCreateRequest(); c != nil {
			c.Key, c.RangeEnd = g.prefixedRange(c.Key, c.RangeEnd)
		}
	case *pb.LeaseGrantRequest:
		r.ID = g.clusterLeaseID(r.ID)
	case *pb.LeaseRevokeRequest:
		r.ID = g.clusterLeaseID(r.ID)
	case *pb.LeaseKeepAliveRequest:
		r.ID = g.clusterLeaseID(r.ID)
	}
	return m, nil
}

// zeroKey is the smallest key in etcd's API. As the end of a range, it means that there is no upper bound.
const zeroKey = "\x00"

// prefixedRange returns the key range moved under the prefix.
func (g *guest) prefixedRange(key, end []byte) (k, e []byte) {
	prefix := g.access.Prefix
	switch string(end) {
	case "":
		return []byte(prefix + string(key)), nil
	case zeroKey:
		if string(key) == zeroKey {
			key = nil
		}
		return []byte(prefix + string(key)), []byte(clientv3.GetPrefixRangeEnd(prefix))
	}
	return []byte(prefix + string(key)), []byte(prefix + string(end))
}

// put prefixes the key. A key without a lease gets one of the guest's, unless keys are permanent.
func (g *guest) put(ctx context.Context, cc *grpc.ClientConn, r *pb.PutRequest) (err error) {
	if r.Lease == 0 && !g.permanent {
		r.Lease, err = g.leases.leaseFor(ctx, cc, string(r.Key))
	} else {
		r.Lease = g.clusterLeaseID(r.Lease)
	}
	r.Key, _ = g.prefixedRange(r.Key, nil)
	return err
}

func (g *guest) txn(ctx context.Context, cc *grpc.ClientConn, t *pb.TxnRequest) error {
	for _, c := range t.Compare {
		c.Key, c.RangeEnd = g.prefixedRange(c.Key, c.RangeEnd)
	}
	for _, ops := range [][]*pb.RequestOp{t.Success, t.Failure} {
		for _, op := range ops {
			var err error
			switch {
			case op.GetRequestRange() != nil:
				r := op.GetRequestRange()
				r.Key, r.RangeEnd = g.prefixedRange(r.Key, r.RangeEnd)
			case op.GetRequestDeleteRange() != nil:
				r := op.GetRequestDeleteRange()
				r.Key, r.RangeEnd = g.prefixedRange(r.Key, r.RangeEnd)
			case op.GetRequestPut() != nil:
				err = g.put(ctx, cc, op.GetRequestPut())
			case op.GetRequestTxn() != nil:
				err = g.txn(ctx, cc, op.GetRequestTxn())
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// rewriteResponse strips the prefix from the response's keys and maps its lease IDs back.
func (g *guest) rewriteResponse(reply any) {
	switch r := reply.(type) {
	case *pb.RangeResponse:
		g.strip(r.Kvs...)
	case *pb.PutResponse:
		g.strip(r.PrevKv)
	case *pb.DeleteRangeResponse:
		g.strip(r.PrevKvs...)
	case *pb.TxnResponse:
		g.stripTxn(r)
	case *pb.WatchResponse:
		for _, e := range r.Events {
			g.strip(e.Kv, e.PrevKv)
		}
	case *pb.LeaseGrantResponse:
		r.ID = g.loadLeaseID(r.ID)
	case *pb.LeaseKeepAliveResponse:
		r.ID = g.loadLeaseID(r.ID)
	}
}

func (g *guest) stripTxn(t *pb.TxnResponse) {
	for _, r := range t.Responses {
		switch {
		case r.GetResponseRange() != nil:
			g.strip(r.GetResponseRange().Kvs...)
		case r.GetResponsePut() != nil:
			g.strip(r.GetResponsePut().PrevKv)
		case r.GetResponseDeleteRange() != nil:
			g.strip(r.GetResponseDeleteRange().PrevKvs...)
		case r.GetResponseTxn() != nil:
			g.stripTxn(r.GetResponseTxn())
		}
	}
}

func (g *guest) strip(kvs ...*mvccpb.KeyValue) {
	for _, kv := range kvs {
		if kv == nil {
			continue
		}
		kv.Key = []byte(strings.TrimPrefix(string(kv.Key), g.access.Prefix))
		kv.Lease = g.loadLeaseID(kv.Lease)
	}
}
