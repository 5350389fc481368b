package fleet

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"
)

// Etcd is the cluster through which workers and callers communicate.
type Etcd struct {
	Endpoints      []string    // "host:port" or URLs
	TLS            *tls.Config // nil for none
	User, Password string      // "" for none
	// InOrder makes a client begin with the first endpoint. Otherwise it begins with a random one, to spread the load.
	InOrder bool
	// Dial opens connections; nil: from this process's own network.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// DialOptions are added to those of every connection.
	DialOptions []grpc.DialOption
}

// Settings of a client's connections. A member that is paused or cut off keeps them open, so every
// request and every watch also has a time limit of its own (see endpointRing).
const (
	pingAfter      = 10 * time.Second // the least that gRPC allows
	pingTimeout    = 3 * time.Second
	reconnectDelay = 500 * time.Millisecond // at most, between two attempts to connect
	connectTimeout = 2 * time.Second        // for one attempt
	authTimeout    = 5 * time.Second        // for the first request of a client with a user
)

// store is an etcd cluster; requests to it are repeated until one is answered.
type store struct {
	client  *clientv3.Client
	retries *atomic.Int64 // how many requests were repeated and watches opened again
	ring    *endpointRing
	term    *raftTerm
	// waiting, unless nil, is told why a request is still being repeated, once for each reason.
	waiting func(reason string)
}

// connect returns a client. It waits for the cluster only if a user must be authenticated.
func (e Etcd) connect(ctx context.Context) (store, error) {
	s := store{retries: new(atomic.Int64), ring: &endpointRing{endpoints: e.Endpoints}, term: new(raftTerm)}
	config := clientv3.Config{
		TLS: e.TLS, Username: e.User, Password: e.Password, DialTimeout: authTimeout,
		Logger:          zap.NewNop(), // this package reports errors
		MaxUnaryRetries: 1,            // and retries requests itself
		DialOptions: []grpc.DialOption{
			grpc.WithConnectParams(grpc.ConnectParams{
				Backoff: backoff.Config{
					BaseDelay: reconnectDelay / 8, Multiplier: 2, Jitter: 0.2, MaxDelay: reconnectDelay,
				},
				MinConnectTimeout: connectTimeout,
			}),
			grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: pingAfter, Timeout: pingTimeout}),
			grpc.WithChainUnaryInterceptor(failFast, s.term.observe), grpc.WithChainStreamInterceptor(failStreamFast),
		},
	}
	config.DialOptions = append(config.DialOptions, e.DialOptions...)
	if e.Dial != nil {
		dial := func(ctx context.Context, address string) (net.Conn, error) { return e.Dial(ctx, "tcp", address) }
		config.DialOptions = append(config.DialOptions, grpc.WithContextDialer(dial))
	}
	if len(e.Endpoints) == 0 {
		return store{}, errors.New("connect to etcd: no endpoints")
	}
	if !e.InOrder {
		s.ring.index = rand.N(len(e.Endpoints))
	}
	err := s.retry(ctx, "connect to etcd", func(context.Context) (err error) {
		config.Endpoints = e.Endpoints[s.ring.current():][:1]
		s.client, err = clientv3.New(config)
		return err
	})
	if err != nil {
		return store{}, fmt.Errorf("%w (endpoints %s)", err, strings.Join(e.Endpoints, ", "))
	}
	go s.monitorConnection()
	return s, nil
}

// monitorConnection fails over as soon as a member refuses connections, until the store is closed. Without it, watches
// would reopen at the same member.
func (s store) monitorConnection() {
	conn := s.client.ActiveConnection()
	for {
		at := s.ring.current()
		state := conn.GetState()
		switch state {
		case connectivity.Shutdown:
			return
		case connectivity.Idle:
			conn.Connect()
		case connectivity.TransientFailure:
			s.failOver(at, false)
			sleepJittered(context.Background(), minBackoff) // avoids a busy loop when all members refuse
		}
		conn.WaitForStateChange(context.Background(), state)
	}
}

