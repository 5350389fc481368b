package etcd

import (
	"context"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/reckon-bench/reckon/reckon/external"
)

// authenticateMethod is the request by which a user gets a token.
const authenticateMethod = "/etcdserverpb.Auth/Authenticate"

// tokens holds the one auth token that all requests of a guest share. Each new token costs the cluster a consensus
// round and a password hash.
type tokens struct {
	access   external.Access
	renewing contextMutex

	mu         sync.Mutex
	token      string    // empty if the cluster needs none
	receivedAt time.Time // when the token was received; zero until then
}

// minTokenInterval is the least time between two requests for a token.
const minTokenInterval = time.Second

// callWithToken sends the request, and retries it once with a new token if the token was rejected. That is safe,
// because etcd rejects such a request before it has any effect.
func (t *tokens) callWithToken(
	ctx context.Context, cc *grpc.ClientConn, method string, request func(context.Context) error,
) error {
	if method == authenticateMethod {
		return request(ctx)
	}
	token, err := t.get(ctx, cc)
	if err != nil {
		return err
	}
	err = request(withToken(ctx, token))
	if !isTokenError(err) {
		return err
	}
	if other, failed := t.renew(ctx, cc, token); failed == nil && other != token {
		return request(withToken(ctx, other))
	}
	return err
}

// withToken adds the token, if any, to the context's outgoing metadata.
func withToken(ctx context.Context, token string) context.Context {
	if token == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, token)
}

// isTokenError reports whether the error says that the token is invalid, outdated or missing.
func isTokenError(err error) bool {
	switch rpctypes.ErrorDesc(err) {
	case rpctypes.ErrorDesc(rpctypes.ErrGRPCInvalidAuthToken), rpctypes.ErrorDesc(rpctypes.ErrGRPCAuthOldRevision),
		rpctypes.ErrorDesc(rpctypes.ErrGRPCUserEmpty):
		return true
	}
	return false
}

// get returns the token, and requests one on first use.
func (t *tokens) get(ctx context.Context, cc *grpc.ClientConn) (string, error) {
	if t.access.Token != "" || t.access.User == "" {
		return t.access.Token, nil
	}
	if token, got := t.current(); !got.IsZero() {
		return token, nil
	}
	return t.renew(ctx, cc, "")
}

// renew replaces the token old, which a member rejected, unless it is younger than minTokenInterval. Other requests
// keep using the old token meanwhile: a partitioned member drops it before the others do, and cannot issue a new one.
func (t *tokens) renew(ctx context.Context, cc *grpc.ClientConn, old string) (string, error) {
	if t.access.Token != "" || t.access.User == "" {
		return old, nil
	}
	if err := t.renewing.lock(ctx); err != nil {
		return "", err
	}
	defer t.renewing.unlock()
	if token, got := t.current(); !got.IsZero() && (token != old || time.Since(got) < minTokenInterval) {
		return token, nil
	}
	ctx = context.WithValue(ctx, traceKey{}, nil) // this request does not count as sending the operation
	answer, err := pb.NewAuthClient(cc).Authenticate(ctx,
		&pb.AuthenticateRequest{Name: t.access.User, Password: t.access.Password})
	switch {
	case err == nil:
	case rpctypes.ErrorDesc(err) == rpctypes.ErrorDesc(rpctypes.ErrGRPCAuthNotEnabled):
		answer = &pb.AuthenticateResponse{} // go on without a token, as etcdctl does
	default:
		return "", err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.token = answer.Token
	t.receivedAt = time.Now()
	return t.token, nil
}

func (t *tokens) current() (token string, got time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.token, t.receivedAt
}
