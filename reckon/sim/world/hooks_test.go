package world_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// These tests show how Go code calls the fault hooks of each component: disk, network, node with its
// memory, clock and scheduler. What can be undone returns a function that undoes it.

const segment = "wal/0000000000000000.wal"

var path = link.Path{From: "n1", To: "n2"}

// etcd returns a world with three running members that have taken some writes.
func etcd(t *testing.T) *world.World {
	o := etcdmodel.Etcd(3, 200*time.Millisecond, true)
	o.IDs = append(o.IDs, etcdmodel.Nobody) // the spare host
	w, err := world.New(world.Config{
		Seed: 1, Nodes: []string{"n1", "n2", "n3"}, Spares: []string{"twin"}, Clients: []string{"c1"}, Timing: disk.NVMe,
		OpTimeout: time.Second, ElectionTimeout: o.ElectionTimeout,
		System: func(c *invariant.Checker) node.System { o.Checker = c; return etcdmodel.System(o) },
	})
	require.NoError(t, err)
	t.Cleanup(w.Close)
	for _, n := range w.Nodes {
		n.Start(0)
	}
	if !w.Until(10*time.Second, func() bool { return w.Serves() && w.Leader() != nil }) {
		t.Fatal("not ready")
	}
	write(t, w, history.OK)
	return w
}

// write does a few writes, the last of which must end so.
func write(t *testing.T, w *world.World, want history.Outcome) {
	t.Helper()
	var got history.Op
	for range 3 {
		w.Begin(0, -1, history.Op{Kind: history.Write, Key: "k", Value: "v"}, func(o history.Op) { got = o })
		if !w.Until(w.Loop.Now()+10*time.Second, w.Idle) {
			t.Fatalf("still under way: %v", w.Loop.Failure())
		}
	}
	if got.Outcome != want {
		t.Errorf("a write ended %v, want %v", got, want)
	}
}

func TestDiskHooks(t *testing.T) {
	w := etcd(t)
	n := w.Nodes[0]
	n.Kill()
	// Disk.
	mend, err := n.Disk.BadSector(segment, 0) // the first sector of a file cannot be read
	mend()
	mend = n.Disk.FailRandomly(0.01) // one request in a hundred fails
	mend()
	mend = n.Disk.IgnoreSyncs() // syncs succeed and put nothing on the medium
	mend()
	mend = n.Disk.Fill() // full now; Limit(bytes) is full later
	mend()
	mend = n.Disk.Slow(100) // every request takes a hundred times as long
	mend()
	attach := n.Disk.Detach() // every request fails
	attach()
	n.Disk.TearNextWrite()                // only its first sectors ever reach the medium
	_, rot := n.Disk.Rot(segment, 20, 3)  // a bit flips, without an error
	bytes, names := n.Disk.Unsynced()     // what a power cut could take away
	content, ok := n.Disk.Medium(segment) // what it could not
	n.Disk.PowerCut(disk.Any)             // any subset of the unsynced sectors survives
	assert.NoError(t, err, "%v, %v, %v, %d bytes on the medium", err, rot, ok, len(content))
	assert.NoError(t, rot, "%v, %v, %v, %d bytes on the medium", err, rot, ok, len(content))
	assert.True(t, ok, "%v, %v, %v, %d bytes on the medium", err, rot, ok, len(content))
	assert.NotEmpty(t, content, "%v, %v, %v, %d bytes on the medium", err, rot, ok, len(content))
	assert.GreaterOrEqual(t, bytes, 0, "%v, %v, %v, %d bytes on the medium", err, rot, ok, len(content))
	assert.GreaterOrEqual(t, names, 0, "%v, %v, %v, %d bytes on the medium", err, rot, ok, len(content))
	n.Start(0)
	w.Until(w.Loop.Now()+time.Second, func() bool { return false })
	var f *world.Failure
	err = w.Loop.Failure()
	if assert.ErrorAs(t, err, &f, "a member starts on a rotten log") {
		assert.Equal(t, world.EndedByItself, f.Name, "a member starts on a rotten log")
		assert.Contains(t, f.Detail, "checksum", "a member starts on a rotten log")
	}
}

func TestNetworkHooks(t *testing.T) {
	w := etcd(t)
	ctx := context.Background()
	// Network.
	heal, err := w.Links.Degrade(ctx, link.Matrix{path: {Loss: 0.5, Duplicate: 0.1}}) // any link.Shape, as on real links
	release, err2 := w.Network.Hold(path)                                             // keep what n1 sends to n2
	require.NoError(t, err)
	require.NoError(t, err2)
	write(t, w, history.OK) // n3 is a majority with either
	if len(w.Network.Kept(path)) < 2 {
		t.Fatalf("%d packets kept", len(w.Network.Kept(path)))
	}
	// Network.
	kept := w.Network.Kept(path)             // look at it
	w.Network.DeliverNow(path, len(kept)-1)  // the last first
	w.Network.Reorder(path)                  // the rest in the opposite order
	release()                                // send it on its way
	err = w.Network.IgnoreNext(path, 2)      // drop the next two
	w.Network.Inject(kept[0])                // once more what was delivered already
	w.Network.Tap(func(p network.Packet) {}) // see everything that is sent
	if err := errors.Join(err, heal(ctx)); err != nil {
		t.Error(err)
	}
	write(t, w, history.OK)
}

