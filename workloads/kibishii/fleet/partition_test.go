package fleet

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// detachable is the member that a test can cut off from its peers. Its election timeout is the longest that etcd
// allows, so it never leads, and it cancels no watch within the time limit of a test.
const detachable = 2

// newDetachableCluster starts three members that reach each other through proxies. After detach, the member detachable
// exchanges no messages with the others, but its clients still reach it.
func newDetachableCluster(t *testing.T) (c *cluster, detach func()) {
	if testing.Short() {
		t.Skip("it waits for timeouts and leases")
	}
	t.Parallel()
	c = &cluster{t: t, host: testenv.LoopbackNet(t), dir: t.TempDir()}
	address := func(i, port int) string { return fmt.Sprintf("%s%d:%d", c.host, i+1, port) }
	connected, detach := context.WithCancel(t.Context())
	var detachableID atomic.Value // as in the requests of peers
	var peers []string
	for i := range 3 {
		peers = append(peers, fmt.Sprintf("m%d=http://%s", i, address(i, 2381)))
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address(i, 2380)})
		proxy.FlushInterval = -1
		proxy.ErrorLog = log.New(io.Discard, "", 0)
		proxy.Transport = &http.Transport{DisableKeepAlives: true}
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			cutIfDetached := func() {
				from := r.Header.Get("X-Server-From") // forwarded renewals have no sender, so only the leader renews
				if connected.Err() != nil && (i == detachable || from == "" || from == detachableID.Load()) {
					cancel()
				}
			}
			defer context.AfterFunc(connected, cutIfDetached)()
			cutIfDetached()
			proxy.ServeHTTP(w, r.WithContext(ctx))
		})}
		listener, err := net.Listen("tcp", address(i, 2381))
		c.must(err)
		go func() { _ = server.Serve(listener) }() // it ends with Close
		t.Cleanup(func() { _ = server.Close() })
	}
	for i, electionMillis := range []string{"500", "500", "50000"} {
		client := "http://" + address(i, 2379)
		c.members = append(c.members, start(t, etcdRole, "--name", fmt.Sprint("m", i), "--data-dir", c.root("etcd"),
			"--listen-peer-urls", "http://"+address(i, 2380), "--initial-advertise-peer-urls", "http://"+address(i, 2381),
			"--listen-client-urls", client, "--advertise-client-urls", client,
			"--initial-cluster", strings.Join(peers, ","),
			"--heartbeat-interval", "50", "--election-timeout", electionMillis, "--initial-election-tick-advance=false",
			"--unsafe-no-fsync", "--log-level", "error"))
	}
	for i := range c.members {
		c.serves(i)
	}
	status, err := c.client().Status(t.Context(), c.endpoints()[detachable])
	c.must(err)
	detachableID.Store(strconv.FormatUint(status.Header.MemberId, 16))
	return c, detach
}

// beginningAt returns the cluster for a client that tries the members in that order.
func (c *cluster) beginningAt(members ...int) Etcd {
	e := Etcd{InOrder: true}
	for _, i := range members {
		e.Endpoints = append(e.Endpoints, c.endpoints()[i])
	}
	return e
}

// withGate puts an endpoint before the others that leads to the first member, and after redirect to that address. A
// worker must not get its lease from detachable, which would report a time to live above its own election timeout.
func (c *cluster) withGate(e Etcd) (_ Etcd, redirect func(address string)) {
	var target atomic.Value
	target.Store(c.endpoints()[0])
	d := new(deafDialer)
	e.Endpoints = append([]string{c.unusedEndpoint()}, e.Endpoints...)
	e.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if address == c.unusedEndpoint() {
			address = target.Load().(string)
		}
		return d.dial(ctx, network, address)
	}
	return e, func(address string) {
		target.Store(address)
		d.set(false)
	}
}

func (c *cluster) unusedEndpoint() string { return c.host + "99:2379" }

// A countingWorker counts its generates, and holds each until release is closed.
type countingWorker struct {
	generates atomic.Int64
	release   chan struct{}
}

func (c *cluster) countingWorker(node string, e Etcd, lease time.Duration) *countingWorker {
	w := &countingWorker{release: make(chan struct{})}
	content := func(
		ctx context.Context, cmd kibishii.Command, root string, s kibishii.Spec, o kibishii.Options,
	) (kibishii.Result, error) {
		if cmd == kibishii.CmdGenerate {
			w.generates.Add(1)
			select {
			case <-w.release:
			case <-ctx.Done():
			}
		}
		return defaultContent(ctx, cmd, root, s, o)
	}
	c.worker(Worker{Etcd: e, Node: node, Roots: []string{c.root("data")}, Lease: lease, Content: content})
	return w
}

