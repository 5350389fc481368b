package etcd

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/test/bufconn"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/systems/internal/connection"
)

// A scriptedMember responds to puts and keep-alives with the error that respond returns.
type scriptedMember struct {
	pb.UnimplementedKVServer
	pb.UnimplementedLeaseServer
	respond func(context.Context) error
}

func (m *scriptedMember) Put(ctx context.Context, _ *pb.PutRequest) (*pb.PutResponse, error) {
	return &pb.PutResponse{Header: &pb.ResponseHeader{Revision: 2}}, m.respond(ctx)
}

func (m *scriptedMember) LeaseKeepAlive(s pb.Lease_LeaseKeepAliveServer) error {
	return m.respond(s.Context())
}

// dialScripted returns a client of in-memory members, one for each function.
func dialScripted(t *testing.T, policy reckon.ClientPolicy, scripts ...func(context.Context) error) reckon.Client {
	t.Helper()
	var members []reckon.Member
	listeners := map[string]*bufconn.Listener{}
	for i, respond := range scripts {
		m := reckon.Member{Name: fmt.Sprint("n", i+1), Addr: netip.AddrFrom4([4]byte{127, 0, 0, byte(i + 1)})}
		l := bufconn.Listen(1 << 16)
		server := grpc.NewServer()
		pb.RegisterKVServer(server, &scriptedMember{respond: respond})
		pb.RegisterLeaseServer(server, &scriptedMember{respond: respond})
		go func() { _ = server.Serve(l) }()
		t.Cleanup(server.Stop)
		members = append(members, m)
		listeners[connection.ClientAddress(m)] = l
	}
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		return listeners[address].DialContext(ctx)
	}
	e := newEtcd(pflag.NewFlagSet("", pflag.ContinueOnError), "etcd", true, edition{})
	c, err := e.DialWithPolicy(t.Context(), members, dial, policy)
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

var loadPut = reckon.Op{Stage: history.Load, Kind: history.Write, Key: "a", Value: "b"}

func TestOnlyTheLoadsRefusedRequestsAreRetried(t *testing.T) {
	renewal := reckon.Op{Stage: history.Load, Kind: history.Write, Verb: history.KeepAlive, Lease: 1}
	preload := loadPut
	preload.Stage = history.Preload
	type result struct {
		requests, requiringLeader int64
		outcome                   history.Outcome
	}
	for _, tc := range []struct {
		mode string
		op   reckon.Op
		err  error // of the first two requests
		want result
	}{
		{"no", loadPut, nil, result{1, 0, history.OK}},
		{"yes", loadPut, rpctypes.ErrGRPCNoLeader, result{1, 1, history.Failed}},
		{"retry", loadPut, nil, result{1, 1, history.OK}},
		{"retry", loadPut, rpctypes.ErrGRPCNoLeader, result{3, 3, history.OK}},
		{"retry", loadPut, rpctypes.ErrGRPCLeaderChanged, result{1, 1, history.Unknown}},
		{"retry", loadPut, rpctypes.ErrGRPCTimeoutDueToLeaderFail, result{1, 1, history.Unknown}},
		{"retry", loadPut, rpctypes.ErrGRPCCanceled, result{1, 1, history.Unknown}},
		{"retry", renewal, rpctypes.ErrGRPCNoLeader, result{1, 0, history.Unknown}},
		{"retry", preload, rpctypes.ErrGRPCNoLeader, result{1, 0, history.Failed}},
	} {
		var requests, requiring atomic.Int64
		c := dialScripted(t, reckon.ClientPolicy{RequireLeader: tc.mode}, func(ctx context.Context) error {
			requiring.Add(int64(len(metadata.ValueFromIncomingContext(ctx, rpctypes.MetadataRequireLeaderKey))))
			if requests.Add(1) > 2 {
				return nil
			}
			return tc.err
		})
		op := c.Do(t.Context(), tc.op)
		if got := (result{requests.Load(), requiring.Load(), op.Outcome}); got != tc.want {
			t.Errorf("--require-leader %s, %v after %v: got %+v, want %+v", tc.mode, op, tc.err, got, tc.want)
		}
	}
}

func TestRetriesPauseAndEndWithTheOperation(t *testing.T) {
	var requests atomic.Int64
	c := dialScripted(t, reckon.ClientPolicy{RequireLeader: "retry"}, func(context.Context) error {
		requests.Add(1)
		return rpctypes.ErrGRPCNoLeader
	})
	ctx, cancel := context.WithTimeout(t.Context(), 110*time.Millisecond)
	defer cancel()
	op := c.Do(ctx, loadPut)
	assert.NotEqual(t, history.OK, op.Outcome, "want an error after at most 5")
	assert.LessOrEqual(t, requests.Load(), int64(5), "want an error after at most 5")
}

func TestLeastRequestAvoidsAMemberThatHangs(t *testing.T) {
	const puts = 90
	for balance, avoids := range map[string]bool{"balanced": false, "least-request": true} {
		const hanging = 0
		arrived := make(chan int)
		member := func(i int) func(context.Context) error {
			return func(ctx context.Context) error {
				arrived <- i
				if i == hanging {
					<-ctx.Done()
				}
				return nil
			}
		}
		c := dialScripted(t, reckon.ClientPolicy{Balance: balance}, member(0), member(1), member(2))
		put := func() (member int) {
			done := make(chan reckon.Op, 1)
			go func() { done <- c.Do(t.Context(), loadPut) }()
			if member = <-arrived; member != hanging {
				<-done
			}
			return member
		}
		for connected := map[int]bool{}; len(connected) < 3; {
			connected[put()] = true
		}
		var counts [3]int
		for range puts {
			counts[put()]++
		}
		// With ten draws, one put in 59,049 meets the hanging member. With gRPC's default of two, one in nine does.
		if got := counts[hanging] <= 2; got != avoids {
			t.Errorf("--balance %s: the members got %v puts, want the first one avoided: %v", balance, counts, avoids)
		}
	}
}
