package core

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// pusher spreads new entries at once: those that became durable together go to the same members, in
// one message. A member that receives an entry that is new to it passes it on once, to members that
// have not been sent it on its way here.
type pusher struct {
	lastPush uint64
	fresh    []*Entry                // own entries to push, without confirmation
	relays   []relay                 // entries of others to pass on
	waiting  map[uint64]*waitingPush // pushes that writes wait for
	unpushed []*unconfirmedWrite     // writes that wait for the next push
}

// relay holds the new entries of one push, and the members that were sent them on their way here.
type relay struct {
	entries []*Entry
	reached group
}

// unconfirmedWrite is a write that waits for copies.
type unconfirmedWrite struct {
	request *request
	need    int
}

// waitingPush is a push that is repeated to members that have not confirmed it.
type waitingPush struct {
	writes   []*unconfirmedWrite
	entries  []*Entry
	acked    map[uint64]bool
	began    time.Duration
	last     time.Duration
	deadline time.Duration
}

const (
	// pushBytes bounds the entries of one message.
	pushBytes = 1 << 20
	// maxFreshEntries bounds the entries that wait to be pushed; what is more is left to anti-entropy.
	maxFreshEntries = 16384
	// maxWaitingPushes bounds the pushes that await confirmation.
	maxWaitingPushes = 4096
)

func (p *pusher) init() { p.waiting = map[uint64]*waitingPush{} }

// queuePush queues one of the member's own entries for the next push.
func (n *Node) queuePush(e *Entry) {
	if len(n.fresh) < maxFreshEntries {
		n.fresh = append(n.fresh, e)
	}
}

// awaitCopies pushes the request's entries until need members have confirmed them.
func (n *Node) awaitCopies(r *request, need int) {
	if len(n.waiting) >= maxWaitingPushes {
		n.answer(r, ErrUnknown)
		return
	}
	n.unpushed = append(n.unpushed, &unconfirmedWrite{r, need})
}

// flushPushes sends what became durable.
func (n *Node) flushPushes() {
	if len(n.unpushed) > 0 {
		w := &waitingPush{
			writes: n.unpushed, acked: map[uint64]bool{}, began: n.now.Mono, deadline: n.now.Mono + n.cfg.AckTimeout,
		}
		n.unpushed = nil
		for _, c := range w.writes {
			w.entries = append(w.entries, c.request.entries...)
		}
		n.lastPush++
		n.waiting[n.lastPush] = w
		n.sendWaiting(n.lastPush, w)
	}
	if n.hasUnverifiedWrites() {
		return
	}
	if len(n.fresh) > 0 {
		n.pushTo(0, n.pickPushTargets(group{}), group{}, n.fresh)
	}
	for _, r := range n.relays {
		n.pushTo(0, n.pickPushTargets(r.reached), r.reached, r.entries)
	}
	n.fresh = nil
	n.relays = nil
}

// pickPushTargets picks up to Fanout random members that have not been sent the push.
func (n *Node) pickPushTargets(reached group) (candidates []*Member) {
	for _, m := range n.others() {
		if !reached.Has(m) {
			candidates = append(candidates, m)
		}
	}
	return n.shuffledMembers(candidates)[:min(len(candidates), n.cfg.Fanout)]
}

// pushTo sends entries to the members, in as many messages as needed. Each message names the members that have been
// sent the push: those in reached, this one and the recipients.
func (n *Node) pushTo(id uint64, to []*Member, reached group, entries []*Entry) {
	if len(to) == 0 {
		return
	}
	reached.Add(n.members[n.id])
	for _, m := range to {
		reached.Add(m)
	}
	for len(entries) > 0 {
		k := countFitting(entries, pushBytes)
		b := appendPush(n.header(msgPush), id, reached, entries[:k])
		entries = entries[k:]
		for _, m := range to {
			n.Counters.Pushed += uint64(k)
			n.send(m.Addr, b)
		}
	}
}