// Orders to stand for election that nobody gave are followed, and harm nobody.
func TestFalseMessages(t *testing.T) {
	w := etcd(t)
	var f *world.Failure
	for range 50 {
		for i, n := range w.Nodes {
			m := world.Member(n)
			if m == nil || m.Status().Leads {
				continue
			}
			// Network.
			order := etcdmodel.False(&raftpb.Message{
				Type: raftpb.MsgTimeoutNow.Enum(), From: new(uint64(2)), To: new(uint64(1)), Term: new(m.Status().Term),
			})
			w.Network.Inject(network.Packet{From: 1, To: i, Payload: order}) // n2 never said so
		}
		w.Until(w.Loop.Now()+300*time.Millisecond, func() bool { return false })
	}
	if err := w.Loop.Failure(); errors.As(err, &f) {
		t.Errorf("orders to stand for election harm nobody, but %v", err)
	}
	l := w.Leader()
	if assert.NotNil(t, l, "nobody followed the false orders") {
		assert.GreaterOrEqual(t, world.Member(l).Status().Term, uint64(5), "nobody followed the false orders")
	}
}

func TestNodeAndClockHooks(t *testing.T) {
	w := etcd(t)
	n := w.Nodes[0]
	other := w.Nodes[1]
	// Node.
	n.Kill()             // as SIGKILL: the disk's cache stays
	n.Start(time.Second) // after a second
	n.Reboot()           // both at once
	n.PowerCut(disk.Prefix)
	n.Start(0)
	thaw := n.Freeze() // as SIGSTOP: what arrives waits
	thaw()
	thaw = n.FreezeAfter(3) // in the middle of what it does, three events from now
	thaw()
	holds, ok := n.Memory() // entries of the log in memory, bytes, requests, watchers
	if ok {
		t.Errorf("a program that has not started yet holds %+v", holds)
	}
	n.Kill()
	other.Kill()
	// Node.
	node.SwapDisks(n, other) // both are stopped
	node.SwapDisks(n, other)
	n.Start(0)
	other.Start(0)
	if !w.Until(w.Loop.Now()+10*time.Second, w.Serves) {
		t.Fatal("not back")
	}
	// Clock.
	n.Skew(time.Hour)    // an hour fast
	n.Jump(-time.Minute) // and now a minute less
	n.Drift(1.1)         // 1.1 seconds in a second
	write(t, w, history.OK)
	off := n.Clock.Now() - w.Loop.Now()
	assert.GreaterOrEqual(t, off, 58*time.Minute, "the clock is off by %v", off)
	assert.LessOrEqual(t, off, 60*time.Minute, "the clock is off by %v", off)
}

// A clone is a host of another's identity, on a copy of its disk.
func TestClone(t *testing.T) {
	w := etcd(t)
	n := w.Nodes[0]
	// Node.
	apart, err := w.Clone(n) // a copy on a copy of its disk, beside the original
	require.NoError(t, err)
	defer apart()
	for range 30 {
		w.Begin(0, -1, history.Op{Kind: history.Write, Key: "k", Value: "v"}, nil)
		w.Until(w.Loop.Now()+100*time.Millisecond, func() bool { return false })
		if w.Loop.Failure() != nil {
			return
		}
		w.Nodes[0].Reboot()
	}
	if world.Member(w.Spares[0]) == nil {
		t.Error("the clone does not run")
	}
}

func TestSchedulerHooks(t *testing.T) {
	w := etcd(t)
	// Scheduler.
	w.Loop.Shuffle("order")   // what is due at once runs in an order drawn from the seed
	release := w.Loop.Hold(0) // keep one host's work back
	release()
	err := w.Run(loop.Stop{Step: w.Loop.Steps() + 100})                                      // a hundred events on
	err2 := w.Run(loop.Stop{Time: w.Loop.Now() + time.Second})                               // a second on
	err3 := w.Run(loop.Stop{Event: func(e loop.Event) bool { return e.Kind == loop.Timer }}) // up to the next timer
	digest := w.Loop.Digest()                                                                // of all that happened
	err = errors.Join(err, err2, err3)
	assert.NoError(t, err)
	assert.NotZero(t, digest)
}
