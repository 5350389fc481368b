package core

import (
	"maps"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// This file decides which tombstones every member holds, so that they can be collected (Golding: A weak-consistency
// architecture for distributed information services, 1992).
//
// A member's row says for each origin up to which stamp it holds everything that the origin stamped,
// or something newer of the same key. Since what a member holds is on disk, so are the claims of its
// row. Its own column is a stamp that it will never go below again, less than any of its writes under
// way. After a whole exchange with another member a member's row is the larger of both, column by
// column.
//
// The horizon is the least of all columns of all members' rows: whatever is stamped at or before it is
// everywhere. Tombstones at or below it are dropped; an entry at or below it that is not known can only
// be a late copy of something deleted, and is refused.
//
// A member that is forgotten no longer counts, though its last entries may be in few places. So the
// horizon then waits until every member's row covers every other's barrier, the stamp after which that
// one accepted nothing from the forgotten member. A row covers state, not only origins: column o at
// stamp T says that the member has merged all that o held when its clock showed T.

// stabilityRow is a stamp for each origin.
type stabilityRow map[uint64]Stamp

// Raise has the row's column be the stamp, unless it is larger.
func (r stabilityRow) Raise(origin uint64, stamp Stamp) { r[origin] = max(r[origin], stamp) }

// stabilityView is what a member reports about itself.
type stabilityView struct {
	Row       stabilityRow
	Barrier   Stamp
	Forgotten uint64 // a digest of the members that it has forgotten
	At        start  // how far its disk reached
}

// After returns the view, which came after the old one: neither rows nor barriers fall.
func (v stabilityView) After(old stabilityView) stabilityView {
	v.Row = maps.Clone(v.Row)
	v.Barrier = max(v.Barrier, old.Barrier)
	for o, stamp := range old.Row {
		v.Row.Raise(o, stamp)
	}
	return v
}

// stabilityHorizon returns the least column of all live members, 0 where some view is missing or some member was
// just forgotten. self is who asks.
func stabilityHorizon(self uint64, live []uint64, views map[uint64]stabilityView) Stamp {
	least := Stamp(1<<64 - 1)
	for _, m := range live {
		v, known := views[m]
		if !known || v.Forgotten != views[self].Forgotten {
			return 0
		}
		for _, o := range live {
			if v.Row[o] < views[o].Barrier {
				return 0
			}
			least = min(least, v.Row[o])
		}
	}
	return least
}

// Append appends the view, with the columns of the members in order.
func (v stabilityView) Append(b []byte, order []uint64) []byte {
	b = codec.AppendUint64(b, uint64(v.Barrier))
	b = codec.AppendUint64(b, v.Forgotten)
	b = appendStart(b, v.At)
	var at []uint64
	for _, o := range order {
		if v.Row[o] > 0 {
			at = append(at, o)
		}
	}
	b = codec.AppendUint(b, uint64(len(at)))
	for _, o := range at {
		b = codec.AppendUint64(codec.AppendUint64(b, o), uint64(v.Row[o]))
	}
	return b
}

// readStability reads what Append wrote.
func readStability(r *codec.Reader) stabilityView {
	v := stabilityView{Row: stabilityRow{}, Barrier: Stamp(r.Uint64()), Forgotten: r.Uint64(), At: readStart(r)}
	for range r.Count(16) {
		o := r.Uint64()
		v.Row[o] = Stamp(r.Uint64())
	}
	return v
}