// countFitting returns how many of the first entries fit into maxBytes. The first one always fits.
func countFitting(entries []*Entry, maxBytes int) int {
	count := 0
	size := 0
	for count < len(entries) && (count == 0 || size+entries[count].Size() <= maxBytes) {
		size += entries[count].Size()
		count++
	}
	return count
}

func (n *Node) sendWaiting(id uint64, w *waitingPush) {
	w.last = n.now.Mono
	if n.hasUnverifiedWrites() {
		return
	}
	var to []*Member
	for _, m := range n.others() {
		if !w.acked[m.ID] {
			to = append(to, m)
		}
	}
	n.pushTo(id, to, group{}, w.entries)
}

// giveUpPushes drops all pending pushes and leaves them to anti-entropy. Writes that wait for copies get ErrUnknown.
func (n *Node) giveUpPushes() {
	for _, id := range n.sortedWaiting() {
		n.unpushed = append(n.unpushed, n.waiting[id].writes...)
	}
	for _, c := range n.unpushed {
		n.answer(c.request, ErrUnknown)
	}
	clear(n.waiting)
	n.unpushed = nil
	n.fresh = nil
}

// retryPushes repeats unconfirmed pushes, and gives up those that have waited too long.
func (n *Node) retryPushes() {
	for _, id := range n.sortedWaiting() {
		w := n.waiting[id]
		if n.now.Mono >= w.deadline && n.cfg.Defect != NoTimeout {
			delete(n.waiting, id)
			for _, c := range w.writes {
				n.answer(c.request, ErrUnknown)
			}
			continue
		}
		if n.now.Mono-w.last >= n.cfg.AckTimeout/4 {
			n.sendWaiting(id, w)
		}
	}
}

func (n *Node) sortedWaiting() (ids []uint64) {
	for id := range n.waiting {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

// onPush takes entries in, passes new ones on, and confirms them once they are durable.
func (n *Node) onPush(from *Member, r *codec.Reader) error {
	id := r.Uint()
	reached := group{r.Uint64(), r.Uint64()}
	entries := readEntries(r)
	if err := r.End(); err != nil {
		return err
	}
	if n.joining.active || n.clockCheck.draining {
		return nil // it reconciles before it takes part
	}
	complete := true
	var fresh []*Entry
	for _, e := range entries {
		switch n.accept(e, 0) {
		case entryAccepted:
			fresh = append(fresh, e)
		case entryDropped:
			complete = false
		}
	}
	confirm := func() {
		if complete && id != 0 {
			n.send(from.Addr, codec.AppendUint(n.header(msgStored), id))
		}
	}
	if n.cfg.Defect == VolatileAcks {
		confirm()
	}
	n.afterDurable(func() {
		fresh = slices.DeleteFunc(fresh, func(e *Entry) bool { return n.data.Get(e.Key) != e })
		if len(fresh) > 0 && n.cfg.Defect != NoTimer && len(n.relays) < maxFreshEntries {
			n.relays = append(n.relays, relay{fresh, reached})
		}
		if n.cfg.Defect != VolatileAcks {
			confirm()
		}
	}, nil)
	return nil
}

// appendPush appends what onPush reads.
func appendPush(b []byte, id uint64, reached group, entries []*Entry) []byte {
	b = codec.AppendUint64(codec.AppendUint64(codec.AppendUint(b, id), reached[0]), reached[1])
	return appendEntries(b, entries)
}

// onStored counts a confirmation.
func (n *Node) onStored(from *Member, r *codec.Reader) error {
	id := r.Uint()
	if err := r.End(); err != nil {
		return err
	}
	w := n.waiting[id]
	if w == nil || w.acked[from.ID] {
		return nil
	}
	w.acked[from.ID] = true
	open := w.writes[:0]
	for _, c := range w.writes {
		if len(w.acked) >= c.need {
			n.answer(c.request, nil)
		} else {
			open = append(open, c)
		}
	}
	if w.writes = open; len(open) == 0 {
		delete(n.waiting, id)
	}
	return nil
}
