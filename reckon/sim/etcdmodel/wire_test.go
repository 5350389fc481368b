package etcdmodel

import (
	"testing"

	"go.etcd.io/raft/v3/raftpb"
)

// The digest of a run would be blind to what a message's hash does not cover.
func TestMessageHashesCoverTheContent(t *testing.T) {
	message := func(change func(*raftpb.Message)) uint64 {
		m := &raftpb.Message{
			Type: raftpb.MsgApp.Enum(), To: new(uint64(1)), From: new(uint64(2)), Term: new(uint64(3)), LogTerm: new(uint64(4)),
			Index: new(uint64(5)), Commit: new(uint64(6)), Vote: new(uint64(7)), Reject: new(false), RejectHint: new(uint64(8)), Context: []byte("c"),
			Entries: []*raftpb.Entry{{Term: new(uint64(1)), Index: new(uint64(2)), Data: []byte("d")}},
		}
		change(m)
		return wireHash(m)
	}
	base := message(func(*raftpb.Message) {})
	for name, change := range map[string]func(*raftpb.Message){
		"type": func(m *raftpb.Message) { m.Type = raftpb.MsgHeartbeat.Enum() }, "to": func(m *raftpb.Message) { *m.To = 9 },
		"from": func(m *raftpb.Message) { *m.From = 9 }, "term": func(m *raftpb.Message) { *m.Term = 9 },
		"log term": func(m *raftpb.Message) { *m.LogTerm = 9 }, "index": func(m *raftpb.Message) { *m.Index = 9 },
		"commit": func(m *raftpb.Message) { *m.Commit = 9 }, "vote": func(m *raftpb.Message) { *m.Vote = 9 },
		"reject": func(m *raftpb.Message) { *m.Reject = true }, "hint": func(m *raftpb.Message) { *m.RejectHint = 9 },
		"context": func(m *raftpb.Message) { m.Context = []byte("x") }, "no entry": func(m *raftpb.Message) { m.Entries = nil },
		"entry's term": func(m *raftpb.Message) { *m.Entries[0].Term = 9 }, "entry's index": func(m *raftpb.Message) { *m.Entries[0].Index = 9 },
		"entry's data": func(m *raftpb.Message) { m.Entries[0].Data = []byte("x") },
		"snapshot":     func(m *raftpb.Message) { m.Snapshot = &raftpb.Snapshot{Data: []byte("s")} },
	} {
		if message(change) == base {
			t.Errorf("another %s has the same hash", name)
		}
	}
}
