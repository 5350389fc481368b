package etcdmodel

import (
	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/sim/network"
)

// An envelope is a message between members. As with TCP, a duplicate is recognised, also by a receiver
// that was started again since: it then has new connections.
type envelope struct {
	start    int // of the sender's program
	message  *raftpb.Message
	forged   bool
	received bool
}

// fresh reports whether the message is forged, or neither a duplicate nor from a program that has since restarted.
// last is the latest start of the sender that the receiver has seen.
func (e *envelope) fresh(last *int) bool {
	if e.forged {
		return true
	}
	if e.received || e.start < *last {
		return false
	}
	e.received = true
	*last = e.start
	return true
}

// String returns the message for people.
func (e *envelope) String() string {
	if e.forged {
		return "false: " + wireText(e.message)
	}
	return wireText(e.message)
}

// MessageOf returns what one member's raft sent to another's, nil where the packet carries something else.
func MessageOf(payload any) *raftpb.Message {
	if e, ok := payload.(*envelope); ok && !e.forged {
		return e.message
	}
	return nil
}

var _ network.Heartbeat = (*envelope)(nil)

// Beats reports whether the message is a heartbeat or its answer, of which there are many.
func (e *envelope) Beats() bool {
	t := e.message.GetType()
	return t == raftpb.MsgHeartbeat || t == raftpb.MsgHeartbeatResp
}

// False returns a forged message, to be delivered by network.Inject.
func False(m *raftpb.Message) any { return &envelope{message: m, forged: true} }
