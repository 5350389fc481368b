package client

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

const ms = time.Millisecond

// store is a program that answers by key: "refuse", "fail" and "silent" as they say, everything
// else well.
type store struct {
	env *node.Env
	got *[]string
}

type stores struct{ got []string }

func (s *stores) Start(env *node.Env) (node.Program, error) { return &store{env, &s.got}, nil }

func (s *store) Receive(from int, payload any) {
	r, ok := payload.(*Request)
	if !ok {
		return
	}
	*s.got = append(*s.got, s.env.Name()+" "+r.Op.Kind.String()+" "+r.Op.Key)
	a := &Response{ID: r.ID, Value: "v", Version: 3, Revision: 7}
	switch r.Op.Key {
	case "silent":
		return
	case "refuse":
		a = &Response{ID: r.ID, Error: "raft proposal dropped", Definite: true}
	case "fail":
		a = &Response{ID: r.ID, Error: "etcdserver: request timed out"}
	}
	s.env.Send(network.Packet{To: from, Size: a.Size(), Hash: a.Hash(), Stream: true, Payload: a})
}

// bench is a client of two members, 1 ms apart.
type bench struct {
	*testing.T
	*stores
	loop   *loop.Loop
	net    *network.Network
	nodes  []*node.Node
	client *Client
	ops    []history.Op
}

func newBench(t *testing.T) *bench {
	l := loop.New(1)
	b := &bench{T: t, stores: &stores{}, loop: l, net: network.New(l, []string{"n1", "n2", "c1"})}
	m := link.Matrix{}
	for _, p := range [][2]string{{"n1", "c1"}, {"n2", "c1"}} {
		m[link.Path{From: p[0], To: p[1]}] = link.Shape{Delay: ms}
		m[link.Path{From: p[1], To: p[0]}] = link.Shape{Delay: ms}
	}
	require.NoError(t, b.net.Apply(t.Context(), m))
	for i := range 2 {
		n := node.New(l, b.net, i, disk.New(l, i, "d", disk.NVMe), b.stores)
		n.Start(0)
		b.nodes = append(b.nodes, n)
	}
	b.client = New(l, b.net, 2, []int{0, 1}, 5*time.Second)
	b.run(10 * ms)
	return b
}

func (b *bench) run(d time.Duration) { _ = b.loop.Run(loop.Stop{Time: b.loop.Now() + d}) }

func (b *bench) do(kind history.Kind, key string) {
	b.client.Do(history.Op{Kind: kind, Key: key, Value: map[history.Kind]string{history.Write: "w"}[kind]}, func(o history.Op) { b.ops = append(b.ops, o) })
}

// one runs an operation that must be the only one, and returns it.
func (b *bench) one(kind history.Kind, key string) history.Op {
	b.Helper()
	b.ops = nil
	b.do(kind, key)
	b.run(6 * time.Second)
	if len(b.ops) != 1 || b.client.InFlight() != 0 {
		b.Fatalf("%d outcomes, %d under way", len(b.ops), b.client.InFlight())
	}
	return b.ops[0]
}

func TestMembersTakeTurns(t *testing.T) {
	b := newBench(t)
	var members []string
	for range 4 {
		o := b.one(history.Read, "k")
		require.Equal(t, history.OK, o.Outcome)
		require.Equal(t, "v", o.Value)
		require.Equal(t, int64(3), o.Version)
		require.Equal(t, int64(7), o.Revision)
		require.Equal(t, 2*ms, o.Return-o.Call)
		members = append(members, o.Member)
	}
	if !slices.Equal(members, []string{"n1", "n2", "n1", "n2"}) && !slices.Equal(members, []string{"n2", "n1", "n2", "n1"}) {
		t.Errorf("asked %v", members)
	}
}

