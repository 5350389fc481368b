package trace

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// InterceptVariable makes the built-in etcd ask the run about each request, if it is not empty.
const InterceptVariable = "RECKON_INTERCEPT_REQUESTS"

// An interceptor injects the faults on single requests.
type interceptor struct {
	trace *handler
	ask   func(apprecord.Question) apprecord.Answer
}

// maxAnswerWait bounds the delay of a request if the run stands still.
const maxAnswerWait = time.Minute

// askRun returns the run's answer. Requests pass while the run does not listen.
func askRun(dir *os.File, q apprecord.Question) (a apprecord.Answer) {
	conn, err := net.Dial("unix", apprecord.QuestionSocket(dir))
	if err != nil {
		return a
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(maxAnswerWait)) // fails only if the connection is closed
	if json.NewEncoder(conn).Encode(q) != nil || json.NewDecoder(conn).Decode(&a) != nil {
		return apprecord.Answer{}
	}
	return a
}

func (i interceptor) unary(
	ctx context.Context, request any, _ *grpc.UnaryServerInfo, apply grpc.UnaryHandler,
) (any, error) {
	c, traced := ctx.Value(callKey{}).(*call)
	if !traced {
		return apply(ctx, request)
	}
	q := apprecord.Question{Fault: apprecord.DropRequests, From: c.from, Request: describeRequest(request)}
	if q.Request.Kind == "" || cannotTimeOut(ctx, request) {
		return apply(ctx, request)
	}
	if a := i.ask(q); a.Injection > 0 {
		return nil, i.timeOut(ctx, c, a)
	}
	response, err := apply(ctx, request)
	if err != nil || !hasChanged(response) {
		return response, err
	}
	i.trace.mu.Lock()
	i.trace.write(c.from, lockEntries(request, response)) // the trace does not see a reply that is dropped
	i.trace.mu.Unlock()
	q.Fault = apprecord.DropReplies
	if a := i.ask(q); a.Injection > 0 {
		return nil, i.timeOut(ctx, c, a)
	}
	return response, nil
}

// timeOut waits as a member does that has lost a message to or from its leader. An error that came at once would be
// unrealistic, and etcd's client would repeat a read without telling the application. The request ends at its
// own deadline, or else with "request timed out" after etcd's timeout, which is 7 s by default.
func (i interceptor) timeOut(ctx context.Context, c *call, a apprecord.Answer) error {
	i.trace.mu.Lock()
	c.injection = a.Injection
	i.trace.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-time.After(a.Timeout):
	}
	switch describeRequest(c.request).Kind.Operation() {
	case "lock", "unlock", "campaign", "resign": // these services pass on the error of their own client
		return rpctypes.ErrTimeout
	}
	return rpctypes.ErrGRPCTimeout
}

func (i interceptor) stream(server any, s grpc.ServerStream, _ *grpc.StreamServerInfo, serve grpc.StreamHandler) error {
	if c, traced := s.Context().Value(callKey{}).(*call); traced {
		s = interceptedStream{s, i, c}
	}
	return serve(server, s)
}

// An interceptedStream delays the creation of a watch, so that the run can write a key first.
type interceptedStream struct {
	grpc.ServerStream
	interceptor
	call *call
}

func (s interceptedStream) RecvMsg(message any) error {
	err := s.ServerStream.RecvMsg(message)
	watch, _ := message.(*pb.WatchRequest)
	if create := watch.GetCreateRequest(); err == nil && create != nil {
		s.ask(apprecord.Question{Fault: apprecord.WatchGap, From: s.call.from, Request: describeRequest(create)})
	}
	return err
}
