package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/runner/nemesis"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// A Cluster is a world on which faults act unchanged: what waits for a condition on a real cluster
// answers at once here, that there is no leader or that a node does not serve, and is tried again by
// the nemesis. Every action is recorded and verified, and undone in any order.
type Cluster struct {
	*world.World
	settling time.Duration // bound on how long a node may take to answer again
	ledger   clusterstate.Ledger
	holds    map[string]*hold
	over     bool // nothing more is verified
	calls    []*Call
	damaged  []damage
	up       map[string]bool // by node: it is on record as answering
}

// A Call is what was done to the cluster, as the call of a fault hook.
type Call struct {
	From, To time.Duration // To is 0 while it is in effect
	Do       string
}

// Calls lists all that was done to the cluster.
func (c *Cluster) Calls() []*Call { return c.calls }

// Undo undoes what the injection still has in effect: see clusterstate.Ledger.
func (c *Cluster) Undo(ctx context.Context, injection int) string {
	return c.ledger.Undo(ctx, injection)
}

// End ends the record of what comes of injections.
func (c *Cluster) End() { c.over = true }

// taskKey is the key of the coroutine that carries out injections in their context.
type taskKey struct{}

// withTask returns the context for injections that the coroutine carries out.
func withTask(ctx context.Context, c *loop.Coroutine) context.Context {
	return context.WithValue(ctx, taskKey{}, c)
}

// task returns that coroutine.
func task(ctx context.Context) *loop.Coroutine { return ctx.Value(taskKey{}).(*loop.Coroutine) }

// noteCall notes a call, and returns what is to be called at its end.
func (c *Cluster) noteCall(format string, args ...any) (over func()) {
	call := &Call{From: c.Loop.Now(), Do: fmt.Sprintf(format, args...)}
	c.calls = append(c.calls, call)
	return func() { call.To = c.Loop.Now() }
}

// holdHooks are the fault hooks that hold a node.
var holdHooks = map[reckon.State]string{reckon.Dead: "kill", reckon.Paused: "freeze", reckon.Terminated: "kill", reckon.PowerOff: "power-cut lose"}

// NewCluster returns that of the world. settling bounds how long a node may take to answer again.
func NewCluster(w *world.World, settling time.Duration) *Cluster {
	c := &Cluster{World: w, settling: settling, holds: map[string]*hold{}}
	for _, n := range w.Nodes {
		c.holds[n.Name] = &hold{node: n}
	}
	return c
}

// ByHand returns the cluster for people at a prompt.
func (c *Cluster) ByHand() reckon.Cluster { return c.As(clusterstate.ByHand, c.Snapshot()) }

// hold lists the injections that hold a node dead or paused.
type hold struct {
	clusterstate.Holds
	node *node.Node
	thaw func() // while it is frozen
}

// settle puts the node into the state that its holds require.
func (h *hold) settle(boot time.Duration) {
	dead := len(h.By(reckon.Dead)) > 0
	paused := len(h.By(reckon.Paused)) > 0
	if dead {
		h.node.Kill()
	}
	if paused && h.thaw == nil {
		h.thaw = h.node.Freeze()
	}
	if !paused && h.thaw != nil {
		h.thaw()
		h.thaw = nil
	}
	if !dead && h.node.State() != node.Running {
		h.node.Start(boot)
	}
}

// observedState returns what can be observed of the node's state, by the node itself and not by its holds;
// false where that contradicts the holds.
func (h *hold) observedState() (string, bool) {
	running := h.node.State() == node.Running
	frozen := h.node.Frozen()
	switch h.State() {
	case reckon.Dead:
		return "its program does not run", !running
	case reckon.Paused:
		return "it handles no event", frozen
	}
	return "it handles events", !frozen
}

func (c *Cluster) states() map[string]reckon.State {
	all := map[string]reckon.State{}
	for name, h := range c.holds {
		all[name] = h.State()
	}
	return all
}

// Snapshot returns the present state, which the injections of one instant share.
func (c *Cluster) Snapshot() *clusterstate.Snapshot {
	leader := ""
	if l := c.seenLeader(); l != nil {
		leader = l.Name
	}
	return clusterstate.NewSnapshot(leader, c.states())
}

