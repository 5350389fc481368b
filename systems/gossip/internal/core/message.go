package core

import (
	"errors"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

// The kinds of message, each a message's first byte.
const (
	msgHello = iota + 1
	msgBack
	msgQuery
	msgAnswer
	msgSwap
	msgSwapped
	msgDone
	msgPush
	msgStored
	msgRefused
	msgBye
	msgInvite
)

// The reasons for which a member refuses a request.
const (
	refusedForgotten = iota + 1
	refusedJoining
	refusedName
)

// header begins a message: its kind, the cluster, and who sends it and from where.
func (n *Node) header(kind byte) []byte { return n.headerFrom(n.id, kind) }

func (n *Node) headerFrom(sender uint64, kind byte) []byte {
	b := append(make([]byte, 0, 256), kind)
	b = codec.AppendUint64(b, n.cluster)
	b = codec.AppendUint64(b, sender)
	return codec.AppendString(b, n.cfg.Self.Addr)
}

// refuse answers an address with the reason why it is refused, and the list of members.
func (n *Node) refuse(addr string, why byte) {
	n.send(addr, appendMembers(append(n.header(msgRefused), why), n.currentRoster().all))
}

// errForeign means that a message came from a member of another cluster.
var errForeign = errors.New("message of another cluster")

// Message handles a received message. The error is for the log, and means that the message changed nothing.
func (n *Node) Message(t Time, b []byte) (Effects, error) {
	n.setTime(t)
	err := n.message(b)
	switch {
	case errors.Is(err, errForeign):
		n.Counters.Foreign++
	case err != nil:
		n.Counters.Malformed++
	}
	return n.takeEffects(), err
}

func (n *Node) message(b []byte) error {
	r := codec.NewReader(b)
	kind := r.Byte()
	cluster := r.Uint64()
	sender := r.Uint64()
	addr := r.String()
	if err := r.Err(); err != nil {
		return err
	}
	if cluster != n.cluster {
		return errForeign
	}
	if kind == msgStored && n.onProbeConfirmed(sender, *r) {
		return nil
	}
	if sender == n.id || (n.left && kind != msgRefused) {
		return nil
	}
	from := n.members[sender]
	if from != nil && from.Forgotten {
		if kind != msgRefused {
			n.refuse(addr, refusedForgotten)
		}
		return nil
	}
	if me := n.members[n.id]; me != nil && me.Forgotten && kind != msgRefused {
		return nil // it takes no part until it joins again
	}
	n.markAlive(sender)
	if from == nil {
		from = &Member{ID: sender, Addr: addr}
		if kind == msgBack {
			n.learnSender(r, sender)
			if from = n.members[sender]; from == nil {
				return codec.ErrMalformed // the sender is missing from its own greeting
			}
		}
	}
	return n.dispatch(kind, from, sender, addr, r)
}

// learnSender adds an unknown sender to the table, from its greeting.
func (n *Node) learnSender(r *codec.Reader, sender uint64) {
	peek := *r
	peek.Uint64() // the session's id
	g := readGreeting(&peek)
	if peek.Err() == nil && n.mergeMembers(g.members) {
		n.writeMembers(nil, nil)
	}
}

func (n *Node) dispatch(kind byte, from *Member, sender uint64, addr string, r *codec.Reader) error {
	switch kind {
	case msgHello:
		return n.onHello(from, addr, r)
	case msgBack:
		return n.onBack(from, r)
	case msgQuery:
		return n.onQuery(from, r)
	case msgAnswer:
		return n.onAnswer(from, r)
	case msgSwap:
		return n.onSwap(from, r)
	case msgSwapped:
		return n.onSwapped(from, r)
	case msgDone:
		return n.onDone(from, r)
	case msgPush:
		return n.onPush(from, r)
	case msgStored:
		return n.onStored(from, r)
	case msgRefused:
		return n.onRefused(from, sender, r)
	case msgBye:
		return n.onBye(r)
	case msgInvite:
		return n.onInvite(addr)
	}
	return codec.ErrMalformed
}
