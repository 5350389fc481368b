package core

import (
	"fmt"
)

// writer is the queue of records on their way to the disk. What a record changes is applied when it
// is durable, in order.
type writer struct {
	lastID     uint64
	queue      []queuedRecord
	bytes      int
	pending    map[string]*Entry // the newest entry of each key that is under way
	ownPending []Stamp           // the stamps of own writes that are under way, in order
}

// queuedRecord is a record under way.
type queuedRecord struct {
	id     uint64
	bytes  int
	own    bool              // an entry that this member stamped
	apply  []func()          // what to do when it is durable
	failed []func(err error) // what to do when it never will be
}

func (w *writer) init() { w.pending = map[string]*Entry{} }

// write queues a record; apply is called when it is durable, and may be nil.
func (n *Node) write(record []byte, apply func()) {
	q := queuedRecord{}
	if apply != nil {
		q.apply = append(q.apply, apply)
	}
	n.enqueue(record, q)
}

func (n *Node) enqueue(record []byte, q queuedRecord) {
	n.lastID++
	q.id = n.lastID
	q.bytes = len(record)
	n.bytes += len(record)
	n.queue = append(n.queue, q)
	n.out.Writes = append(n.out.Writes, Write{ID: q.id, Record: record})
}

// afterDurable calls do once all records that are queued now are durable. If writing them fails, it calls failed
// instead, unless that is nil.
func (n *Node) afterDurable(do func(), failed func(error)) {
	if len(n.queue) == 0 {
		do()
		return
	}
	last := &n.queue[len(n.queue)-1]
	last.apply = append(last.apply, do)
	if failed != nil {
		last.failed = append(last.failed, failed)
	}
}

// latest returns the key's entry as it will be once everything under way is durable.
func (n *Node) latest(key string) *Entry {
	if e := n.pending[key]; e != nil {
		return e
	}
	return n.data.Get(key)
}

// store queues an entry that wins. apply is called once it is in the map, with what it replaced.
func (n *Node) store(e *Entry, own bool, apply func(prev *Entry), failed func(error)) {
	n.seq++
	e.Mod = n.seq
	e.Create = n.seq
	if prev := n.latest(e.Key); prev != nil && !prev.Deleted && !e.Deleted {
		e.Create = prev.Create
	}
	n.pending[e.Key] = e
	if own {
		n.ownPending = append(n.ownPending, e.Time)
	}
	q := queuedRecord{own: own}
	q.apply = append(q.apply, func() {
		prev := n.apply(e)
		if apply != nil {
			apply(prev)
		}
	})
	if failed != nil {
		q.failed = append(q.failed, failed)
	}
	n.enqueue(recordEntry(e), q)
}

// apply merges a durable entry.
func (n *Node) apply(e *Entry) (prev *Entry) {
	if n.pending[e.Key] == e {
		delete(n.pending, e.Key)
	}
	old := n.data.Get(e.Key)
	if old != nil {
		if n.cfg.Defect == ArrivalOrder && !e.Wins(old) {
			n.data.Drop(old)
		}
		n.noteReplaced(old)
	}
	prev, won := n.data.Merge(e)
	n.applied = e.Mod
	if !won {
		return prev
	}
	if e.Deleted {
		n.newestTombstone = max(n.newestTombstone, e.Time)
	}
	n.out.Changes = append(n.out.Changes, Change{Entry: e, Prev: prev})
	return prev
}

// Written confirms that the record with the id is durable, and all before it.
func (n *Node) Written(t Time, id uint64) Effects {
	n.setTime(t)
	for len(n.queue) > 0 && n.queue[0].id <= id {
		q := n.queue[0]
		n.queue = n.queue[1:]
		n.bytes -= q.bytes
		if q.own {
			n.ownPending = n.ownPending[1:]
		}
		for _, do := range q.apply {
			do()
		}
	}
	n.flushPushes()
	return n.takeEffects()
}

// Failed reports that no record under way was written, and none of them will be: the disk is full.
func (n *Node) Failed(t Time, err error) Effects {
	n.setTime(t)
	queue := n.queue
	n.queue = nil
	n.bytes = 0
	n.ownPending = nil
	clear(n.pending)
	clear(n.sessions) // what they brought may be among what is lost
	clear(n.responses)
	for _, q := range queue {
		for _, do := range q.failed {
			do(fmt.Errorf("%w: %w", ErrDisk, err))
		}
	}
	return n.takeEffects()
}

// verdict is the result of taking in an entry from another member.
type verdict uint8

const (
	entryHeld     verdict = iota // it is here, or on its way to the disk, or something newer is
	entryAccepted                // it is new, and on its way to the disk
	entryDropped                 // it is not here, and has to be sent again
)