// failFast makes a request to a member that refuses connections fail at once, with the reason.
// Etcd's client would wait for the member.
func failFast(
	ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	return invoke(ctx, method, req, reply, cc, append(options, grpc.WaitForReady(false))...)
}

// failStreamFast does the same for streams.
func failStreamFast(
	ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer,
	options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	return open(ctx, desc, cc, method, append(options, grpc.WaitForReady(false))...)
}

func (s store) close() { _ = s.client.Close() } // nothing can be lost

// withRetryCounter returns the same store with its own count of retries.
func (s store) withRetryCounter() store {
	s.retries = new(atomic.Int64)
	return s
}

// Time limits of an attempt and of the pause before the next.
const (
	minAttemptTimeout = time.Second
	maxAttemptTimeout = 5 * time.Second
	minBackoff        = 20 * time.Millisecond
	maxBackoff        = time.Second
	// maxRefusalBackoff applies after a prompt error, such as "no leader". That is no sign of overload.
	maxRefusalBackoff = 200 * time.Millisecond
)

// retry calls f, each time with a time limit, until it succeeds, fails permanently, or ctx ends. A
// request that was not answered may have taken effect, so f must be safe to repeat.
func (s store) retry(ctx context.Context, what string, f func(context.Context) error) error {
	timeout := minAttemptTimeout
	pause := minBackoff
	var lastErr error // more specific than a timeout
	first := time.Now()
	told := map[string]bool{}
	for {
		endpoint := s.ring.current()
		began := time.Now()
		bounded, cancel := context.WithTimeout(clientv3.WithRequireLeader(ctx), max(timeout, s.ring.timeout()))
		newLeader, err := s.untilNewLeader(bounded, f)
		timedOut := bounded.Err() != nil
		cancel()
		if lastErr == nil || !errors.Is(err, context.DeadlineExceeded) {
			lastErr = err
		}
		switch {
		case err == nil:
			s.ring.recordLatency(time.Since(began))
			s.ring.recordAnswer(endpoint)
			return nil
		case ctx.Err() == nil && isPermanent(err):
			return fmt.Errorf("%s: %w", what, err)
		case ctx.Err() == nil && newLeader:
			s.retries.Add(1)
			continue
		case !sleepJittered(ctx, pause):
			return fmt.Errorf("%s: %w; last: %v", what, context.Cause(ctx), lastErr)
		}
		reason := waitReason(err, timedOut)
		if s.waiting != nil && !told[reason] && time.Since(first) > minAttemptTimeout { // a quick failover is no wait
			told[reason] = true
			s.waiting(what + ": " + reason)
		}
		s.failOver(endpoint, timedOut)
		s.retries.Add(1)
		if timedOut {
			timeout = min(2*timeout, maxAttemptTimeout)
			pause = min(2*pause, maxBackoff)
		} else {
			pause = min(2*pause, maxRefusalBackoff)
		}
	}
}

// waitReason describes a failed attempt. It leaves out addresses, which differ from one attempt to the next.
func waitReason(err error, timedOut bool) string {
	switch {
	case timedOut:
		return "etcd does not answer"
	case status.Code(err) == codes.Unavailable:
		return "there is no connection to etcd"
	}
	return err.Error()
}

// isPermanent reports whether repeating the request cannot help.
func isPermanent(err error) bool {
	code := status.Code(err)
	if e, ok := errors.AsType[rpctypes.EtcdError](err); ok {
		code = e.Code()
	}
	switch code {
	case codes.InvalidArgument, codes.NotFound, codes.OutOfRange, codes.PermissionDenied, codes.FailedPrecondition:
		return !errors.Is(err, rpctypes.ErrAuthOldRevision) && // etcd's client recovers from it
			!errors.Is(err, errLearner) // another member answers
	}
	return false
}

