package etcd

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	_ "google.golang.org/grpc/balancer/leastrequest" // registers the balancer

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

// serviceConfigs has gRPC's configuration for the values of --balance that replace etcd's round robin. The
// least-request balancer draws choiceCount members, with repetition, and takes the least busy one. 10 is its maximum.
var serviceConfigs = map[string]string{
	"sticky":            `{"loadBalancingConfig": [{"pick_first": {}}]}`,
	reckon.LeastRequest: `{"loadBalancingConfig": [{"least_request_experimental": {"choiceCount": 10}}]}`,
}

// noLeaderPause is the wait before a request is sent again. etcd's client waits as long between its own attempts.
const noLeaderPause = 25 * time.Millisecond

var _ reckon.PolicyDialer = (*etcd)(nil)

// DialWithPolicy is Dial with the policy's balancer, and with its response to a member that has no leader.
func (e *etcd) DialWithPolicy(
	_ context.Context, members []reckon.Member, dial reckon.Dial, policy reckon.ClientPolicy,
) (reckon.Client, error) {
	return e.client(members, dial, policyOptions(policy)...)
}

func policyOptions(policy reckon.ClientPolicy) (options []grpc.DialOption) {
	if config, ok := serviceConfigs[policy.Balance]; ok {
		options = append(options, grpc.WithDisableServiceConfig(), grpc.WithDefaultServiceConfig(config))
	}
	retry := policy.RequireLeader == reckon.RequireLeaderRetry
	if retry || policy.RequireLeader == reckon.RequireLeaderYes {
		options = append(options, grpc.WithChainUnaryInterceptor(requireLeader(retry)))
	}
	return options
}

// loadKey marks the context of an operation of the load.
type loadKey struct{}

// requireLeader returns an interceptor that makes a member without a leader refuse the load's requests at once.
//
// Retrying is safe, because the member refuses before it proposes anything (see refusals). That is not so for a
// keep-alive, which is a stream and does not pass through here.
func requireLeader(retry bool) grpc.UnaryClientInterceptor {
	return func(
		ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
		options ...grpc.CallOption,
	) error {
		if ctx.Value(loadKey{}) == nil {
			return invoke(ctx, method, req, reply, cc, options...)
		}
		ctx = clientv3.WithRequireLeader(ctx)
		for {
			err := invoke(ctx, method, req, reply, cc, options...)
			noLeader := errors.Is(rpctypes.Error(err), rpctypes.ErrNoLeader)
			if !retry || !noLeader || clock.Sleep(ctx, noLeaderPause) != nil {
				return err
			}
		}
	}
}