// accept takes in an entry from another member. floor is this member's horizon at a time before the other sent it.
//
// Every member has held all that the horizon covers. So a missing entry at or below the horizon was deleted, and what
// arrives is a late copy. But if the horizon is still at floor, the other should have had that deletion too, so the
// horizon is wrong. That happens when several members lose their disks at once, and one joins through another that has
// not yet noticed its loss. Refusing the entry would leave the two different forever.
func (n *Node) accept(e *Entry, floor Stamp) verdict {
	old := n.latest(e.Key)
	if n.cfg.Defect == ArrivalOrder {
		if old != nil && old.Compare(e) == 0 {
			return entryHeld
		}
	} else if !e.Wins(old) {
		return entryHeld
	}
	if e.Time <= n.horizon && n.joined && n.cfg.Defect != FixedGrace {
		if floor != n.horizon || (old == nil && e.Deleted) {
			n.Counters.Refused++
			return entryHeld // as it was, and was deleted since
		}
		n.Counters.Repaired++
	}
	if err := n.clock.Observe(e.Time, n.now.Wall); err != nil {
		n.Counters.Ahead++
		return entryDropped
	}
	if n.bytes > n.cfg.MaxPending || n.isFull() {
		n.Counters.Dropped++
		return entryDropped
	}
	n.store(e, false, func(*Entry) {
		if e.Deleted && e.Time <= n.horizon {
			n.data.Drop(e)
		}
	}, nil)
	return entryAccepted
}

func (n *Node) isFull() bool { return n.cfg.MaxBytes > 0 && n.data.Bytes() > n.cfg.MaxBytes }

// Op is one key's write: a value, or a deletion.
type Op struct {
	Key, Value string
	Deleted    bool
}

// Write sets or deletes keys. The ticket is answered once all ops are durable on this member and on as many others as
// the level requires. An empty level means the member's default. A deletion is stamped even if the key is absent,
// because another member may hold a write that has not arrived here yet.
func (n *Node) Write(t Time, ticket uint64, level Ack, ops []Op) Effects {
	n.setTime(t)
	if err := n.admit(ops); err != nil {
		n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Err: err})
	} else {
		n.propose(ticket, level, ops)
	}
	return n.takeEffects()
}

func (n *Node) propose(ticket uint64, level Ack, ops []Op) {
	if level == "" {
		level = n.cfg.Ack
	}
	r := &request{ticket: ticket, level: level}
	for _, op := range ops {
		old := n.latest(op.Key)
		exists := old != nil && !old.Deleted
		e := &Entry{Key: op.Key, Value: op.Value, Deleted: op.Deleted, Origin: n.id, Time: n.stamp()}
		switch {
		case op.Deleted:
		case exists:
			e.Version = old.Version + 1
		default:
			e.Version = 1
		}
		n.trackUnverifiedWrite(e)
		r.notDurable++
		n.store(e, true, func(prev *Entry) { n.onOwnEntryDurable(r, e, prev) }, func(err error) { n.answer(r, err) })
	}
	switch {
	case r.notDurable == 0:
		n.afterDurable(func() { n.answer(r, nil) }, func(err error) { n.answer(r, err) })
	case n.cfg.Defect == AckFirst && level == AckLocal:
		n.answer(r, nil)
	}
}

// stamp returns the next stamp of this member's own.
func (n *Node) stamp() Stamp {
	s := n.clock.Next(n.now.Wall)
	switch n.cfg.Defect {
	case OneStampASecond:
		return stampOf(n.now.Wall / 1000 * 1000)
	case WallClockStamps:
		return stampOf(n.now.Wall) + Stamp(s.Counter())
	}
	return s
}

// admit returns an error if the member cannot accept the ops now.
func (n *Node) admit(ops []Op) error {
	if err := n.Ready(); err != nil {
		return err
	}
	if n.bytes > n.cfg.MaxPending {
		return ErrBusy
	}
	if n.clock.Last() > stampOf(n.now.Wall+uint64(n.cfg.MaxOffset.Milliseconds())) {
		// Others would not accept what is stamped now. It resolves as the wall clock catches up.
		// The entry would not be lost, but nobody else would have it until then, at any level of
		// acknowledgement.
		n.Counters.Ahead++
	}
	if n.isFull() {
		for _, op := range ops {
			if !op.Deleted {
				return ErrFull
			}
		}
	}
	return nil
}

// request is a client's write under way.
type request struct {
	ticket     uint64
	level      Ack
	notDurable int // entries that are not durable here
	prev       []Entry
	seq        int64
	done       bool
	entries    []*Entry
}

// onOwnEntryDurable notes that one of the request's entries is durable here.
func (n *Node) onOwnEntryDurable(r *request, e, prev *Entry) {
	r.notDurable--
	r.seq = max(r.seq, e.Mod)
	r.entries = append(r.entries, e)
	if prev != nil && !prev.Deleted {
		r.prev = append(r.prev, *prev)
	}
	last := r.notDurable == 0
	switch need := n.copiesNeeded(r.level); {
	case need == 0:
		n.queuePush(e)
		if last {
			n.answer(r, nil)
		}
	case last:
		n.awaitCopies(r, need)
	}
}

// answer ends the request, once.
func (n *Node) answer(r *request, err error) {
	if r.done {
		return
	}
	r.done = true
	n.out.Answers = append(n.out.Answers, Answer{Ticket: r.ticket, Err: err, Seq: max(r.seq, 0), Prev: r.prev})
}

// copiesNeeded returns how many other members must confirm a write at the level.
func (n *Node) copiesNeeded(level Ack) int {
	total := len(n.liveIDs())
	switch level {
	case AckOne:
		return min(1, total-1)
	case AckMajority:
		return total / 2
	case AckAll:
		return total - 1
	}
	return 0
}
