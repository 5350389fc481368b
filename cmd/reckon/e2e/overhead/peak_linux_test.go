package overhead

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

const (
	// sliceTime is how long a client runs in its turn. The speed of a virtual machine drifts more slowly than that.
	sliceTime = 250 * time.Millisecond
	// compactEvery is the number of rounds between compactions, which keep the store from growing.
	compactEvery = 8
	// peakCallers is how many puts each client has in flight.
	peakCallers = 256
)

// A slice is what one or more turns of a client did and cost.
type slice struct {
	puts                    float64
	took                    time.Duration // until etcd had applied what was sent
	store, client, recorder time.Duration // CPU time
}

// BenchmarkPeak prints reckon's peak throughput and CPU time beside those of etcd's benchmark. All clients share one
// cluster, and are stopped outside their turns. Run it with -benchtime 1x.
func BenchmarkPeak(b *testing.B) {
	hosttest.Need(b)
	members := start(b, 3)
	defer members.stop()
	m := newSliceMeter(b, members)
	clients := []*peakClient{
		startPeer(b, peer, members),
		startPeer(b, peer+" again", members),
		startDriver(b, "reckon", binary(b), members),
		startDriver(b, "reckon without deadlines", testenv.Path("bin/reckon-without-deadlines"), members),
	}
	if *baseline != "" {
		clients = append(clients, startDriver(b, "baseline", *baseline, members))
	}
	warming := testenv.Sized(compactEvery, 1)
	for b.Loop() {
		for round := range warming + testenv.Sized(*rounds, 2) {
			for _, c := range turnOrder(clients, round) {
				c.slices = append(c.slices, m.runTurn(c))
			}
			if (round+1)%compactEvery == 0 {
				m.compact()
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	for _, c := range clients {
		c.checkRecord(b)
		c.slices = c.slices[warming:]
	}
	publish(b, "peak", peaks(clients))
	if !testing.Short() {
		checkControl(b, clients[0], clients[1])
	}
}

// turnOrder returns the clients in the order of a round. Each has every place equally often, in both directions.
func turnOrder[T any](clients []T, round int) []T {
	first := round / 2 % len(clients)
	order := slices.Concat(clients[first:], clients[:first])
	if round%2 == 1 {
		slices.Reverse(order)
	}
	return order
}

// checkControl fails if two identical clients differ. It allows twice the interval, which chance exceeds in about one
// of 10,000 measurements.
func checkControl(b *testing.B, first, again *peakClient) {
	for name, cost := range map[string]func(slice) time.Duration{"time": wallTime, "CPU time": clientTime} {
		r := costRatio(again.slices, first.slices, cost)
		assert.LessOrEqual(b, r.value-2*r.margin, 1.0, "identical clients: %s", name)
		assert.GreaterOrEqual(b, r.value+2*r.margin, 1.0, "identical clients: %s", name)
	}
}

// A sliceMeter gives clients their turns, and measures them without their help.
type sliceMeter struct {
	b        *testing.B
	members  *cluster
	clients  []*clientv3.Client // one for each member
	revision int64              // at the end of the last turn
}

func newSliceMeter(b *testing.B, members *cluster) *sliceMeter {
	m := &sliceMeter{b: b, members: members}
	for _, endpoint := range members.endpoints {
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
		require.NoError(b, err)
		b.Cleanup(func() { _ = c.Close() })
		preload(c)
		m.clients = append(m.clients, c)
	}
	m.drain()
	return m
}

// runTurn lets the client run for one slice.
func (m *sliceMeter) runTurn(c *peakClient) slice {
	const ownProcess = 0
	store := m.storeTime()
	client := cpuTime(m.b, c.pid)
	recorder := cpuTime(m.b, ownProcess)
	began := time.Now()
	c.signal(m.b, unix.SIGCONT)
	time.Sleep(sliceTime)
	c.signal(m.b, unix.SIGSTOP)
	var s slice
	s.recorder = cpuTime(m.b, ownProcess) - recorder
	s.puts = float64(m.drain())
	s.took = time.Since(began)
	s.client = cpuTime(m.b, c.pid) - client
	s.store = m.storeTime() - store
	return s
}

// drain waits for the puts that are on their way, by sending one more through each member. It returns how many others
// etcd has applied since the last call.
func (m *sliceMeter) drain() (puts int64) {
	ctx, cancel := context.WithTimeout(m.b.Context(), time.Minute)
	defer cancel()
	revisions := make([]int64, len(m.clients))
	var all errgroup.Group
	for i, c := range m.clients {
		all.Go(func() error {
			resp, err := c.Put(ctx, "edge-"+strconv.Itoa(i), "")
			if err == nil {
				revisions[i] = resp.Header.Revision
			}
			return err
		})
	}
	if err := all.Wait(); err != nil {
		m.b.Fatalf("end a slice: %v\n%s", err, m.members.said())
	}
	latest := slices.Max(revisions)
	puts = latest - m.revision - int64(len(m.clients))
	m.revision = latest
	return puts
}

// compact drops the store's history, and returns when every member has finished that.
func (m *sliceMeter) compact() {
	ctx, cancel := context.WithTimeout(m.b.Context(), time.Minute)
	defer cancel()
	_, err := m.clients[0].Compact(ctx, m.revision, clientv3.WithCompactPhysical())
	require.NoError(m.b, err, "compact")
	// A member runs its compactions in order, so the answer to a second one shows that the first has ended there.
	for _, c := range m.clients[1:] {
		m.drain()
		_, err := c.Compact(ctx, m.revision, clientv3.WithCompactPhysical())
		require.NoError(m.b, err, "compact")
	}
}

func (m *sliceMeter) storeTime() (sum time.Duration) {
	for _, p := range m.members.processes {
		sum += cpuTime(m.b, p.Process.Pid)
	}
	return sum
}

// cpuTime returns the CPU time of all threads of a process. /proc would round it to 10 ms.
func cpuTime(b *testing.B, pid int) time.Duration {
	const schedulerClock = 2
	clock := int32(^pid<<3 | schedulerClock) // as clock_getcpuclockid(3) computes it
	var t unix.Timespec
	err := unix.ClockGettime(clock, &t)
	require.NoError(b, err, "read the CPU time of process %d", pid)
	return time.Duration(t.Nano())
}
