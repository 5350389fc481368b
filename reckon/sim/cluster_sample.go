package sim

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

var (
	errSilent   = errors.New("its program is dead or stands still")
	errNotReady = errors.New("it is not ready to serve")
)

// Watch records who leads, and which members answer, as the monitor of a real run does: now and then, and whenever look is
// called. In a store without leaders, a member that is not ready counts as silent: clients that it refuses ask another,
// and no prober has the refusals on record.
func (c *Cluster) Watch(leaderless bool) (look func()) {
	every := c.ElectionTimeout / 20
	var leader string
	c.up = map[string]bool{}
	look = func() {
		if l := c.Leader(); (l != nil && l.Name != leader) || l == nil && leader != "" {
			leader = ""
			e := history.NewLeaderless()
			if l != nil {
				leader = l.Name
				e = history.NewLeads(l.Name, world.Member(l).Status().Term)
			}
			c.Event(e)
		}
		for _, n := range c.Nodes {
			var why error
			if m := world.Member(n); m == nil || n.Frozen() {
				why = errSilent
			} else if leaderless && !m.Status().Serves {
				why = errNotReady
			}
			switch {
			case c.up[n.Name] == (why == nil):
			case why == nil:
				c.Event(history.NewUp(n.Name))
			default:
				c.Event(history.NewDown(n.Name, why))
			}
			c.up[n.Name] = why == nil
		}
	}
	var again func()
	again = func() {
		look()
		if !c.over {
			c.Loop.After(every, loop.Label{Kind: loop.Scenario, Subject: loop.Nobody}, again)
		}
	}
	again()
	c.RecordLeader = look
	return look
}

// seenLeader returns the leader for an injection, and has it on record: the injection may end the term before the next
// sample.
func (c *Cluster) seenLeader() *node.Node {
	if c.RecordLeader != nil {
		c.RecordLeader()
	}
	return c.Leader()
}

// WatchWrites compares the members' revisions with those after the delay.
func (v *view) WatchWrites(delay time.Duration) func(context.Context, time.Duration) bool {
	first := int64(math.MaxInt64)
	v.s.Loop.After(delay, loop.Label{Kind: loop.Scenario, Subject: loop.Nobody}, func() { first = v.s.revision() })
	return func(ctx context.Context, limit time.Duration) bool {
		hasWritten := func() bool { return v.s.revision() > first }
		return hasWritten() || task(ctx).Await(limit, hasWritten)
	}
}

// revision returns the newest revision of any running member.
func (c *Cluster) revision() (newest int64) {
	for _, n := range c.Nodes {
		if m := world.Member(n); m != nil {
			newest = max(newest, m.Status().Revision)
		}
	}
	return newest
}
