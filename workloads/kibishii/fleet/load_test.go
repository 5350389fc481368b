package fleet

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// traffic is what etcd's own metrics count. Requests include each message on a stream, such as a keep-alive.
type traffic struct{ requests, bytes float64 }

func (t traffic) plus(u traffic) traffic { return traffic{t.requests + u.requests, t.bytes + u.bytes} }

// each returns an n-th of the traffic since the earlier reading.
func (t traffic) each(n int, earlier traffic) traffic {
	return traffic{(t.requests - earlier.requests) / float64(n), (t.bytes - earlier.bytes) / float64(n)}
}

// traffic returns the sum over the members since they started.
func (c *cluster) traffic(members ...int) (sum traffic) {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: time.Minute}
	for _, i := range members {
		resp, err := client.Get("http://" + c.endpoints()[i] + "/metrics")
		c.must(err)
		text, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		c.must(err)
		for line := range strings.SplitSeq(string(text), "\n") {
			value, _ := strconv.ParseFloat(line[strings.LastIndex(line, " ")+1:], 64)
			switch {
			case strings.HasPrefix(line, "grpc_server_msg_received_total"):
				sum.requests += value
			case strings.HasPrefix(line, "etcd_network_client_grpc_"):
				sum.bytes += value
			}
		}
	}
	require.NotZero(c.t, sum.requests, "etcd's metrics show no traffic")
	require.NotZero(c.t, sum.bytes, "etcd's metrics show no traffic")
	return sum
}

func (c *cluster) must(err error) {
	c.t.Helper()
	require.NoError(c.t, err)
}

var largeFleet = flag.Int("workers", 2000, "the size of the fleet that BenchmarkLargeFleet compares with 200 workers")

// BenchmarkLargeFleet runs twenty passes without files that record the fleet. Every worker has its own connection. The
// leader of three members is killed in the middle of the tenth pass.
func BenchmarkLargeFleet(b *testing.B) {
	var costs []traffic
	for _, n := range testenv.Sized([]int{200, *largeFleet}, []int{5}) {
		b.Run(fmt.Sprintf("workers=%d", n), func(b *testing.B) {
			var cost traffic
			var took []float64
			for b.Loop() {
				cost, took = passesWithLeaderKill(newCluster(b, 3), n)
			}
			costs = append(costs, cost)
			b.ReportMetric(cost.requests, "requests/worker-pass")
			b.ReportMetric(cost.bytes, "bytes/worker-pass")
			b.ReportMetric(took[killedPass], "s/pass-with-kill")
			slices.Sort(took)
			b.ReportMetric(took[len(took)/2], "s/pass-p50")
		})
	}
	if len(costs) == 2 {
		requests := costs[1].requests / costs[0].requests
		bytes := costs[1].bytes / costs[0].bytes
		fmt.Printf("for each worker and pass: %.2f times the requests, %.2f times the bytes\n", requests, bytes)
		if max(requests, bytes) > 1.5 {
			b.Error("want at most 1.5 times")
		}
	}
}

const benchmarkPasses, killedPass = 20, 9

// passesWithLeaderKill returns the traffic for each worker and pass, and the seconds that each pass took.
func passesWithLeaderKill(c *cluster, n int) (cost traffic, took []float64) {
	caller := hundred(c, n)
	alive := []int{0, 1, 2}
	before := c.traffic(alive...)
	leader := 0
	caller.Watch = func(op Operation) {
		if op.Spec.Pass == killedPass && !op.Started.IsZero() && len(alive) == 3 {
			c.members[leader].kill()
			alive = slices.Delete(alive, leader, leader+1)
		}
	}
	note := func(op Operation) {
		took = append(took, op.Ended.Sub(op.Put).Seconds())
		if op.Spec.Pass == killedPass-1 { // reading the metrics during the pass would delay the kill
			leader = c.leader()
			cost = c.traffic(leader)
		}
	}
	command := Command{Cmd: kibishii.CmdGenerate, Timeout: 3 * time.Minute, RecordFleet: true}
	op, err := caller.GeneratePasses(c.t.Context(), command, benchmarkPasses, note)
	note(op)
	require.NoError(c.t, err, "pass %d on %d nodes", op.Spec.Pass, len(op.Nodes))
	require.Equal(c.t, Success, op.Status, "pass %d on %d nodes", op.Spec.Pass, len(op.Nodes))
	require.Len(c.t, op.Nodes, n, "pass %d on %d nodes", op.Spec.Pass, len(op.Nodes))
	return cost.plus(c.traffic(alive...)).each(n*benchmarkPasses, before), took
}

