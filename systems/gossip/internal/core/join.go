package core

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// tryJoin asks a member of the cluster that is joined, or any that it knows.
func (n *Node) tryJoin() {
	if len(n.sessions) > 0 {
		return
	}
	if !n.joining.durable {
		if len(n.queue) == 0 {
			n.writeIdentity() // the disk was full
		}
		return
	}
	var addrs []string
	for _, m := range n.others() {
		addrs = append(addrs, m.Addr)
	}
	if len(addrs) == 0 || (len(n.joining.via) > 0 && n.rng.IntN(2) == 0) {
		addrs = slices.Clone(n.joining.via)
	}
	switch {
	case len(addrs) == 0 && !n.joining.foreign:
		n.bootstrapCluster() // all others were forgotten
	case len(addrs) > 0:
		n.contact(0, addrs[n.rng.IntN(len(addrs))])
	}
}

// rejoin starts over under a new identity, keeping the data on disk. It is needed if the member was forgotten, or if
// its disk is older than what others have seen, which voids its earlier claims. The member does not serve until it has
// reconciled.
func (n *Node) rejoin(foreign bool) {
	if !foreign && !n.joining.active {
		n.Counters.Rollbacks++
	}
	old := n.members[n.id]
	before := n.joining
	was := n.id
	n.id = n.rng.Uint64() | 1
	n.joined = false
	n.joining = joining{
		active: true, via: before.via, foreign: foreign, old: was, since: n.booted, busy: map[uint64]bool{},
	}
	if before.active { // the identity that it had when it last served counts
		n.joining.old = before.old
		n.joining.since = before.since
	}
	clear(n.sessions)
	clear(n.responses)
	n.retire(old)
	n.members[n.id] = &Member{ID: n.id, Name: n.cfg.Self.Name, Addr: n.cfg.Self.Addr, Client: n.cfg.Self.Client, Rev: 1}
	n.roster = nil
	n.claims.init()
	n.giveUpPushes()
	n.writeIdentity()
	n.writeMembers(nil, nil)
}

// retire gives up the member's former identity. The cluster that it joins forgets it, unless it
// never knew it.
func (n *Node) retire(old *Member) {
	n.roster = nil
	switch {
	case old == nil:
	case n.joining.foreign && !old.Forgotten:
		delete(n.members, old.ID)
	default:
		old.Forgotten = true
		old.Renewed = old.Renewed || !n.joining.foreign
	}
}

// switchCluster leaves the member's cluster, and begins to join that of the member with the address.
func (n *Node) switchCluster(addr string) {
	foreign := !n.members[n.id].Forgotten
	if foreign {
		for _, m := range n.others() {
			delete(n.members, m.ID) // of the cluster that it leaves
			n.clocks.Forget(m.ID)
		}
		n.roster = nil
	}
	n.joinVia(addr, foreign)
}

func (n *Node) answerWhenDurable(ticket uint64) {
	n.afterDurable(func() { n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Seq: n.applied}) },
		func(err error) { n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Err: err}) })
}

func (n *Node) joinVia(addr string, foreign bool) {
	n.rejoin(foreign)
	n.joining.via = []string{addr}
	n.left = false
	if n.clockCheck.verified { // the cluster may go by another time
		n.clockCheck = clockCheck{started: n.clockCheck.started}
	}
}

// hasFormerIdentity reports whether the list contains this member's previous identity.
func (n *Node) hasFormerIdentity(list []Member) bool {
	return n.joining.old != 0 && slices.ContainsFunc(list, func(m Member) bool { return m.ID == n.joining.old })
}

