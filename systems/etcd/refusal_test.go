package etcd

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

func TestOnlyAnAnswerOfTheStoreIsARefusal(t *testing.T) {
	for err, want := range map[error]string{
		rpctypes.ErrGRPCUnhealthy:                               "etcdserver: unhealthy cluster",
		fmt.Errorf("add n2: %w", rpctypes.ErrGRPCPeerURLExist):  "etcdserver: Peer URLs already exists",
		status.Error(codes.Unknown, "no space left on device"):  "no space left on device",
		fmt.Errorf("watch: %w", rpctypes.ErrCompacted):          rpctypes.ErrCompacted.Error(),
		rpctypes.ErrNoLeader:                                    "",
		rpctypes.ErrGRPCTimeout:                                 "",
		rpctypes.ErrGRPCRequestTooManyRequests:                  "",
		rpctypes.ErrGRPCNoLeader:                                "",
		rpctypes.ErrGRPCNotLeader:                               "",
		rpctypes.ErrGRPCLeaderChanged:                           "",
		status.Error(codes.Unknown, "raft proposal dropped"):    "",
		rpctypes.ErrGRPCStopped:                                 "",
		rpctypes.ErrGRPCCanceled:                                "",
		status.Error(codes.Unavailable, "connection refused"):   "",
		status.FromContextError(context.DeadlineExceeded).Err(): "",
		context.Canceled:                                        "",
		nil:                                                     "",
	} {
		if got := new(etcd).Refusal(err); got != want {
			t.Errorf("%v: got %q, want %q", err, got, want)
		}
	}
}

// The answer to the first request may have been lost.
func TestAddingANewMemberAgainIsNoRefusal(t *testing.T) {
	t.Parallel()
	e := systemtest.New(t, "etcd", "--etcd-flag=unsafe-no-fsync=true").(*etcd)
	c := systemtest.Start(t, e, 1)
	n1 := c.Members[0]
	n2 := reckon.Member{Name: "n2", Addr: n1.Addr.Next()}
	for range 2 {
		require.NoError(t, e.Add(c.Ctx(), n2, n1, true, systemtest.Direct))
	}
	if err := e.Add(c.Ctx(), n1, n1, true, systemtest.Direct); e.Refusal(err) == "" {
		t.Errorf("adding a member that runs: got %v, want a refusal", err)
	}
}
