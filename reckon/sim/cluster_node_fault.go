package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// This file has what faults do to simulated nodes beyond holding them: it lets them use the fault
// hooks of the components.

// An activeFault is a node fault that is in effect.
type activeFault struct {
	mend  func()
	seen  string   // what shows that it is done
	calls []string // of fault hooks that do the same
}

// damage is a disk fault that a node has.
type damage struct {
	node      string
	diskFault reckon.DiskFault
}

// applyHold does to the node what h says.
func (c *Cluster) applyHold(n *node.Node, h reckon.NodeFault) (activeFault, error) {
	clock := func(hook string, mend func()) (activeFault, error) {
		seen := fmt.Sprintf("its clock is off by %v", n.Clock.Now()-c.Loop.Now())
		return activeFault{mend, seen, []string{fmt.Sprintf("%s clock %s %v", n.Name, hook, h.By)}}, nil
	}
	switch h.Kind {
	case reckon.FaultyDisk:
		return c.injectDiskFault(n, h.Disk)
	case reckon.ClockSkew:
		n.Skew(h.By)
		return clock("skew", func() { n.Skew(0) })
	case reckon.ClockJump:
		n.Jump(h.By)
		return clock("jump", func() { n.Jump(-h.By) })
	case reckon.FalseMessage: // in its neighbour's name, the order to stand for election at once
		p := link.Path{From: c.Nodes[(n.ID+1)%len(c.Nodes)].Name, To: n.Name}
		calls := []string{fmt.Sprintf("%s false %s", p, node.OrderToStand)}
		seen := p.From + " is said to have ordered an election"
		return activeFault{func() {}, seen, calls}, c.Forge(node.OrderToStand, p)
	case reckon.Twin:
		if n.State() != node.Running {
			return activeFault{}, errors.New("its program does not run, so there is nothing to copy")
		}
		apart, err := c.Clone(n)
		return activeFault{apart, "another host starts on a copy of its disk", []string{n.Name + " twin"}}, err
	}
	return activeFault{}, errors.New("simulated nodes do not support this fault")
}

// Inject injects the node fault, and records that as a hold.
func (n nodeView) Inject(_ context.Context, h reckon.NodeFault) (func(context.Context) error, error) {
	same := damage{n.Name(), h.Disk}
	if h.Disk.AtRest() && slices.Contains(n.v.s.damaged, same) {
		return nil, fmt.Errorf("%v of %s: %w", h, n.Name(), reckon.ErrDiskDamaged)
	}
	done, err := n.v.s.applyHold(n.node, h)
	if err != nil {
		return nil, fmt.Errorf("%v of %s: %w", h, n.Name(), err)
	}
	n.v.s.damaged = append(n.v.s.damaged, same)
	var over []func()
	for _, call := range done.calls {
		over = append(over, n.v.s.noteCall("%s", call))
	}
	v := n.v
	state := history.State(h.String())
	v.s.Event(history.NewHeld(v.injection, n.Name(), state))
	v.s.Event(history.NewVerified(v.injection, history.EndInjected, n.Name(), done.seen))
	return v.s.ledger.Enter(v.injection, n.Name()+" "+h.String(), func(context.Context) error {
		done.mend()
		n.v.s.damaged = slices.DeleteFunc(n.v.s.damaged, func(d damage) bool { return d == same })
		for _, f := range over {
			f()
		}
		v.s.Event(history.NewReleased(v.injection, n.Name(), state))
		n.back()
		return nil
	}), nil
}

// MoveLeader asks the leader to hand over, and waits until the node leads.
func (v *view) MoveLeader(ctx context.Context, to reckon.Node) (func(context.Context) error, error) {
	from := v.s.Leader()
	if from == nil || from.Name == to.Name() {
		return nil, reckon.ErrNoLeader
	}
	i := slices.IndexFunc(v.s.Nodes, func(n *node.Node) bool { return n.Name == to.Name() })
	if !v.move(ctx, from, v.s.Nodes[i]) {
		return nil, fmt.Errorf("%s does not lead, although %s was asked to hand over", to.Name(), from.Name)
	}
	v.s.Event(history.NewVerified(v.injection, history.EndInjected, to.Name(), fmt.Sprintf("%s leads term %d", to.Name(), world.Member(v.s.Nodes[i]).Status().Term)))
	return v.s.ledger.Enter(v.injection, "leadership of "+to.Name(), func(context.Context) error {
		v.s.Event(history.NewVerified(v.injection, history.EndHealed, to.Name(), "there is nothing to undo"))
		return nil
	}), nil
}

// move has the leader hand over, and reports whether the other leads within two election timeouts.
func (v *view) move(ctx context.Context, from, to *node.Node) bool {
	leader, ok := world.Member(from).(*etcdmodel.Server)
	if !ok {
		return false
	}
	v.asked = cmp.Or(v.asked, v.s.Loop.Now())
	leader.MoveLeader(uint64(to.ID) + 1)
	return task(ctx).Await(2*v.s.ElectionTimeout, func() bool { return v.s.Leader() == to })
}

// handOver has the node's program do what etcd does on SIGTERM: if it leads, another is to lead.
func (n nodeView) handOver(ctx context.Context) {
	s := n.v.s
	if s.Leader() != n.node {
		return
	}
	for _, other := range s.Nodes {
		if m := world.Member(other); other != n.node && m != nil && !other.Frozen() && m.Status().Serves {
			n.v.move(ctx, n.node, other)
			return
		}
	}
}
