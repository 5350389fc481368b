package world

import (
	"fmt"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// processes hands out logical process ids: one whose operation ended Unknown is never used again,
// since that may take effect at any later time.
type processes struct {
	free []int
	next int
}

func (p *processes) take() int {
	if n := len(p.free); n > 0 {
		id := p.free[n-1]
		p.free = p.free[:n-1]
		return id
	}
	p.next++
	return p.next - 1
}

// Content returns the hash of what the operation asks for.
func Content(op history.Op) uint64 { return xxhash.Sum64String(op.Key + "\x00" + op.Value) }

// Begin runs the operation now, through the member of that number alone unless it is negative.
func (w *World) Begin(c, member int, op history.Op, then func(history.Op)) {
	op.Process = w.processes.take()
	if op.Client == "" {
		op.Client = w.Config.Clients[c]
	}
	done := func(op history.Op) {
		if op.Outcome != history.Unknown {
			w.processes.free = append(w.processes.free, op.Process)
		}
		w.Loop.Note(uint64(op.Outcome)<<56 ^ uint64(op.Return) ^ xxhash.Sum64String(op.Value))
		w.Ended(op)
		if then != nil {
			then(op)
		}
	}
	if member < 0 {
		w.Clients[c].Do(op, done)
	} else {
		w.Clients[c].DoThrough(member, op, done)
	}
}

// historyRecorder returns a function that adds an operation to the History. The operation passes through the record's
// encoding, so that a run is judged alike in memory and from disk.
func (w *World) historyRecorder() func(history.Op) {
	roundTrip := history.NewRoundTrip()
	return func(op history.Op) {
		recorded, err := roundTrip(op)
		if err != nil {
			w.Loop.Fail(err)
			return
		}
		w.History.Add(recorded)
	}
}

// Idle reports whether no operation is under way.
func (w *World) Idle() bool {
	for _, c := range w.Clients {
		if c.InFlight() > 0 {
			return false
		}
	}
	return true
}

// Settled waits until every member serves and one leader stayed for two election timeouts, and
// reports whether that came about within the bound.
func (w *World) Settled(bound time.Duration) bool {
	end := w.Loop.Now() + bound
	for w.Loop.Now() < end && w.Loop.Failure() == nil {
		if !w.Ready(end) {
			return false
		}
		if w.RecordLeader != nil {
			w.RecordLeader()
		}
		leader := w.Leader()
		since := w.Loop.Now()
		lost := w.Until(since+history.StableTenure(w.ElectionTimeout), func() bool { return !w.Serves() || w.Leader() != leader })
		if !lost {
			return w.Loop.Failure() == nil
		}
	}
	return false
}

// Phase records that the run enters the phase.
func (w *World) Phase(name history.PhaseName) { w.Event(history.NewPhase(name)) }

// Agreed reports whether all members are at one revision, with one hash. The revision alone does not show that they have
// applied the same: a lease without keys comes and goes without one.
func (w *World) Agreed() bool { return Agreed(w.Nodes) }

// Agreed is World.Agreed for some of the nodes.
func Agreed(nodes []*node.Node) bool {
	var first node.Status
	for i, n := range nodes {
		m := Member(n)
		if m == nil {
			return false
		}
		st := m.Status()
		if i == 0 {
			first = st
		}
		if st.Revision != first.Revision || st.Hash != first.Hash {
			return false
		}
	}
	return true
}

// String returns what a run came to, in a line.
func (w *World) String() string {
	var counts [3]int
	for _, o := range w.History.Each() {
		counts[o.Outcome]++
	}
	return fmt.Sprintf("%v, %d events, %d operations: %d ok, %d failed, %d unknown",
		w.Loop.Now().Round(time.Millisecond), w.Loop.Steps(), w.History.Len(), counts[history.OK], counts[history.Failed], counts[history.Unknown])
}
