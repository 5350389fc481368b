package etcd

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"github.com/reckon-bench/reckon/reckon/external"
)

// answering returns a connection on which requests for tokens are answered so, and nothing is sent.
func answering(t *testing.T, answer func(context.Context) (string, error)) *grpc.ClientConn {
	t.Helper()
	cc, err := grpc.NewClient("passthrough:///nowhere", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithUnaryInterceptor(func(ctx context.Context, _ string, _, reply any, _ *grpc.ClientConn, _ grpc.UnaryInvoker, _ ...grpc.CallOption) (err error) {
			reply.(*pb.AuthenticateResponse).Token, err = answer(ctx)
			return err
		}))
	require.NoError(t, err)
	t.Cleanup(func() { cc.Close() })
	return cc
}

// A token that one member has dropped is replaced; while that member cannot give another, requests to
// others go on with the old one.
func TestTokens(t *testing.T) {
	given := 0
	healthy := answering(t, func(context.Context) (string, error) { given++; return fmt.Sprint("token ", given), nil })
	asked := make(chan bool)
	alone := answering(t, func(ctx context.Context) (string, error) { close(asked); <-ctx.Done(); return "", ctx.Err() })
	k := &tokens{access: external.Access{User: "visitor", Password: "secret"}, renewing: make(contextMutex, 1)}
	var seen []string
	request := func(refused string) func(context.Context) error {
		return func(ctx context.Context) error {
			md, _ := metadata.FromOutgoingContext(ctx)
			token := md.Get(rpctypes.TokenFieldNameGRPC)[0]
			if token == refused {
				return rpctypes.ErrGRPCInvalidAuthToken
			}
			seen = append(seen, token)
			return nil
		}
	}
	do := func(refused string) {
		t.Helper()
		if err := k.callWithToken(t.Context(), healthy, "", request(refused)); err != nil {
			t.Error(err)
		}
	}
	do("")
	k.receivedAt = k.receivedAt.Add(-minTokenInterval)
	ctx, cancel := context.WithCancel(t.Context())
	cutOff := make(chan error)
	go func() { cutOff <- k.callWithToken(ctx, alone, "", request("token 1")) }()
	<-asked
	do("")
	cancel()
	if err := <-cutOff; !isTokenError(err) {
		t.Errorf("through the member that is cut off: %v", err)
	}
	do("token 1")
	if want := []string{"token 1", "token 1", "token 2"}; !slices.Equal(seen, want) {
		t.Errorf("requests came with %q, want %q", seen, want)
	}
	err := k.callWithToken(t.Context(), healthy, "", request("token 2"))
	assert.True(t, isTokenError(err), "the new token is refused as well: %v, after %d requests for one", err, given)
	assert.Equal(t, 2, given, "the new token is refused as well")
}

// A cluster without users is asked for a token once.
func TestNoTokens(t *testing.T) {
	asked := 0
	cc := answering(t, func(context.Context) (string, error) { asked++; return "", rpctypes.ErrGRPCAuthNotEnabled })
	k := &tokens{access: external.Access{User: "visitor", Password: "secret"}, renewing: make(contextMutex, 1)}
	for range 3 {
		if err := k.callWithToken(t.Context(), cc, "", func(context.Context) error { return nil }); err != nil {
			t.Error(err)
		}
	}
	if asked != 1 {
		t.Errorf("asked %d times", asked)
	}
}
