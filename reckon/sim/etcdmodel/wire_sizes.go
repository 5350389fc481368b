package etcdmodel

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/cespare/xxhash/v2"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/sim/client"
)

// wireText returns the message for people, such as "append 3 after 12 (term 2)".
func wireText(m *raftpb.Message) string {
	name := strings.TrimPrefix(m.GetType().String(), "Msg")
	text := names[m.GetType()]
	if text == "" {
		text = strings.ToLower(name)
	}
	switch t := m.GetType(); {
	case t == raftpb.MsgApp && len(m.Entries) > 0:
		text = fmt.Sprintf("append %d after %d", len(m.Entries), m.GetIndex())
	case t == raftpb.MsgApp:
		text = fmt.Sprintf("commit %d", m.GetCommit())
	case t == raftpb.MsgAppResp && !m.GetReject():
		text = fmt.Sprintf("has %d", m.GetIndex())
	}
	if m.GetReject() {
		text = "no: " + text
	}
	if m.GetTerm() == 0 { // of what members pass on to the leader
		return text
	}
	return fmt.Sprintf("%s (term %d)", text, m.GetTerm())
}

var names = map[raftpb.MessageType]string{
	raftpb.MsgApp: "append", raftpb.MsgAppResp: "appended", raftpb.MsgHeartbeat: "heartbeat", raftpb.MsgHeartbeatResp: "heartbeat heard",
	raftpb.MsgVote: "vote for me", raftpb.MsgVoteResp: "vote", raftpb.MsgPreVote: "would you vote for me", raftpb.MsgPreVoteResp: "would vote",
	raftpb.MsgSnap: "snapshot", raftpb.MsgProp: "propose", raftpb.MsgReadIndex: "read", raftpb.MsgReadIndexResp: "readable",
	raftpb.MsgTimeoutNow: "stand for election",
}

// wireSize returns the message's length on the wire, in bytes, near enough.
func wireSize(m *raftpb.Message) int {
	n := client.Head + len(m.Context)
	for _, e := range m.Entries {
		n += 16 + len(e.Data)
	}
	if m.Snapshot != nil {
		n += len(m.Snapshot.Data)
	}
	return n
}

// wireHash covers all of the message that can differ.
func wireHash(m *raftpb.Message) uint64 {
	var b [88]byte
	for i, v := range [...]uint64{
		uint64(m.GetType()), m.GetTo(), m.GetFrom(), m.GetTerm(), m.GetLogTerm(), m.GetIndex(), m.GetCommit(), m.GetVote(),
		m.GetRejectHint(), xxhash.Sum64(m.Context),
	} {
		binary.LittleEndian.PutUint64(b[8*i:], v)
	}
	if m.GetReject() {
		b[80] = 1
	}
	h := xxhash.Sum64(b[:])
	for _, e := range m.Entries {
		h = mix(h, wireHashEntry(e)+e.GetIndex()<<20+e.GetTerm())
	}
	if m.Snapshot != nil {
		h = mix(h, xxhash.Sum64(m.Snapshot.Data))
	}
	return h
}

// wireHashEntry returns that of an entry's type and data.
func wireHashEntry(e *raftpb.Entry) uint64 { return xxhash.Sum64(e.Data) + uint64(e.GetType()) }

func mix(h, v uint64) uint64 { return (h ^ v) * 0x9e3779b97f4a7c15 }
