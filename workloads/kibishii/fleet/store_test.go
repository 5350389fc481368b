package fleet

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

func TestPromptErrorsDoNotRaiseTheTimeout(t *testing.T) {
	attempts := 0
	s := store{ring: &endpointRing{endpoints: []string{"unused"}}, term: new(raftTerm)}.withRetryCounter()
	err := s.retry(t.Context(), "try", func(ctx context.Context) error {
		if deadline, _ := ctx.Deadline(); time.Until(deadline) > minAttemptTimeout {
			t.Errorf("after %d errors, the timeout is %v", attempts, time.Until(deadline))
		}
		if attempts++; attempts < 4 {
			return rpctypes.ErrNoLeader
		}
		return nil
	})
	require.NoError(t, err)
}

func TestElectionEndsAnUnansweredRequest(t *testing.T) {
	c := newCluster(t, 3)
	s := c.caller().store
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err := s.get(ctx, controlKey)
	require.NoError(t, err)
	newLeader, err := s.untilNewLeader(ctx, func(ctx context.Context) error {
		c.members[c.leader()].kill()
		<-ctx.Done()
		return ctx.Err()
	})
	if !newLeader {
		t.Errorf("the request outlasted the election: %v", err)
	}
}

func TestClientsBeginWithTheFirstEndpoint(t *testing.T) {
	c := newCluster(t, 1)
	e := Etcd{Endpoints: append(c.endpoints(), c.endpoints()...), InOrder: true}
	for range 20 {
		s, err := e.connect(t.Context())
		require.NoError(t, err, "it does not begin with the first endpoint")
		require.Zero(t, s.ring.current(), "it does not begin with the first endpoint")
		s.close()
	}
}

func TestStallIncludesTheWaitForTheCommand(t *testing.T) {
	c := newCluster(t, 1)
	c.workers(1)
	e := c.etcd()
	e.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		time.Sleep(time.Second) // the fault
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	caller, err := Call(t.Context(), e)
	require.NoError(t, err)
	defer caller.Close()
	op := c.do(caller, Command{Cmd: kibishii.CmdVerify}, Success)
	if waited := op.Acknowledged.Sub(op.Put); op.StoodStill < waited {
		t.Errorf("the command waited %v, and the stall is %v", waited, op.StoodStill)
	}
}

func TestTimeoutFollowsTheLinks(t *testing.T) {
	const ms = time.Millisecond
	var ring endpointRing
	for _, step := range []struct{ took, want time.Duration }{
		{800 * ms, 4000 * ms}, {3000 * ms, 4000 * ms}, {40 * ms, minAttemptTimeout},
	} {
		ring.recordLatency(step.took)
		if ring.timeout() != step.want {
			t.Errorf("after an answer in %v: got %v, want %v", step.took, ring.timeout(), step.want)
		}
	}
}
