package world_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// etcdWorld returns a world with three running members that have taken some writes.
func etcdWorld(t *testing.T) *world.World {
	t.Helper()
	o := etcdmodel.Etcd(3, 200*time.Millisecond, true)
	o.IDs = append(o.IDs, etcdmodel.Nobody)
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
	writeKey(t, w)
	return w
}

// writeKey does some writes, the last of which must be acknowledged.
func writeKey(t *testing.T, w *world.World) {
	t.Helper()
	var got history.Op
	for range 3 {
		w.Begin(0, -1, history.Op{Kind: history.Write, Key: "k", Value: "v"}, func(o history.Op) { got = o })
		if !w.Until(w.Loop.Now()+10*time.Second, w.Idle) {
			t.Fatalf("still under way: %v", w.Loop.Failure())
		}
	}
	if got.Outcome != history.OK {
		t.Errorf("a write ended %v", got)
	}
}

// first is what must have been done for an example to make sense.
var first = map[string]string{"start": "n2 kill", "deliver": "n1>n2 hold"}

// Every hook does what its example says, and once that is undone, and whoever ended is started, the
// cluster serves.
func TestExamples(t *testing.T) {
	for _, f := range world.Hooks() {
		t.Run(f.Name, func(t *testing.T) {
			w := etcdWorld(t)
			before := func() {}
			if text := first[f.Name]; text != "" {
				before = apply(t, w, text)
				for range 3 {
					w.Begin(0, -1, history.Op{Kind: history.Write, Key: "k", Value: "v"}, nil)
				}
				w.Until(w.Loop.Now()+500*time.Millisecond, func() bool { return false })
			}
			undo := apply(t, w, f.Example)
			w.Until(w.Loop.Now()+50*time.Millisecond, func() bool { return false })
			undo()
			before()
			for _, n := range w.Nodes {
				n.Start(0)
			}
			if !w.Until(w.Loop.Now()+20*time.Second, w.Serves) {
				t.Fatalf("does not serve afterwards: %v", w.Loop.Failure())
			}
			writeKey(t, w)
		})
	}
}

func apply(t *testing.T, w *world.World, text string) (undo func()) {
	t.Helper()
	c, err := world.ParseCall(text)
	require.NoError(t, err)
	undo, _, err = c.Apply(w)
	require.NoError(t, err)
	return undo
}

func TestPathsAndRoles(t *testing.T) {
	w := etcdWorld(t)
	cut := func() (all string) {
		for _, a := range append(w.Config.Nodes, "c1") {
			for _, b := range append(w.Config.Nodes, "c1") {
				if p := (link.Path{From: a, To: b}); w.Network.Shape(p).Cut {
					all += p.String() + " "
				}
			}
		}
		return strings.TrimSpace(all)
	}
	for text, want := range map[string]string{
		"n1>n2 cut": "n1>n2", "n1<>n2 cut": "n1>n2 n2>n1", "n1>rest cut": "n1>n2 n1>n3", "n1,n2<>rest cut": "n1>n3 n2>n3 n3>n1 n3>n2",
		"c1>nodes cut": "c1>n1 c1>n2 c1>n3", "rest>n3 cut": "n1>n3 n2>n3",
	} {
		undo := apply(t, w, text)
		if got := cut(); got != want {
			t.Errorf("%s cuts %s, want %s", text, got, want)
		}
		undo()
		if got := cut(); got != "" {
			t.Errorf("%s leaves %s", text, got)
		}
	}
	for text, want := range map[string]string{
		"n1": "want SUBJECT HOOK", "n1 expode": `unknown fault hook "expode"`, "n1 disk slo 3": `did you mean "disk slow"?`, "n1 disk slow fast": "must be a number",
		"rest kill": "want a host", "n1>n2 kill": `unknown fault hook "kill"`, "n1 power-cut some": "unknown rest", "n1>n2 false lies": "unknown message",
		"n1 clock skew 3": "must be a time", "n1 kill now": "takes no argument", "n1>n2 shape loss": "want PART=VALUE",
	} {
		_, err := world.ParseCall(text)
		assert.ErrorContains(t, err, want, "%s: want one line with %q", text, want)
		assert.NotContains(t, err.Error(), "\n", "%s: want one line with %q", text, want)
	}
	for text, want := range map[string]string{"n9 kill": `no host "n9"`, "c1 kill": "no program", "n1>n1 cut": "no path leads"} {
		c, err := world.ParseCall(text)
		require.NoError(t, err)
		_, _, err = c.Apply(w)
		assert.ErrorContains(t, err, want, text)
	}
}

func TestConditions(t *testing.T) {
	w := etcdWorld(t)
	leader := w.Leader().Name
	for text, holds := range map[string]bool{
		leader + " leads": true, "nodes leads": false, "nodes serves": true, "nodes runs": true, "n1 stopped": false, "nodes match": true, "n1 match": false, "leader leads": true,
	} {
		c, err := world.ParseCondition(text)
		require.NoError(t, err)
		if err := c.Holds(w); (err == nil) != holds {
			t.Errorf("%s: %v", text, err)
		}
	}
	for _, text := range []string{"leads", "n1 sings", "n1>n2 leads", "n1 leads now"} {
		if _, err := world.ParseCondition(text); err == nil {
			t.Errorf("%s is a condition", text)
		}
	}
}

// The document lists every hook with its example.
func TestTheDocumentListsAllHooks(t *testing.T) {
	table := human.NewMarkdownTable("command", "example", "")
	for _, f := range world.Hooks() {
		table.AddRow(human.MarkdownCode(strings.TrimSpace(f.Name+" "+f.Args)), human.MarkdownCode(f.Example), f.Doc)
	}
	golden.CheckPart(t, "../testdata/README.md", "<!-- hooks -->\n", "<!-- hooks end -->\n", table.String())
}
