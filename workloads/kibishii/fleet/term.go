package fleet

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// raftTerm is the highest Raft term in any response of etcd; 0 before the first.
type raftTerm struct {
	watermark

	probing   sync.Mutex
	waiting   int // requests that share the probe
	stopProbe context.CancelFunc
}

type etcdResponse interface{ GetHeader() *pb.ResponseHeader }

var _ etcdResponse = (*pb.RangeResponse)(nil)

// observe is a gRPC interceptor that notes the term of each response.
func (t *raftTerm) observe(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	err := invoke(ctx, method, req, reply, cc, options...)
	if r, ok := reply.(etcdResponse); ok && err == nil {
		t.raise(int64(r.GetHeader().GetRaftTerm()))
	}
	return err
}

// The mean time between two reads of the term while requests wait. With jitter, it stays below a second.
const (
	minProbeInterval = 250 * time.Millisecond
	maxProbeInterval = 600 * time.Millisecond
)

var errNewLeader = errors.New("etcd has a new leader")

// untilNewLeader calls f, and cancels it if etcd elects a leader meanwhile. A request that was forwarded to a dead
// leader is never answered, and would wait out its timeout while the cluster already serves again.
func (s store) untilNewLeader(ctx context.Context, f func(context.Context) error) (newLeader bool, err error) {
	sentIn, elected := s.term.load()
	if s.client == nil || sentIn == 0 {
		return false, f(ctx)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer s.shareProbe()()
	go func() {
		select {
		case <-elected:
			cancel(errNewLeader)
		case <-ctx.Done():
		}
	}()
	err = f(ctx)
	return errors.Is(context.Cause(ctx), errNewLeader), err
}

// shareProbe keeps the store's only probe of the term running, until release is called.
func (s store) shareProbe() (release func()) {
	t := s.term
	t.probing.Lock()
	defer t.probing.Unlock()
	if t.waiting++; t.waiting == 1 {
		var ctx context.Context
		ctx, t.stopProbe = context.WithCancel(context.Background())
		go s.probeTerm(ctx)
	}
	return func() {
		t.probing.Lock()
		defer t.probing.Unlock()
		if t.waiting--; t.waiting == 0 {
			t.stopProbe()
		}
	}
}

// probeTerm reads the term with backoff until ctx ends. Workers of a large fleet do so rarely: see announceElections.
func (s store) probeTerm(ctx context.Context) {
	pause := minProbeInterval
	for sleepJittered(ctx, max(pause, s.ring.fleetDelay())) {
		s.readTerm(ctx)
		pause = min(2*pause, maxProbeInterval)
	}
}

func (s store) readTerm(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, s.ring.timeout())
	defer cancel()
	// A serializable read needs no leader. Only its header matters.
	_, _ = s.client.Get(ctx, controlKey, clientv3.WithSerializable(), clientv3.WithCountOnly())
}

// announceElections probes the term on behalf of a large fleet, until ctx ends. After an election it puts a key that
// all workers watch, and the header of that event tells them the new term.
func (s store) announceElections(ctx context.Context) {
	announced, _ := s.term.load()
	for sleepJittered(ctx, minProbeInterval) {
		if s.ring.fleetDelay() <= maxProbeInterval {
			continue
		}
		s.readTerm(ctx)
		if term, _ := s.term.load(); term != announced {
			announced = term
			put := clientv3.OpPut(fleetSizeKey, strconv.FormatInt(s.ring.fleetSize.Load(), 10))
			_, _ = s.txn(ctx, "announce an election", nil, []clientv3.Op{put}) // otherwise requests time out
		}
	}
}