// What an answer, or none, makes of an operation: only what cannot have had an effect is failed.
func TestOutcomes(t *testing.T) {
	for _, tt := range []struct {
		kind history.Kind
		key  string
		want history.Outcome
		err  string
	}{
		{history.Write, "k", history.OK, ""},
		{history.Write, "refuse", history.Failed, "raft proposal dropped"},
		{history.Write, "fail", history.Unknown, "request timed out"},
		{history.Write, "silent", history.Unknown, "context deadline exceeded"},
		{history.Read, "silent", history.Failed, "context deadline exceeded"},
		{history.Read, "refuse", history.Failed, "raft proposal dropped"},
	} {
		o := newBench(t).one(tt.kind, tt.key)
		assert.Equal(t, tt.want, o.Outcome, "tt.kind %v, tt.key %s", tt.kind, tt.key)
		assert.Contains(t, o.Error, tt.err, "tt.kind %v, tt.key %s", tt.kind, tt.key)
		assert.Equal(t, o.Error == "", tt.err == "", "tt.kind %v, tt.key %s", tt.kind, tt.key)
		if tt.kind == history.Write && o.Value != "w" {
			t.Errorf("a write of w is recorded as one of %q", o.Value)
		}
	}
}

// A read that a member could not serve is repeated at the next; a write is sent once.
func TestReadsAreRepeatedAndWritesAreNot(t *testing.T) {
	b := newBench(t)
	b.do(history.Read, "silent")
	b.do(history.Write, "silent")
	b.run(ms / 2)
	asked := slices.Clone(b.got)
	b.run(5 * ms)
	b.nodes[0].Kill()
	b.nodes[1].Kill()
	b.run(10 * ms)
	require.Empty(t, asked)
	require.Len(t, b.got, 2)
	require.Len(t, b.ops, 1, "killed")
	require.Equal(t, history.Unknown, b.ops[0].Outcome, "killed")
	require.Contains(t, b.ops[0].Error, "connection closed", "killed")
	b.nodes[1].Start(0)
	b.run(200 * ms) // the read waits for a connection, and goes to the one that is back
	n := len(b.got)
	assert.Equal(t, 3, n)
	assert.Equal(t, "n2 read silent", b.got[2])
}

// A read that all members refuse is repeated for as long as it may take, but with pauses: else time
// would stand still where links take none.
func TestRefusedReadsPause(t *testing.T) {
	b := newBench(t)
	b.one(history.Read, "fail")
	n := len(b.got)
	assert.GreaterOrEqual(t, n, 100, "sent %d times within 5 s", n)
	assert.LessOrEqual(t, n, 500, "sent %d times within 5 s", n)
}

func TestWhatWasNeverSentIsFailed(t *testing.T) {
	b := newBench(t)
	b.nodes[0].Kill()
	b.nodes[1].Kill()
	b.run(100 * ms)
	o := b.one(history.Write, "k")
	assert.Equal(t, history.Failed, o.Outcome)
	assert.True(t, strings.HasPrefix(o.Error, "never sent: "), "%v (%s)", o.Outcome, o.Error)
	b.nodes[0].Start(0)
	b.run(time.Second)
	if o := b.one(history.Write, "k"); o.Outcome != history.OK {
		t.Errorf("after the restart: %v (%s)", o.Outcome, o.Error)
	}
}

// A member that is silent behind a cut is left out after a while, so that others answer.
func TestASilentMemberIsLeftOut(t *testing.T) {
	b := newBench(t)
	cut := link.Matrix{{From: "n1", To: "c1"}: {Cut: true}, {From: "c1", To: "n1"}: {Cut: true}}
	require.NoError(t, b.net.Apply(t.Context(), cut))
	for range 2 {
		b.one(history.Read, "k")
	}
	for range 6 {
		o := b.one(history.Read, "k")
		assert.Equal(t, history.OK, o.Outcome, "%v (%s) by %s", o.Outcome, o.Error, o.Member)
		assert.Equal(t, "n2", o.Member, "%v (%s) by %s", o.Outcome, o.Error, o.Member)
	}
}

func TestAskGoesThroughOneMember(t *testing.T) {
	b := newBench(t)
	for range 3 {
		b.client.DoThrough(1, history.Op{Kind: history.Read, Key: "k"}, func(o history.Op) { b.ops = append(b.ops, o) })
	}
	b.run(time.Second)
	assert.Len(t, b.ops, 3)
	assert.False(t, slices.ContainsFunc(b.ops, func(o history.Op) bool { return o.Member != "n2" }), "%v", b.ops)
}