// completeJoin finishes joining. The member now holds all that its peer did, so it takes over the peer's claims.
func (n *Node) completeJoin(s *session) {
	me := n.members[n.id]
	n.index = me.Index
	me.Rev++ // two members that it asked to join may have given it different indexes
	n.roster = nil
	n.writeMembers(nil, nil)
	n.joining.active = false
	n.joined = true
	n.horizon = s.horizon
	n.clock.Restore(s.horizon)
	n.write(recordHorizon(s.horizon), nil)
	n.writeIdentity()
	n.data.Collect(n.horizon)
	n.recordExchange(s.peer, s.theirs)
	for _, old := range n.joining.restamp {
		if n.latest(old.Key) != old {
			continue
		}
		e := *old
		e.Time = n.stamp()
		e.Origin = n.id
		n.trackUnverifiedWrite(&e)
		n.store(&e, true, func(*Entry) { n.queuePush(&e) }, nil)
	}
	n.joining.restamp = nil
	if len(n.forgottenIDs()) > 0 {
		n.barrier = n.clock.Next(n.now.Wall)
	}
}

// nameConflict returns the message for a member that is refused because a live member has its name.
func (n *Node) nameConflict() string {
	return fmt.Sprintf("the member at %s is called %s, too", n.joining.namesakeAddr, n.cfg.Self.Name)
}

// onRefused handles the refusal of a request.
func (n *Node) onRefused(from *Member, sender uint64, r *codec.Reader) error {
	reason := r.Byte()
	list := readMembers(r)
	if err := r.End(); err != nil {
		return err
	}
	switch reason {
	case refusedForgotten:
		if n.handleForgotten(list) {
			return nil
		}
		if n.left && n.leaving != 0 {
			n.out.Answers = append(n.out.Answers, Answer{Ticket: n.leaving, Seq: n.applied})
			n.leaving = 0
		}
	case refusedName:
		self := n.cfg.Self
		for _, m := range list {
			namesake := !m.Forgotten && m.Name == self.Name && m.Addr != self.Addr
			if n.joining.active && namesake && m.Addr != n.joining.namesakeAddr {
				n.joining.namesakeAddr = m.Addr
				n.note("%s, so this one is not let in: stop one of them, or give it another name", n.nameConflict())
			}
		}
	case refusedJoining:
		if n.mergeMembers(list) {
			n.writeMembers(nil, nil)
		}
		if n.joining.active {
			n.joining.busy[sender] = true
			n.bootstrapCluster()
		}
	}
	for id, s := range n.sessions {
		if from != nil && s.addr == from.Addr {
			delete(n.sessions, id)
		}
	}
	return nil
}

// handleForgotten handles a table of members in which this one is forgotten. It reports whether the member has begun
// to rejoin.
func (n *Node) handleForgotten(list []Member) (rejoined bool) {
	for _, m := range list {
		saysForgotten := m.ID == n.id && m.Forgotten
		if !saysForgotten || n.left || n.members[n.id].Forgotten {
			continue
		}
		n.mergeMembers(list)
		n.writeMembers(nil, nil)
		if n.joining.active { // a late greeting of an earlier attempt superseded it
			n.rejoin(n.joining.foreign)
			return true
		}
		if m.Renewed {
			n.rejoin(false) // the disk predates its new identity
			return true
		}
		n.note("the cluster has forgotten this member: it takes no part until it is told to join again")
	}
	return false
}

// bootstrapCluster restarts the cluster if all members lost data at once and are joining. The member with the lowest id
// starts to serve, and all others reconcile with it first.
func (n *Node) bootstrapCluster() {
	for _, id := range n.liveIDs() {
		if (id != n.id && !n.joining.busy[id]) || id < n.id {
			return
		}
	}
	n.joining.active = false
	n.joined = true
	me := n.members[n.id]
	me.Index = n.index
	me.Rev = me.Rev + 1
	n.roster = nil
	n.writeMembers(nil, nil)
	n.writeIdentity()
	if len(n.forgottenIDs()) > 0 {
		n.barrier = n.clock.Next(n.now.Wall)
	}
}

// Leave takes the member out of its cluster: it takes no more writes, has another member hold all
// that it holds, and is forgotten. The ticket is answered then. A joining member that no cluster has
// let in gives up instead, and serves alone.
func (n *Node) Leave(t Time, ticket uint64) Effects {
	n.setTime(t)
	if n.joining.active && len(n.others()) == 0 {
		clear(n.sessions)
		n.joining.via = nil
		n.bootstrapCluster()
		n.answerWhenDurable(ticket)
		return n.takeEffects()
	}
	if err := n.Ready(); err != nil {
		n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Err: err})
		return n.takeEffects()
	}
	n.leaving = ticket
	if len(n.others()) == 0 {
		n.markLeft()
	}
	return n.takeEffects()
}