// errLearner is what a learner answers to almost all requests.
var errLearner = rpctypes.Error(rpctypes.ErrGRPCNotSupportedForLearner)

// sleepJittered sleeps for a random time between d/2 and 3d/2. It returns false if ctx ends first.
func sleepJittered(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d/2 + rand.N(d))
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return true
	}
}

// get reads linearizably.
func (s store) get(
	ctx context.Context, key string, options ...clientv3.OpOption,
) (resp *clientv3.GetResponse, err error) {
	err = s.retry(ctx, "read "+key, func(ctx context.Context) (err error) {
		resp, err = s.client.Get(ctx, key, options...)
		return err
	})
	return resp, err
}

// txn runs one transaction, which must be safe to repeat: if no answer comes, it may have been
// applied, and is sent again.
func (s store) txn(
	ctx context.Context, what string, conditions []clientv3.Cmp, then []clientv3.Op, otherwise ...clientv3.Op,
) (resp *clientv3.TxnResponse, err error) {
	err = s.retry(ctx, what, func(ctx context.Context) (err error) {
		resp, err = s.client.Txn(ctx).If(conditions...).Then(then...).Else(otherwise...).Commit()
		return err
	})
	return resp, err
}

// kvsAt returns the keys that a transaction's i-th get found.
func kvsAt(resp *clientv3.TxnResponse, i int) []*mvccpb.KeyValue {
	return resp.Responses[i].GetResponseRange().Kvs
}

// valueAt returns the value of the key that a transaction's i-th get found, or "" if it found none.
func valueAt(resp *clientv3.TxnResponse, i int) string {
	for _, kv := range kvsAt(resp, i) {
		return string(kv.Value)
	}
	return ""
}

// createdAt returns the condition that the key was created at the revision. Revision 0 requires that the key does not
// exist.
func createdAt(key string, revision int64) clientv3.Cmp {
	return clientv3.Compare(clientv3.CreateRevision(key), "=", revision)
}

// errLeaseLost means that the lease expired, and with it all keys attached to it. A worker logs it if it ends an
// operation.
var errLeaseLost = errors.New("the lease expired")

// keepAlive renews the lease until ctx ends; if the lease expires first, it returns errLeaseLost.
// While etcd does not answer, the lease may still be valid, so it keeps trying.
//
// Client.KeepAlive does not suit: all its leases share one stream, and detecting a paused member at the other end takes
// longer than a lease.
func (s store) keepAlive(ctx context.Context, id clientv3.LeaseID, ttl time.Duration) error {
	for sleepJittered(ctx, ttl/4) {
		pause := minBackoff
		for {
			at := s.ring.current()
			secondsLeft, err := s.renew(ctx, id, min(s.ring.timeout(), max(ttl/5, s.ring.linkDelay())))
			if (err == nil && secondsLeft <= 0) || errors.Is(rpctypes.Error(err), rpctypes.ErrLeaseNotFound) {
				return errLeaseLost
			}
			if err == nil {
				s.ring.recordAnswer(at)
				break
			}
			if !sleepJittered(ctx, pause) {
				break
			}
			s.failOver(at, status.Code(err) == codes.DeadlineExceeded)
			s.retries.Add(1)
			pause = min(2*pause, ttl/10)
		}
	}
	return context.Cause(ctx)
}

// renew renews the lease once, on a stream of its own.
func (s store) renew(ctx context.Context, id clientv3.LeaseID, timeout time.Duration) (secondsLeft int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	stream, err := pb.NewLeaseClient(s.client.ActiveConnection()).LeaseKeepAlive(ctx)
	if err != nil {
		return 0, err
	}
	if err := stream.Send(&pb.LeaseKeepAliveRequest{ID: int64(id)}); err != nil {
		return 0, err
	}
	resp, err := stream.Recv()
	if err != nil {
		return 0, err
	}
	return resp.TTL, nil
}