// As returns the cluster for one injection, as the snapshot shows it.
func (c *Cluster) As(injection int, shown *clusterstate.Snapshot) reckon.Cluster {
	return &view{s: c, injection: injection, shown: shown}
}

// view is a Cluster whose actions are recorded under one injection's number.
type view struct {
	s         *Cluster
	injection int
	shown     *clusterstate.Snapshot
	asked     time.Duration // when it first asked a leader to hand over; 0: never
}

var (
	_ reckon.Cluster = (*view)(nil)
	_ nemesis.Actor  = (*view)(nil)
)

// FirstActionTime returns when the injection first acted. In virtual time, only a handover takes time.
func (v *view) FirstActionTime() (time.Duration, bool) { return cmp.Or(v.asked, v.s.Loop.Now()), true }

func (v *view) Nodes() (all []reckon.Node) {
	for _, n := range v.s.Nodes {
		all = append(all, nodeView{v.s.holds[n.Name], v})
	}
	return all
}

func (v *view) Leader(context.Context) (reckon.Node, error) {
	name := v.shown.Leader()
	if name == "" {
		l := v.s.seenLeader()
		if l == nil {
			return nil, reckon.ErrNoLeader
		}
		name = v.shown.Found(l.Name, v.s.states())
	}
	return nodeView{v.s.holds[name], v}, nil
}

func (v *view) Links() link.Matrix { return v.s.World.Links.Links() }

func (v *view) Degrade(ctx context.Context, overlay link.Matrix) (func(context.Context) error, error) {
	remove, err := v.s.World.Links.Degrade(ctx, overlay)
	if err != nil {
		return nil, err
	}
	v.s.Event(history.NewDegraded(v.injection, overlay.Layers(), overlay.String()))
	v.verify(history.EndInjected, overlay)
	var over []func()
	for _, p := range overlay.Paths() {
		spec := overlay[p].Spec()
		if !overlay[p].Cut {
			spec = "shape " + spec
		}
		over = append(over, v.s.noteCall("%s %s", p, spec))
	}
	what := strings.ReplaceAll(overlay.String(), "\n", "; ")
	return v.s.ledger.Enter(v.injection, what, func(ctx context.Context) error {
		if err := remove(ctx); err != nil {
			return err
		}
		for _, f := range over {
			f()
		}
		v.s.Event(history.NewRestored(v.injection, overlay.Layers(), overlay.String()))
		link.AfterHandover(ctx, func() { v.verify(history.EndHealed, overlay) })
		return nil
	}), nil
}

// verify compares what the network does on the paths with what the links are to do.
func (v *view) verify(end history.End, overlay link.Matrix) {
	links := v.Links()
	for _, p := range overlay.Paths() {
		if got := v.s.Network.Shape(p); got != links[p] {
			v.s.Event(history.NewUnseen(v.injection, end, "links",
				fmt.Errorf("%s does %v, and not %v", p, got, links[p])))
			return
		}
	}
	v.s.Event(history.NewVerified(v.injection, end, "links", fmt.Sprintf("%d paths have the planned impairments", len(overlay))))
}

func (v *view) Cut(ctx context.Context, paths []link.Path, mode reckon.CutMode) (func(context.Context) error, error) {
	if mode == reckon.LinkDown {
		if err := oneHost(paths); err != nil {
			return nil, err
		}
	}
	heal, err := v.Degrade(ctx, link.CutPaths(paths...))
	if err != nil || mode == reckon.Drop {
		return heal, err
	}
	for _, p := range paths {
		v.s.disconnect(p)
		v.s.disconnect(p.Back())
	}
	seen := fmt.Sprintf("both ends of %d paths were told that their connections are closed", len(paths))
	v.s.Event(history.NewVerified(v.injection, history.EndInjected, "", seen))
	if mode == reckon.Reset { // a reset leaves nothing to heal
		return heal, nil
	}
	return v.s.ledger.Enter(v.injection, "an interface that is down", func(ctx context.Context) error {
		if err := heal(ctx); err != nil {
			return err
		}
		v.s.Event(history.NewVerified(v.injection, history.EndHealed, "", "the interface is up"))
		return nil
	}), nil
}

