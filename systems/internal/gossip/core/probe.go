package core

import (
	"slices"

	"github.com/reckon-bench/reckon/systems/internal/gossip/codec"
	"github.com/reckon-bench/reckon/systems/internal/gossip/member"
)

// A probe asks whether a member serves at an address that this one is to join. It is an empty push from an unknown
// sender, which members of every release confirm without changing anything.
type probe struct {
	invitation
	id uint64
}

// Join leaves whatever cluster the member is in, and joins that of the first address to answer, with all its entries.
// Until then it changes nothing. The ticket is answered when joining begins, or with ErrNoPeer. Ready says when the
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
		n.out.Answers = append(n.out.Answers, Answer{Ticket: n.probes[0].ticket, Err: ErrNoPeer})
		n.endProbes(n.probes[0].ticket)
	}
	for _, p := range n.probes {
		n.send(p.addr, appendPush(n.headerFrom(0, msgPush), p.id, member.Group{}, nil))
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
