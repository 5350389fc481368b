package sim

import (
	"context"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/internal/load"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim/client"
	"github.com/reckon-bench/reckon/reckon/sim/internal/world"
	"github.com/reckon-bench/reckon/reckon/sim/store"
)

// offerPlan has each client offer the operations that it would in a real run of the plan.
func (s *Simulation) offerPlan() {
	for i, name := range s.plan.Setting.Clients {
		s.offered[name] = 0
		s.Offer(load.Merge(s.plan.Streams(s.plan.Setting, i)), s.end, world.Content, func(op history.Op) {
			s.offered[name]++
			s.Begin(i, -1, op, func(history.Op) { s.ended++ })
		})
	}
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

// preload writes what must be in the store.
func (s *Simulation) preload() error {
	deadline := s.Loop.Now() + s.plan.Bounds.Preload
	for i := range s.plan.Setting.Clients {
		for _, w := range s.plan.Preloaders() {
			if !s.preloaded(w.Value, i, deadline) {
				return s.endWith(history.NewHarness("the preload was not acknowledged"))
			}
		}
	}
	return nil
}

// preloaded has the client write its keys, again with other values where they were not acknowledged, and reports
// whether all were by the deadline.
func (s *Simulation) preloaded(p reckon.Preloader, client int, deadline time.Duration) bool {
	var missing map[string]bool // nil: all of them
	for attempt := range reckon.PreloadAttempts {
		var ops []history.Op
		for op := range p.Preload(s.plan.Setting, client, attempt) {
			if missing == nil || missing[op.Key] {
				ops = append(ops, op)
			}
		}
		missing = map[string]bool{}
		s.inTurn(client, -1, ops, 1, func(op history.Op) { missing[op.Key] = true })
		if idle := s.Until(deadline, s.Idle); !idle || len(missing) == 0 {
			return idle
		}
	}
	return false
}

// inTurn has the client insist on the operations, as many at a time as a real client, and calls failed with each that
// is not answered.
func (s *Simulation) inTurn(client, member int, ops []history.Op, attempts int, failed func(history.Op)) {
	var one func()
	one = func() {
		if len(ops) == 0 {
			return
		}
		op := ops[0]
		ops = ops[1:]
		s.Insist(client, member, op, attempts, func(op history.Op) {
			if op.Outcome != history.OK {
				failed(op)
			}
			one()
		})
	}
	largest := 1
	for _, op := range ops {
		largest = max(largest, len(op.Value))
	}
	for range min(plan.AtOnce, max(1, load.PreloadBytes/largest)) {
		one()
	}
}

// answers waits until every member has answered a read, as a real run does, and reports whether that came
// about. A member may have a leader, and no connection to it yet.
func (s *Simulation) answers() bool {
	left := len(s.Nodes)
	reader := s.Clients[len(s.Clients)-1]
	end := s.Loop.Now() + s.plan.Bounds.Settle
	for m := range s.Nodes {
		var ask func()
		ask = func() {
			reader.Ask(m, history.Op{Kind: history.Read, Key: "0"}, func(op history.Op) {
				switch {
				case op.Outcome == history.OK:
					left--
				case s.Loop.Now() < end:
					ask()
				}
			})
		}
		ask()
	}
	return s.Until(end, func() bool { return left == 0 })
}

// finalAttempts bounds how often a final read is tried, as in a real run.
const finalAttempts = 3

// readAll reads every key through every member.
func (s *Simulation) readAll() error {
	for m, n := range s.Nodes {
		var ops []history.Op
		for op := range s.plan.Finals(s.plan.Setting) {
			op.Client = n.Name
			ops = append(ops, op)
		}
		s.inTurn(len(s.Clients)-1, m, ops, finalAttempts, func(history.Op) {}) // they are on record
	}
	s.Until(s.Loop.Now()+s.plan.Bounds.Final, s.Idle)
	return nil
}

// collect records what the members know of their past, and wants them to forget deletions.
func (s *Simulation) collect() error {
	s.recordAccount()
	store.Forgets(s.World, s.plan.Bounds.Settle)
	return nil
}

// recordAccount records the first member's account of its past, and all members' hashes at one
// revision, if they reach one: of a system whose revisions are the cluster's.
func (s *Simulation) recordAccount() {
	if s.plan.Setting.Revisions == reckon.LocalRevisions {
		return
	}
	s.Until(s.Loop.Now()+s.plan.Bounds.Settle, s.Agreed)
	for i, n := range s.Nodes {
		m := world.Member(n)
		if m == nil {
			continue
		}
		st := m.Status()
		if i == 0 {
			changes := 0
			for c := range m.Changes() {
				c.Value, c.Member = history.Abridge(c.Value), n.Name
				s.change(c)
				changes++
			}
			s.Event(history.NewCollected(n.Name, changes, st.Revision))
		}
		s.Event(history.NewHash(n.Name, st.Revision, st.Hash))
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
		sum.Packets, sum.Lost, sum.Cut, sum.Overflow = sum.Packets+c.Packets, sum.Lost+c.Lost, sum.Cut+c.Cut, sum.Overflow+c.Overflow
	}
	s.Event(history.NewLinks("simulated", "in virtual time", sum, &history.Late{}))
}
