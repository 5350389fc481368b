package core

import (
	"maps"
)

// claims holds the state that determines when tombstones can be collected; see stability_matrix.go.
type claims struct {
	row             stabilityRow
	column          Stamp                    // this member's own, durable
	ceiling         Stamp                    // the largest column on disk
	newestTombstone Stamp                    // the newest tombstone
	barrier         Stamp                    // this member's
	rows            map[uint64]stabilityView // as the others reported them
	horizon         Stamp
}

func (c *claims) init() {
	c.row = stabilityRow{}
	c.rows = map[uint64]stabilityView{}
	c.barrier = 0
}

// ownView returns this member's view of itself, to be sent to others. Without tombstones it has only its own column: a
// horizon that covers a tombstone rests on rows that were sent after the member had it.
func (n *Node) ownView() stabilityView {
	r := stabilityRow{}
	if n.data.Tombstones() > 0 {
		maps.Copy(r, n.row)
	}
	r[n.id] = n.ownColumn()
	return stabilityView{Row: r, Barrier: n.barrier, Forgotten: n.forgottenOnDisk, At: n.ownDiskPosition()}
}

// ownColumn returns this member's column: durable, and below every own write that is not in the map
// yet.
func (n *Node) ownColumn() Stamp {
	c := n.column
	if len(n.ownPending) > 0 {
		c = min(c, n.ownPending[0]-1)
	}
	if n.clockCheck.first > 0 {
		c = min(c, n.clockCheck.first-1) // they may be stamped again
	}
	return c
}

func (n *Node) forgottenDigest() uint64 { return membersDigest(n.forgottenIDs()) }

// advanceColumn advances the member's own column. That costs a disk write, so it does so only while a tombstone or a
// barrier is waiting for it.
func (n *Node) advanceColumn() {
	wanted := n.column < n.barrier || (n.data.Tombstones() > 0 && n.column < n.newestTombstone)
	if !n.joined || n.catchingUp || !wanted {
		return
	}
	to := n.clock.Read(n.now.Wall)
	n.write(recordCeiling(to), func() {
		n.column = max(n.column, to)
		n.ceiling = n.column
		n.advanceHorizon()
	})
}

// recordExchange records a complete exchange with a member whose view was v.
func (n *Node) recordExchange(peer uint64, v stabilityView) {
	if m := n.members[peer]; m == nil || m.Forgotten || !n.joined {
		return
	}
	for o, stamp := range v.Row {
		if o != n.id {
			n.row.Raise(o, stamp)
		}
	}
	n.recordPeerView(peer, v)
}

// recordPeerView records what a member reported about itself.
func (n *Node) recordPeerView(peer uint64, v stabilityView) {
	if m := n.members[peer]; m == nil || m.Forgotten {
		return
	}
	n.recordDiskPosition(peer, v.At)
	n.rows[peer] = v.After(n.rows[peer])
	n.advanceHorizon()
}

// advanceHorizon recomputes the horizon and collects the tombstones that it covers.
func (n *Node) advanceHorizon() {
	if n.data.Tombstones() == 0 || !n.joined {
		return
	}
	if n.cfg.Defect == FixedGrace {
		n.adoptHorizon(stampOf(max(n.now.Wall, fixedGraceMillis) - fixedGraceMillis))
		return
	}
	views := maps.Clone(n.rows)
	views[n.id] = n.ownView()
	n.adoptHorizon(stabilityHorizon(n.id, n.liveIDs(), views))
}

// adoptHorizon raises the horizon and drops the tombstones that it covers.
func (n *Node) adoptHorizon(h Stamp) {
	if h <= n.horizon || n.cfg.Defect == NeverCollect {
		return
	}
	n.seen.Save(func(id uint64, at start) { n.write(recordSeen(id, at), nil) }) // first: the horizon rests on it
	n.horizon = h
	n.Counters.Collected += uint64(len(n.data.Collect(h)))
	n.write(recordHorizon(h), nil)
}