func TestWaitingRequestsShareOneProbe(t *testing.T) {
	c := newCluster(t, 1)
	s := c.caller().store
	_, err := s.get(t.Context(), controlKey)
	c.must(err)
	begun := time.Now()
	before := c.traffic(0)
	var waiting sync.WaitGroup
	for range 200 {
		waiting.Go(func() {
			_, _ = s.untilNewLeader(t.Context(), func(context.Context) error {
				time.Sleep(time.Second) // a slow response
				return nil
			})
		})
	}
	waiting.Wait()
	probes := c.traffic(0).each(1, before).requests
	if most := float64(time.Since(begun) / (minProbeInterval / 2)); probes > most {
		t.Errorf("%v probes, want at most %v", probes, most)
	}
}

func TestAggregatorAnnouncesElectionsToALargeFleet(t *testing.T) {
	c := newCluster(t, 3)
	c.worker(Worker{Node: "n1", Roots: []string{c.root("data")}})
	caller := c.caller()
	c.do(caller, Command{Cmd: kibishii.CmdVerify}, Success)
	put, err := c.client().Put(t.Context(), fleetSizeKey, "1000")
	c.must(err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c.members[c.leader()].kill()
	ranges := prefixRange(fleetSizeKey)
	ranges[0].StartRevision = put.Header.Revision + 1
	err = caller.store.reconcile(ctx, ranges, func(w *watch) error {
		_, err := w.next(0, nil)
		return err
	})
	if term, _ := caller.store.term.load(); err != nil || term <= int64(put.Header.RaftTerm) {
		t.Errorf("got term %d and %v, want an event with a term above %d", term, err, put.Header.RaftTerm)
	}
}

// A wiretap keeps what a worker receives.
type wiretap struct {
	mu       sync.Mutex
	received []byte
}

type tappedConn struct {
	net.Conn
	tap *wiretap
}

func (w *wiretap) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	return tappedConn{conn, w}, err
}

func (c tappedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.tap.mu.Lock()
	defer c.tap.mu.Unlock()
	c.tap.received = append(c.tap.received, p[:n]...)
	return n, err
}

// take returns what was received since the last call.
func (w *wiretap) take() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := string(w.received)
	w.received = nil
	return text
}

func TestWorkerFetchesTheListOfNodesOnlyIfItChanged(t *testing.T) {
	c := newCluster(t, 1)
	c.lastingWorker("aggregator", c.root("data"))
	c.there(aggregatorKey)
	tap := new(wiretap)
	e := c.etcd()
	root := c.root("data")
	caller := c.caller()
	e.Dial = tap.dial
	c.worker(Worker{Etcd: e, Node: "tapped", Roots: []string{root}})
	if strings.Contains(tap.take(), nodesPrefix+"aggregator") {
		t.Error("it read all nodes to register")
	}
	run := func(cmd kibishii.Command, wantFetch bool, wantRecord string) {
		t.Helper()
		c.do(caller, Command{Cmd: cmd, RecordFleet: true}, Success)
		got := tap.take()
		assert.Equal(t, wantFetch, strings.Contains(got, rosterKey),
			"%s: want a fetch of the roster: %v; it received %q", cmd, wantFetch, got)
		assert.NotContains(t, got, startingPrefix,
			"%s: want a fetch of the roster: %v; it received %q", cmd, wantFetch, got)
		if nodes, err := kibishii.ReadFleet(root); strings.Join(nodes, " ") != wantRecord {
			t.Errorf("%s: the tree records %v, %v", cmd, nodes, err)
		}
	}
	run(kibishii.CmdGenerate, true, "aggregator tapped")
	run(kibishii.CmdGenerate, false, "aggregator tapped")
	run(kibishii.CmdVerify, false, "aggregator tapped")
	c.lastingWorker("new", c.root("data"))
	run(kibishii.CmdGenerate, true, "aggregator new tapped")
}

func TestOneNodeAtATimeSubstitutesForTheAggregator(t *testing.T) {
	c := newCluster(t, 1)
	s := c.caller().store
	var waits [3]creationWait
	for i := range waits {
		waits[i].op = &operation{store: s, node: &node{name: fmt.Sprint(i)}}
	}
	for _, round := range [][]creationWait{waits[:], waits[1:]} { // the first substitute dies
		for i := range round {
			c.must(round[i].offerToSubstitute(t.Context()))
			if round[i].substitutes != (i == 0) {
				t.Errorf("of %d nodes, node %d substitutes: %v", len(round), i, round[i].substitutes)
			}
		}
	}
	c.put(aggregatorKey, "a dead worker")
	c.lastingWorker("n1", c.root("data"))
	c.put(controlKey, Command{OpID: "1", Cmd: kibishii.CmdVerify}.encode())
	c.there(resultsPrefix + "1/n1")
}

func FuzzRoster(f *testing.F) {
	f.Add("a,b")
	f.Add(encodeRoster([]string{"a", "b"}))
	f.Fuzz(func(t *testing.T, value string) {
		for _, names := range [][]string{splitNames(value), decodeRoster(value)} {
			if got := decodeRoster(encodeRoster(names)); !slices.Equal(got, names) {
				t.Errorf("%q is read as %q", names, got)
			}
		}
	})
}
