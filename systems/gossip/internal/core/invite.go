package core

import "time"

// invitation is a request to a process to join this cluster, until it has.
type invitation struct {
	ticket uint64
	addr   string
	until  time.Duration
}

// inviteTimeouts is for how many request timeouts an invitation is repeated.
const inviteTimeouts = 3

// Invite has the process at the peer address join this cluster, as Join there does. It must be
// alone in a cluster of this one's name: nobody is taken out of another. The ticket is answered
// once it is a member.
func (n *Node) Invite(t Time, ticket uint64, addr string) Effects {
	n.setTime(t)
	if err := n.Ready(); err != nil {
		n.out.Answers = append(n.out.Answers, Answer{Ticket: ticket, Err: err})
		return n.takeEffects()
	}
	n.invited = append(n.invited, invitation{ticket, addr, t.Mono + inviteTimeouts*n.cfg.Request})
	n.sendInvitations()
	return n.takeEffects()
}

// sendInvitations repeats the request to processes that have not joined yet.
func (n *Node) sendInvitations() {
	open := n.invited[:0]
	for _, i := range n.invited {
		a := Answer{Ticket: i.ticket, Seq: n.applied}
		switch {
		case n.memberAt(i.addr) != nil:
		case n.now.Mono >= i.until:
			a.Err = ErrNobody
		default:
			n.send(i.addr, n.header(msgInvite))
			open = append(open, i)
			continue
		}
		n.out.Answers = append(n.out.Answers, a)
	}
	n.invited = open
}

// memberAt returns the other member with the peer address, nil where there is none.
func (n *Node) memberAt(addr string) *Member {
	for _, m := range n.others() {
		if m.Addr == addr {
			return m
		}
	}
	return nil
}

// onInvite joins the sender's cluster, if this member is alone.
func (n *Node) onInvite(addr string) error {
	if n.started && n.joined && n.leaving == 0 && len(n.others()) == 0 {
		n.joinVia(addr, true)
	}
	return nil
}