// maxLeaveRounds is how many rounds a leaving member waits for another to confirm its departure.
const maxLeaveRounds = 12

func (n *Node) markLeft() {
	n.left = true
	n.byes = 0
	n.members[n.id].Forgotten = true
	n.roster = nil
	n.writeMembers(n.announceLeave, nil)
}

// announceLeave announces the departure to the others, until one confirms it.
func (n *Node) announceLeave() {
	others := n.others()
	for _, m := range others {
		n.send(m.Addr, appendMembers(n.header(msgBye), n.currentRoster().all))
	}
	n.byes++
	switch {
	case n.leaving == 0:
	case len(others) == 0:
		n.out.Answers = append(n.out.Answers, Answer{Ticket: n.leaving, Seq: n.applied})
		n.leaving = 0
	case n.byes > maxLeaveRounds:
		n.out.Answers = append(n.out.Answers, Answer{Ticket: n.leaving, Err: ErrUnknown})
		n.leaving = 0
	}
}

// onBye handles the sender's departure.
func (n *Node) onBye(r *codec.Reader) error {
	list := readMembers(r)
	if err := r.End(); err != nil {
		return err
	}
	if n.mergeMembers(list) {
		n.writeMembers(n.advanceHorizon, nil)
	}
	return nil
}

// A probe asks whether a member serves at an address that this one is to join. It is an empty push from an unknown
// sender, which members of every release confirm without changing anything.
type probe struct {
	invitation
	id uint64
}

// Join leaves whatever cluster the member is in, and joins that of the first address to answer, with all its entries.
// Until then it changes nothing. The ticket is answered when joining begins, or with errNoPeer. Ready says when the
// member has joined.
func (n *Node) Join(t Time, ticket uint64, addrs ...string) Effects {
	n.setTime(t)
	if slices.ContainsFunc(addrs, func(addr string) bool { return n.sharesClusterWith(n.memberAt(addr)) }) {
		n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Seq: n.applied})
		return n.takeEffects()
	}
	until := t.Mono + inviteTimeouts*n.cfg.Request
	for _, addr := range addrs {
		n.probes = append(n.probes, probe{invitation{ticket, addr, until}, n.rng.Uint64() | 1})
	}
	n.sendProbes()
	return n.takeEffects()
}

// sharesClusterWith reports whether both this member and m, which may be nil, are live members of one cluster.
func (n *Node) sharesClusterWith(m *Member) bool {
	return m != nil && !m.Forgotten && n.joined && !n.members[n.id].Forgotten
}

// sendProbes fails the joins that nobody answered in time, and repeats the other probes.
func (n *Node) sendProbes() {
	for len(n.probes) > 0 && n.now.Mono >= n.probes[0].until {
		n.out.Answers = append(n.out.Answers, Answer{Ticket: n.probes[0].ticket, Err: errNoPeer})
		n.endProbes(n.probes[0].ticket)
	}
	for _, p := range n.probes {
		n.send(p.addr, appendPush(n.headerFrom(0, msgPush), p.id, group{}, nil))
	}
}

func (n *Node) endProbes(ticket uint64) {
	n.probes = slices.DeleteFunc(n.probes, func(p probe) bool { return p.ticket == ticket })
}

// onProbeConfirmed joins the sender's cluster if the confirmation is that of a probe, and reports whether it is.
func (n *Node) onProbeConfirmed(sender uint64, r codec.Reader) bool {
	id := r.Uint()
	i := slices.IndexFunc(n.probes, func(p probe) bool { return p.id == id })
	if i < 0 || sender == n.id {
		return false
	}
	p := n.probes[i]
	n.endProbes(p.ticket)
	if !n.sharesClusterWith(n.members[sender]) {
		n.switchCluster(p.addr)
	}
	n.answerWhenDurable(p.ticket)
	return true
}
