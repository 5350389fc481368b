package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/etcdapi/draw"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// defaultMaxTxnOps is etcd's default of --max-txn-ops.
const defaultMaxTxnOps = 128

// minNotifyInterval is the interval to which etcd raises a shorter --watch-progress-notify-interval.
const minNotifyInterval = 100 * time.Millisecond

var _ etcdapi.Dialer = (*etcd)(nil)

// DialAPI returns the client of the workload api. It has connections of its own, so that its large values do not delay
// other workloads there. It calls the API directly, because etcd's client would correct or hide malformed requests.
func (e *etcd) DialAPI(members []reckon.Member, dial reckon.Dial, c etcdapi.Config) (etcdapi.Client, error) {
	options := slices.Concat(policyOptions(c.Policy), e.users.dialOptions(clientUser), []grpc.DialOption{
		e.keepalive.option(), grpc.WithDefaultCallOptions(grpc.WaitForReady(true)),
	})
	connections, err := newEtcdClient(members, dial, e.tls, options)
	if err != nil {
		return nil, fmt.Errorf("make an etcd client: %w", err)
	}
	connections.ActiveConnection().Connect()
	setup := etcdapi.Setup{
		Versions: []string{e.knownVersion()}, Prefix: e.dataset().Prefix + etcdapi.Prefix, MaxTxnOps: e.maxTxnOps(),
		ProgressInterval: e.notifyInterval(),
	}
	if next, ok := c.Next.(*etcd); ok {
		setup.Versions = append(setup.Versions, next.knownVersion())
	}
	setup.Avoided = etcdapi.Avoided(setup.Versions, c.Sent)
	client := &apiClient{
		Config: c, connections: connections, source: draw.NewSource(setup, c.Client, e.maxRequestBytes()),
		recorder: etcdapi.NewRecorder(c.Setting.Clients[c.Client], setup, c.Record),
	}
	client.open, client.endStreams = context.WithCancel(context.Background())
	return client, nil
}

// maxTxnOps returns --max-txn-ops, or 0 if the nodes differ in it.
func (e *etcd) maxTxnOps() int {
	var limits []int
	for _, member := range e.configurations() {
		n, _ := strconv.ParseInt(e.flagOf(member, "max-txn-ops"), 0, 0) // 0 if it is not given
		limits = append(limits, cmp.Or(int(n), defaultMaxTxnOps))
	}
	if slices.Min(limits) != slices.Max(limits) {
		return 0
	}
	return limits[0]
}

// notifyInterval returns the longest --watch-progress-notify-interval of the nodes, or 0 if one has etcd's default.
// That is longer than any stream of the workload.
func (e *etcd) notifyInterval() time.Duration {
	const name = "watch-progress-notify-interval"
	longest := minNotifyInterval
	for _, member := range e.configurations() {
		interval, _ := time.ParseDuration(cmp.Or(e.flagOf(member, name), e.flagOf(member, experimentalPrefix+name)))
		if interval <= 0 {
			return 0
		}
		longest = max(longest, interval)
	}
	return longest
}

// recordedLease returns the lease of a key of the workload api, whose model needs it, and 0 for any other key.
func recordedLease(kv *mvccpb.KeyValue) int64 {
	if etcdapi.IsKey(string(kv.Key)) {
		return kv.Lease
	}
	return 0
}

// apiClient is an etcdapi.Client.
type apiClient struct {
	etcdapi.Config
	connections *clientv3.Client
	source      *draw.Source
	recorder    *etcdapi.Recorder

	open        context.Context // of the watch streams, which outlast their operations
	endStreams  context.CancelFunc
	streams     sync.WaitGroup
	openStreams atomic.Int32
}

// Close ends the watch streams and the record. No operation may be under way.
func (c *apiClient) Close() error {
	c.endStreams()
	c.streams.Wait()
	c.recorder.Close()
	return (&etcdClient{kv: c.connections}).Close()
}

// Do draws, sends and records the request that the operation names. A refusal is an answer, so its outcome is OK.
func (c *apiClient) Do(ctx context.Context, op reckon.Op) reckon.Op {
	kind := etcdapi.KindOf(op.Key)
	rng := seed.Stream(c.Setting.Seed, "api request "+op.Key)
	trace := new(callTrace)
	var err error
	if kind.IsWatch() {
		op.Via, err = c.startStream(ctx, op.Key, c.source.Script(kind, rng))
	} else {
		x := etcdapi.Exchange{Name: op.Key}
		x.Method, x.Request = c.source.Request(kind, rng)
		err = c.exchange(context.WithValue(context.WithValue(ctx, loadKey{}, true), traceKey{}, trace), &x, trace)
		op.Via = x.Node
		// A node refuses a transaction above --max-txn-ops by itself, which shows no service by a majority.
		refusal, _ := x.Refusal()
		if x.IsAnswered() && (op.Serializable || refusal != etcdapi.TooManyOps) {
			err = nil
		}
	}
	op.Outcome = outcome(op, op.Via != "", err)
	if op.Outcome == history.OK {
		op.Member = op.Via
	} else {
		op.Error = errorThrough(op.Via, err)
	}
	return op
}

// exchange sends the request of x, and records x with its answer or error.
func (c *apiClient) exchange(ctx context.Context, x *etcdapi.Exchange, trace *callTrace) error {
	response := x.Method.NewResponse()
	x.Call = c.Now()
	err := c.call(ctx, x.Method, x.Request, response)
	x.Return = c.Now()
	x.Node = trace.member()
	if err == nil {
		x.Response = response
		c.source.Observe(x.Request, response)
	}
	c.record(x, err)
	return err
}

func (c *apiClient) record(x *etcdapi.Exchange, err error) {
	if err != nil {
		s := status.Convert(err)
		x.Code = s.Code()
		x.Error = s.Message()
	}
	c.recorder.Add(*x)
}

// call sends one request, and fills in the response.
func (c *apiClient) call(ctx context.Context, method etcdapi.Method, request, response proto.Message) error {
	conn := c.connections.ActiveConnection()
	if method != etcdapi.MethodRangeStream && method != etcdapi.MethodKeepAlive {
		return conn.Invoke(ctx, method.Path(), request, response)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	isKeepAlive := method == etcdapi.MethodKeepAlive
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: isKeepAlive}, method.Path())
	if err != nil {
		return err
	}
	if err := stream.SendMsg(request); err != nil && !errors.Is(err, io.EOF) { // after EOF, RecvMsg has the reason
		return err
	}
	if isKeepAlive {
		return stream.RecvMsg(response)
	}
	for {
		var part pb.RangeStreamResponse
		if err := stream.RecvMsg(&part); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		proto.Merge(response, part.RangeResponse)
	}
}