// generateOnce returns the outcome of a generate. Its limit is shorter than the election timeout of detachable.
func (c *cluster) generateOnce(e Etcd, watch func(Operation)) Operation {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 45*time.Second)
	defer cancel()
	caller, err := Call(ctx, e)
	c.must(err)
	defer caller.Close()
	caller.Watch = watch
	op, err := caller.Do(ctx, Command{Cmd: kibishii.CmdGenerate, Spec: small})
	if err != nil {
		c.t.Fatalf("generate: %v\n%s", err, encode(op))
	}
	return op
}

func TestWaitingWorkerLeavesADetachedMember(t *testing.T) {
	c, detach := newDetachableCluster(t)
	leader := c.leader()
	e, redirect := c.withGate(c.beginningAt(detachable, leader, 1-leader))
	w := c.countingWorker("n1", e, defaultLease)
	close(w.release)
	redirect(c.unusedEndpoint())
	c.generateOnce(c.beginningAt(0), nil) // afterwards, the worker only waits
	detach()
	c.awaitDetached()
	op := c.generateOnce(c.beginningAt(0), nil)
	assert.Equal(t, Success, op.Status)
	assert.Equal(t, int64(2), w.generates.Load())
	resp, err := c.connectedClient().Get(t.Context(), nodesPrefix, clientv3.WithPrefix())
	c.must(err)
	if registered := resp.Kvs[0].CreateRevision; registered > op.CommandRev {
		t.Errorf("the worker registered again at revision %d, after the command at %d", registered, op.CommandRev)
	}
}

func TestCallerLeavesADetachedMember(t *testing.T) {
	c, detach := newDetachableCluster(t)
	w := c.countingWorker("n1", c.beginningAt(0), longLease)
	var detached bool
	op := c.generateOnce(c.beginningAt(detachable, 0, 1), func(op Operation) {
		if !detached && len(op.Nodes) == 1 && !op.Nodes[0].Started.IsZero() {
			detached = true
			detach()
			c.awaitDetached()
			close(w.release)
		}
	})
	assert.Equal(t, Success, op.Status, "want 1, and a success after retries")
	assert.NotZero(t, op.Retries, "want 1, and a success after retries")
	assert.Equal(t, int64(1), w.generates.Load(), "want 1, and a success after retries")
}

// connectedClient returns a client that does not use the member detachable.
func (c *cluster) connectedClient() *clientv3.Client {
	client := c.client()
	client.SetEndpoints(c.endpoints()[0])
	return client
}

// awaitDetached waits until the member detachable no longer applies a write.
func (c *cluster) awaitDetached() {
	client := c.connectedClient()
	c.eventually("the member is behind", func(ctx context.Context) error {
		put, err := client.Put(ctx, "x", "")
		if err != nil {
			return err
		}
		s, err := client.Status(ctx, c.endpoints()[detachable])
		if err == nil && s.Header.Revision+1 >= put.Header.Revision {
			err = fmt.Errorf("it has revision %d of %d", s.Header.Revision, put.Header.Revision)
		}
		return err
	})
}

// The control: a worker with one endpoint holds up the pass until its lease expires.
func TestPinnedWorkerStallsAtADetachedMember(t *testing.T) {
	const lease = 5 * time.Second
	c, detach := newDetachableCluster(t)
	close(c.countingWorker("n1", c.beginningAt(0), longLease).release)
	c.there(aggregatorKey)
	e, redirect := c.withGate(c.beginningAt())
	pinned := c.countingWorker("n2", e, lease)
	var detached bool
	op := c.generateOnce(c.beginningAt(0), func(op Operation) {
		if !detached && len(op.Nodes) == 2 && !op.Nodes[1].Started.IsZero() {
			detached = true
			detach()
			redirect(c.endpoints()[detachable])
			c.awaitDetached()
			close(pinned.release)
		}
	})
	wantLost(t, op, "n2")
	if op.StoodStill < lease/5 { // over half of the lease was left, and n1 reports twice at most in that time
		t.Errorf("got a stall of %v, want at least %v", op.StoodStill, lease/5)
	}
}
