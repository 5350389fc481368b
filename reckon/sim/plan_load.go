package sim

import (
	"context"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/load"
	"github.com/reckon-bench/reckon/reckon/sim/client"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// offerPlan has each client offer the operations that it would in a real run of the plan.
func (s *Simulation) offerPlan() {
	failover := plan.KeepAliveFailoverOf(s.plan.Setting)
	for i, name := range s.plan.Setting.Clients {
		s.offered[name] = 0
		s.ScheduleOps(load.Merge(s.plan.Streams(s.plan.Setting, i)), s.end, world.Content, func(op history.Op) {
			s.offered[name]++
			answered := false
			s.Begin(i, -1, op, func(done history.Op) {
				answered = answered || done.Answered()
				s.ended++
				if done.Verb != history.KeepAlive { // a node that does not serve may still pass it on
					s.noteOutcome(done)
				}
			})
			s.scheduleRetries(i, op, failover, failover.Retries(&op), &answered)
		})
	}
}

// scheduleRetries has client c repeat the operation up to that many times, while no attempt is answered.
func (s *Simulation) scheduleRetries(c int, op history.Op, f plan.KeepAliveFailover, retries int, answered *bool) {
	if retries == 0 || op.Due+f.Wait >= s.end {
		return
	}
	next := f.Next(op)
	s.Loop.At(next.Due, loop.Label{Kind: loop.Scenario, Subject: loop.Nobody, Content: world.Content(next)}, func() {
		if !*answered {
			s.Begin(c, -1, next, func(done history.Op) { *answered = *answered || done.Answered() })
			s.scheduleRetries(c, next, f, retries-1, answered)
		}
	})
}

// watchPlan opens the workloads' watch streams, each at its time. They stay open until s.resting.
func (s *Simulation) watchPlan(start time.Duration) {
	for i := range s.plan.Setting.Clients {
		for _, w := range s.plan.Watches(s.plan.Setting, i) {
			x := w.Value
			s.streams++
			watch := client.Watch{
				Key: x.Key, Prefix: x.Prefix, From: x.From, Move: x.Move, First: x.First, Progress: x.Progress,
			}
			s.Clients[i].Watch(start+x.Open, watch, func(n history.Notice) {
				n.Stream, n.At = w.Name, s.Loop.Now()
				s.History.Notices = append(s.History.Notices, n)
			}, func() bool { return s.resting }, func() { s.streams-- })
		}
	}
}

// preload writes what must be in the store, one client after the other.
func (s *Simulation) preload() error {
	for i := range s.plan.Setting.Clients {
		s.Clients[i].SetTimeout(s.timeouts.Preload)
		var ended []history.Op
		p := load.Preload{
			Parts: s.plan.Parts, Setting: s.plan.Setting, Client: i, Clock: s,
			Stall: s.plan.PreloadStall(), Limit: s.plan.PreloadLimit(),
			Send: func(op history.Op) {
				s.BeginWithRetries(i, -1, op, 1, func(done history.Op) { ended = append(ended, done) })
			},
			Next: func() (op history.Op, err error) {
				if !s.Until(s.Loop.Now()+2*s.timeouts.Preload, func() bool { return len(ended) > 0 }) {
					return op, errEnded // an invariant was violated
				}
				op = ended[0]
				ended = ended[1:]
				return op, nil
			},
			Pause: func(until time.Duration) { _ = s.Run(loop.Stop{Time: until}) }, // a failure is the loop's
		}
		if err := p.Run(); err != nil {
			return s.endWith(history.NewInconclusive(err.Error()))
		}
		s.Clients[i].SetTimeout(s.OpTimeout)
	}
	return nil
}

// readAll reads every key through every member that serves, as many at a time as a real run.
func (s *Simulation) readAll() error {
	s.reader().SetTimeout(s.timeouts.FinalRead)
	for _, n := range s.checked {
		ops := slices.Collect(s.plan.Finals(s.plan.Setting))
		var readNext func(history.Op)
		readNext = func(history.Op) {
			if len(ops) > 0 {
				op := ops[0]
				ops = ops[1:]
				op.Client = n.Name
				s.BeginWithRetries(len(s.Clients)-1, n.ID, op, plan.FinalAttempts, readNext)
			}
		}
		for range plan.AtOnce {
			readNext(history.Op{})
		}
	}
	s.Until(s.Loop.Now()+s.plan.Bounds.Final, s.Idle)
	return nil
}

// collect records what the members know of their past, and wants them to forget deletions.
func (s *Simulation) collect() error {
	s.recordAccount()
	if s.settled {
		world.RequireTombstonesDropped(s.World, s.plan.Bounds.Settle)
	}
	return nil
}

// recordAccount records the changes of the first serving member that is not behind, and all those members' hashes at
// one revision, if they reach one. It does nothing unless the system's revisions are the cluster's.
func (s *Simulation) recordAccount() {
	if s.plan.Setting.Revisions == reckon.LocalRevisions {
		return
	}
	s.Until(s.Loop.Now()+s.plan.Bounds.Settle, func() bool { return world.Agreed(s.checked) })
	// On slow links, a member may still lack changes that the final reads through others returned.
	furthest := 0
	newest := int64(0)
	for i, n := range s.checked {
		if m := world.Member(n); m != nil && m.Status().Revision > newest {
			furthest = i
			newest = m.Status().Revision
		}
	}
	for i, n := range s.checked {
		m := world.Member(n)
		if m == nil {
			continue
		}
		st := m.Status()
		if i == furthest && s.plan.Setting.Historian {
			changes := 0
			for c := range m.Changes() {
				c.Value = history.Abridge(c.Value)
				c.Member = n.Name
				s.change(c)
				changes++
			}
			s.Event(history.NewCollected(n.Name, changes, st.Revision))
		}
		if s.plan.Setting.Hasher {
			s.Event(history.NewHash(n.Name, st.Revision, st.Hash))
		}
	}
}

// probe records what the links do. Simulated links are what the plan says by construction, which
// package network's tests hold them to, so the numbers are the plan's; nothing was sent.
func (s *Simulation) probe() {
	paths := 0
	for _, p := range s.plan.Links.Paths() {
		if p.From != p.To {
			paths++
		}
	}
	s.Event(history.NewProbed(history.Survey{Paths: paths}))
}

// recordLinks records the links' counters at the end of the load.
func (s *Simulation) recordLinks() {
	all, _ := s.Network.Counters(context.Background()) // never fails
	matrix := link.Matrix{}
	for p := range all {
		matrix[p] = link.Shape{}
	}
	var sum history.Traffic
	for _, p := range matrix.Paths() {
		c := all[p]
		if p.From == world.ReaderHost || p.To == world.ReaderHost {
			continue
		}
		s.Event(history.NewPath(p.String(), history.Traffic{
			Packets: c.Packets, Lost: c.Lost, Cut: c.Cut, Overflow: c.Overflow,
			Duplicated: c.Duplicated, Corrupted: c.Corrupted, Reordered: c.Reordered,
		}))
		sum.Packets = sum.Packets + c.Packets
		sum.Lost = sum.Lost + c.Lost
		sum.Cut = sum.Cut + c.Cut
		sum.Overflow = sum.Overflow + c.Overflow
	}
	s.Event(history.NewLinks("simulated", "in virtual time", sum, &history.Late{}))
}
