package core

import (
	"fmt"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

func (n *Node) recordIdentity() []byte {
	b := codec.AppendUint64([]byte{recordKindIdentity}, n.id)
	b = codec.AppendBool(append(b, n.index), n.joined)
	return codec.AppendUint64(codec.AppendBool(b, n.joining.foreign), n.joining.old)
}

func (n *Node) writeIdentity() {
	id := n.id
	n.write(n.recordIdentity(), func() { n.joining.durable = n.joining.durable || n.id == id })
}

// writeMembers writes the table of members. Until it is on disk, the member does not announce which
// members are forgotten.
func (n *Node) writeMembers(apply func(), failed func(error)) {
	n.membersDirty = true
	digest := n.forgottenDigest()
	q := queuedRecord{apply: []func(){func() {
		n.forgottenOnDisk = digest
		n.membersDirty = digest != n.forgottenDigest()
	}}}
	if apply != nil {
		q.apply = append(q.apply, apply)
	}
	if failed != nil {
		q.failed = append(q.failed, failed)
	}
	n.enqueue(appendMembers([]byte{recordKindMembers}, n.currentRoster().all), q)
}

// Load takes in one record from the disk, before Start.
func (n *Node) Load(record []byte) error {
	if n.cfg.Defect == ForgetLog {
		return nil
	}
	r := codec.NewReader(record)
	switch kind := r.Byte(); kind {
	case recordKindEntry:
		if e := readRecordEntry(r); r.End() == nil {
			n.loadEntry(e)
		}
	case recordKindDrop:
		if e := readEntry(r); r.End() == nil {
			n.loadDrop(e)
		}
	case recordKindAgain:
		if old, e := readEntry(r), readRecordEntry(r); r.End() == nil {
			n.loadDrop(old)
			n.loadEntry(e)
		}
	case recordKindClock:
		n.resetClock(Stamp(r.Uint64()))
	case recordKindHorizon:
		n.horizon = Stamp(r.Uint64()) // the last counts: a member that joins takes over its cluster's
		n.clock.Restore(n.horizon)
	case recordKindCeiling:
		n.ceiling = max(n.ceiling, Stamp(r.Uint64()))
	case recordKindSeq:
		n.seq = max(n.seq, int64(r.Uint()))
		n.applied = n.seq
	case recordKindIdentity:
		n.id = r.Uint64()
		n.index = r.Byte()
		n.joined = r.Bool()
		since := n.booted
		if n.joining.active { // as in rejoin
			since = n.joining.since
		}
		n.joining = joining{active: !n.joined, via: n.cfg.Join, since: since, busy: map[uint64]bool{}, durable: true}
		n.joining.foreign = r.Bool()
		n.joining.old = r.Uint64()
	case recordKindMembers:
		for _, m := range readMembers(r) {
			n.members[m.ID] = &m
		}
		n.roster = nil
	case recordKindBoot:
		n.starts = append(n.starts, readStart(r))
		n.booted = max(n.clock.Last(), n.ceiling) + 1 // as it was then: all that the disk held is before this record
	case recordKindSeen:
		id := r.Uint64()
		if at := readStart(r); id != n.id {
			n.seen.Load(id, at)
		}
	default:
		return fmt.Errorf("read record: unknown kind %q: written by a newer version?", kind)
	}
	if err := r.End(); err != nil {
		return fmt.Errorf("read record of kind %q: %w", record[0], err)
	}
	return nil
}

func (n *Node) loadDrop(e *Entry) {
	if old := n.data.Get(e.Key); old != nil && old.Compare(e) == 0 {
		n.data.Drop(old)
	}
}

func (n *Node) loadEntry(e *Entry) {
	n.clock.Restore(e.Time)
	n.seq = max(n.seq, e.Mod)
	n.applied = n.seq
	if e.Deleted {
		n.newestTombstone = max(n.newestTombstone, e.Time)
	}
	n.data.Merge(e)
}

// startsKept is how many of its own starts a member remembers. A member that saw only earlier ones
// is answered as if this disk were older than what was seen, which is safe.
const startsKept = 64

// Snapshot yields records that rebuild the current state. They can be read while the member keeps running. Loading
// them, and then all records written since, restores everything.
//
// The first records are the clock as the process found it on disk, and the starts. From these, Load learns which
// entries a joining member wrote since. If it began to join in an earlier process, that process's clock is used.
func (n *Node) Snapshot() func(yield func(record []byte) bool) {
	since := n.booted
	if n.joining.active {
		since = n.joining.since
	}
	head := [][]byte{recordSeq(n.seq), recordClock(max(since, 1) - 1)}
	for _, s := range n.starts[max(0, len(n.starts)-startsKept):] {
		head = append(head, recordBoot(s))
	}
	head = append(head, n.recordIdentity(), appendMembers([]byte{recordKindMembers}, n.currentRoster().all))
	head = append(head, recordCeiling(n.ceiling), recordHorizon(n.horizon))
	n.seen.All(func(id uint64, at start) { head = append(head, recordSeen(id, at)) })
	data := n.data.Snapshot()
	return func(yield func([]byte) bool) {
		for _, b := range head {
			if !yield(b) {
				return
			}
		}
		data.Ascend("", func(e *Entry) bool { return yield(recordEntry(e)) })
	}
}