// oneHost refuses paths that have no host in common, which one interface could not take down.
func oneHost(paths []link.Path) error {
	for _, name := range []string{paths[0].From, paths[0].To} {
		common := true
		for _, p := range paths {
			common = common && (p.From == name || p.To == name)
		}
		if common {
			return nil
		}
	}
	return errors.New("cut by link-down: wants all paths from and to one host")
}

// disconnect informs the receiver at the path's end that its connection with the other host is
// closed.
func (c *Cluster) disconnect(p link.Path) {
	from := c.Network.Number(p.From)
	to := c.Network.Number(p.To)
	if from >= 0 && to >= 0 {
		c.Network.InjectNow(network.Packet{From: from, To: to, Payload: node.Closed{}})
	}
}

// HoldAll holds the nodes at one instant.
func (v *view) HoldAll(ctx context.Context, nodes []reckon.Node, s reckon.State) (func(context.Context) error, error) {
	var releases []func(context.Context) error
	release := func(ctx context.Context) error {
		var errs []error
		for _, r := range releases {
			errs = append(errs, r(ctx))
		}
		return errors.Join(errs...)
	}
	for _, n := range nodes {
		r, err := n.Hold(ctx, s)
		if err != nil {
			return nil, errors.Join(err, release(ctx))
		}
		releases = append(releases, r)
	}
	return release, nil
}

// nodeView is a node for one injection.
type nodeView struct {
	*hold
	v *view
}

var _ reckon.Node = nodeView{}

func (n nodeView) Name() string { return n.node.Name }

// State returns what the node was held in at the injection's snapshot.
func (n nodeView) State() reckon.State { return n.v.shown.State(n.Name()) }

func (n nodeView) Ready(context.Context) error {
	if m := world.Member(n.node); m == nil || n.node.Frozen() || !m.Status().Serves {
		return fmt.Errorf("%w: %s does not serve", reckon.ErrNotReady, n.Name())
	}
	return nil
}

func (n nodeView) Hold(ctx context.Context, s reckon.State) (func(context.Context) error, error) {
	switch s {
	case reckon.Terminated:
		n.handOver(ctx)
	case reckon.PowerOff:
		n.node.PowerCut(disk.Lose)
	}
	over := n.v.s.noteCall("%s %s", n.Name(), holdHooks[s])
	held := clusterstate.Entered(n.v.injection, n.Name(), s)
	s = s.Held()
	n.Add(s, n.v.injection)
	n.settle(n.v.s.Boot)
	n.v.s.Event(held)
	n.verify(history.EndInjected)
	return n.v.s.ledger.Enter(n.v.injection, n.Name()+" "+s.String(), func(context.Context) error {
		over()
		n.Remove(s, n.v.injection)
		n.settle(n.v.s.Boot)
		n.v.s.Event(history.NewReleased(n.v.injection, n.Name(), history.State(s.String())))
		n.back()
		return nil
	}), nil
}

func (n nodeView) verify(end history.End) {
	seen, ok := n.observedState()
	if !ok {
		n.v.s.Event(history.NewUnseen(n.v.injection, end, n.Name(), fmt.Errorf("it is held %v, and that cannot be seen", n.hold.State())))
		return
	}
	n.v.s.Event(history.NewVerified(n.v.injection, end, n.Name(), seen))
}

// back records that the node is healed: once it answers again, or at once where another injection
// still holds it.
func (n nodeView) back() {
	if n.hold.State() != reckon.Running {
		n.verify(history.EndHealed)
		return
	}
	s := n.v.s
	released := n.v.s.Loop.Now()
	s.Loop.Go("verify "+n.Name(), func(c *loop.Coroutine) {
		runs := func() bool {
			return s.over || n.hold.State() != reckon.Running || world.Member(n.node) != nil && !n.node.Frozen()
		}
		ok := c.Await(s.settling, runs)
		took := (s.Loop.Now() - released).Round(time.Millisecond)
		seen := fmt.Sprintf("it handles events, and answers again after %v", took)
		switch {
		case s.over:
			return
		case !ok:
			seen = fmt.Sprintf("its program runs, but does not answer within %v", s.settling)
		case n.hold.State() != reckon.Running:
			seen = "it was affected again before it was asked"
		}
		s.Event(history.NewVerified(n.v.injection, history.EndHealed, n.Name(), seen))
	})
}
