package scenario

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
)

// sent are the types of messages that raft sends from one member to another; answers may say no.
var sent = []raftpb.MessageType{
	raftpb.MsgPreVote, raftpb.MsgPreVoteResp, raftpb.MsgVote, raftpb.MsgVoteResp, raftpb.MsgApp, raftpb.MsgAppResp, raftpb.MsgHeartbeat, raftpb.MsgHeartbeatResp,
	raftpb.MsgSnap, raftpb.MsgProp, raftpb.MsgReadIndex, raftpb.MsgReadIndexResp, raftpb.MsgTransferLeader, raftpb.MsgTimeoutNow,
}

var answers = []raftpb.MessageType{raftpb.MsgPreVoteResp, raftpb.MsgVoteResp, raftpb.MsgAppResp}

// no is added to the type of an answer that says no.
const no = ", refused"

// messages lists the kinds of messages, by raft's names.
func messages() (all []string) {
	for _, t := range sent {
		all = append(all, t.String())
		if slices.Contains(answers, t) {
			all = append(all, t.String()+no)
		}
	}
	return all
}

// messageOf returns the kind of the message that a packet carries, "" where that is none of raft's.
func messageOf(payload any) string {
	m := etcdmodel.MessageOf(payload)
	switch {
	case m == nil:
		return ""
	case m.GetReject():
		return m.GetType().String() + no
	}
	return m.GetType().String()
}
