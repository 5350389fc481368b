package etcd

import (
	"cmp"
	"context"
	"net"
	"slices"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
)

// callTrace records the members to which one operation was sent.
type callTrace struct {
	last       atomic.Pointer[string]
	noteStream atomic.Pointer[func()] // sets last, if the operation is a stream
}

type traceKey struct{}

// member returns the member to whose connection the operation was last handed. If it returns "", no byte was sent, and
// the operation cannot have taken effect. Call it only when the operation has ended.
func (t *callTrace) member() string {
	if note := t.noteStream.Load(); note != nil {
		(*note)()
	}
	if s := t.last.Load(); s != nil {
		return *s
	}
	return ""
}

// tracer fills in the trace of each operation. It maps the members' addresses to their names.
//
// The error of a timeout is not enough: its text says neither whether the request was sent nor to which member, and
// gRPC may change it. gRPC knows a call's peer once it has handed the call's headers to a connection, and the request
// follows those.
type tracer map[string]string

// dialOptions returns the tracer's interceptors. They must be the innermost, because others read the trace.
func (t tracer) dialOptions() []grpc.DialOption {
	return []grpc.DialOption{grpc.WithChainUnaryInterceptor(t.unary), grpc.WithChainStreamInterceptor(t.stream)}
}

func (t tracer) unary(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	trace, isTraced := ctx.Value(traceKey{}).(*callTrace)
	if !isTraced {
		return invoke(ctx, method, req, reply, cc, options...)
	}
	var p peer.Peer
	// The options may be shared with other calls.
	err := invoke(ctx, method, req, reply, cc, append(slices.Clip(options), grpc.Peer(&p))...)
	t.note(trace, p.Addr)
	return err
}

func (t tracer) stream(
	ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer,
	options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	s, err := open(ctx, desc, cc, method, options...)
	if trace, isTraced := ctx.Value(traceKey{}).(*callTrace); isTraced && err == nil {
		// Not yet: after a call of Context, gRPC no longer moves a refused stream to another connection.
		trace.noteStream.Store(new(func() {
			p, _ := peer.FromContext(s.Context()) // a stream that was opened has one
			t.note(trace, p.Addr)
		}))
	}
	return s, err
}

// note records that the operation was sent to the address, unless that is nil.
func (t tracer) note(trace *callTrace, to net.Addr) {
	if to != nil {
		address := to.String()
		trace.last.Store(new(cmp.Or(t[address], address)))
	}
}
