package core

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dchest/siphash"
)

// joining is the state of a member on its way into a cluster.
type joining struct {
	active       bool
	via          []string        // peer addresses to ask
	foreign      bool            // it has a history of its own, not one of that cluster
	since        Stamp           // own entries stamped at or after this were written by the process that had to join
	old          uint64          // its id before
	durable      bool            // the new identity is on disk: until then nobody is told of it
	restamp      []*Entry        // to be written again once it has joined
	busy         map[uint64]bool // members that answered that they are joining themselves
	namesakeAddr string          // the address of a live member that has this one's name, so that it is refused
}

// roster is derived from the table of members. It is never modified, only rebuilt.
type roster struct {
	all             []*Member // by id, so that random choices among them do not depend on map order
	others          []*Member // the live ones but this one
	live, forgotten []uint64  // this one is among the live
	digest          uint64    // of what members tell each other of the table
}

// currentRoster returns the roster, rebuilding it if needed. Code that changes n.members must set n.roster to nil.
func (n *Node) currentRoster() *roster {
	if n.roster != nil {
		return n.roster
	}
	r := &roster{all: slices.SortedFunc(maps.Values(n.members), func(a, b *Member) int { return cmp.Compare(a.ID, b.ID) })}
	for _, m := range r.all {
		if m.Forgotten {
			r.forgotten = append(r.forgotten, m.ID)
			continue
		}
		if r.live = append(r.live, m.ID); m.ID != n.id {
			r.others = append(r.others, m)
		}
	}
	r.digest = siphash.Hash(n.cluster, 4, appendMembers(nil, r.all))
	n.roster = r
	return r
}

// liveIDs lists the ids of all members that were not forgotten, this one among them.
func (n *Node) liveIDs() []uint64 { return n.currentRoster().live }

func (n *Node) forgottenIDs() []uint64 { return n.currentRoster().forgotten }

// others lists the live members but this one.
func (n *Node) others() []*Member { return n.currentRoster().others }

// shuffledMembers returns the members in random order.
func (n *Node) shuffledMembers(members []*Member) []*Member {
	all := slices.Clone(members)
	n.rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// chooseContacts draws up to k members, dead or alive: only by asking a dead member can this one learn that
// it is back. A suspected member is drawn half as often.
func (n *Node) chooseContacts(k int) (chosen []*Member) {
	all := n.shuffledMembers(n.others())
	var skipped []*Member
	for _, m := range all {
		switch {
		case len(chosen) == k:
			return chosen
		case m.Failed > 0 && n.rng.IntN(2) == 0:
			skipped = append(skipped, m)
		default:
			chosen = append(chosen, m)
		}
	}
	return append(chosen, skipped[:min(len(skipped), k-len(chosen))]...)
}

// markAlive notes that the member answered.
func (n *Node) markAlive(id uint64) {
	if m := n.members[id]; m != nil {
		m.HeardAt = n.now.Mono
		m.Failed = 0
		m.SuspectAt = 0
	}
}

// markSuspect notes that the member did not answer.
func (n *Node) markSuspect(id uint64) {
	m := n.members[id]
	if m == nil {
		return
	}
	if m.Failed == 0 {
		m.SuspectAt = n.now.Mono
	}
	m.Failed++
}

// View is a member as show prints it.
type View struct {
	Member
	Self      bool
	Heard     time.Duration // since it was last heard of, by Time.Mono; 0: never
	Suspected time.Duration // how long it has been suspected; 0: it is not
	ClockOff  time.Duration // by which its clock is ahead of this one's, where they are too far apart
}

// Members lists the members by name, forgotten ones last.
func (n *Node) Members(t Time) (all []View) {
	for _, m := range n.currentRoster().all {
		v := View{Member: *m, Self: m.ID == n.id, Heard: m.HeardAt, ClockOff: m.Ahead}
		if m.Failed > 0 {
			v.Suspected = max(t.Mono-m.SuspectAt, 1)
		}
		all = append(all, v)
	}
	slices.SortStableFunc(all, func(a, b View) int {
		switch {
		case a.Forgotten == b.Forgotten:
			return cmp.Compare(a.Name, b.Name)
		case a.Forgotten:
			return 1
		}
		return -1
	})
	return all
}

// mergeMembers merges another member's table of members into this one's. If it reports a change, the caller must write
// the table to disk.
func (n *Node) mergeMembers(list []Member) (changed bool) {
	for _, m := range list {
		old, known := n.members[m.ID]
		if !known {
			old = &Member{ID: m.ID}
			n.members[m.ID] = old
			changed = true
		}
		if m.Rev > old.Rev || !known {
			old.Name = m.Name
			old.Addr = m.Addr
			old.Client = m.Client
			old.Rev = m.Rev
			old.Index = m.Index
			changed = true
		}
		if m.Forgotten && !old.Forgotten {
			n.markForgotten(old)
			changed = true
		}
		if m.Renewed && !old.Renewed {
			old.Renewed = true
			changed = true
		}
	}
	if changed {
		n.roster = nil
	}
	return changed
}

// markForgotten forgets a member here. From now on nothing is accepted from it; the barrier stops
// the stability cut until every member holds whatever any had from it (see stability.go).
func (n *Node) markForgotten(m *Member) {
	m.Forgotten = true
	n.clocks.Forget(m.ID)
	n.roster = nil
	n.barrier = n.clock.Next(n.now.Wall)
	delete(n.rows, m.ID)
	for id, s := range n.sessions {
		if s.peer == m.ID {
			delete(n.sessions, id)
		}
	}
	for key := range n.responses {
		if key.peer == m.ID {
			delete(n.responses, key)
		}
	}
}

// Forget permanently removes the member with the id, dead or alive. A dead member blocks the collection of tombstones
// until it is forgotten. Entries that only it had are lost. The ticket is answered once the removal is on disk, or with
// ErrNoMember.
func (n *Node) Forget(t Time, ticket uint64, id uint64) Effects {
	n.setTime(t)
	m := n.members[id]
	if m == nil || id == n.id {
		n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Err: ErrNoMember})
		return n.takeEffects()
	}
	if !m.Forgotten {
		n.markForgotten(m)
	}
	n.writeMembers(func() {
		n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Seq: n.applied})
		n.advanceHorizon()
	}, func(err error) { n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Err: err}) })
	return n.takeEffects()
}

// MaxIndex is the largest index of a member.
const MaxIndex = 127

// freeIndex returns the low byte of the revisions of a member that joins.
func (n *Node) freeIndex() uint8 {
	used := map[uint8]bool{} // an index is given again only once its member is forgotten
	for _, m := range n.members {
		used[m.Index] = !m.Forgotten || used[m.Index]
	}
	for i := 1; i <= MaxIndex; i++ {
		if !used[uint8(i)] {
			return uint8(i)
		}
	}
	// All indexes are in use. Two members then share one, and a watch that moves between them may miss events.
	return uint8(1 + n.rng.IntN(MaxIndex))
}
