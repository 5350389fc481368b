package etcdmodel

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/sim/invariant"
)

// This file reports the member's steps to the invariant checker, and to who counts them.

// A RaftState is what raft is on a member, whether or not that is stored yet.
type RaftState struct {
	State     raft.StateType
	Term      uint64
	Installed int // snapshots of a leader, since the program was started
}

// RaftState returns what raft is now.
func (srv *Server) RaftState() RaftState {
	s := srv.raw.BasicStatus()
	return RaftState{s.RaftState, s.GetTerm(), srv.installed}
}

// medium is what the member's disk would have after a power cut, for the checker.
type medium struct{ *walView }

func (m medium) State() (term, vote uint64) { return m.Term, m.Vote }

func (srv *Server) medium() medium {
	srv.view.Update()
	return medium{srv.view}
}

// status reports the member's state, by what it has stored.
func (srv *Server) status() {
	last, _ := srv.storage.LastIndex() // never fails
	srv.tell(invariant.Entry{Index: last, Term: srv.term(last)}, srv.term)
}

func (srv *Server) tell(last invariant.Entry, term func(uint64) uint64) {
	srv.system.Checker.Status(srv.env.ID(), invariant.Status{
		Term: srv.hard.GetTerm(), Commit: srv.hard.GetCommit(), Leader: srv.leads, Last: last,
	}, term)
}

// term returns that of a stored entry, 0 where there is none.
func (srv *Server) term(index uint64) uint64 {
	t, err := srv.storage.Term(index)
	if err != nil {
		return 0
	}
	return t
}

// observe reports the member's state with a Ready whose entries are not stored yet.
func (srv *Server) observe(rd *raft.Ready) {
	c := srv.system.Checker
	if c == nil || rd.SoftState == nil && raft.IsEmptyHardState(rd.HardState) {
		return
	}
	if rd.SoftState != nil && srv.leads {
		c.Votes(srv.env.ID(), srv.hard.GetTerm(), srv.id, srv.medium()) // its own vote counted
	}
	if len(rd.Entries) == 0 && raft.IsEmptySnap(rd.Snapshot) {
		srv.status()
		return
	}
	last := invariant.Entry{}
	if s := rd.Snapshot.GetMetadata(); s != nil {
		last = invariant.Entry{Index: s.GetIndex(), Term: s.GetTerm()}
	}
	from := last.Index + 1
	if n := len(rd.Entries); n > 0 {
		from = rd.Entries[0].GetIndex()
		last = invariant.Entry{Index: rd.Entries[n-1].GetIndex(), Term: rd.Entries[n-1].GetTerm()}
	}
	srv.tell(last, func(index uint64) uint64 {
		switch {
		case index >= from && index-from < uint64(len(rd.Entries)):
			return rd.Entries[index-from].GetTerm()
		case !raft.IsEmptySnap(rd.Snapshot) || index >= from:
			return 0 // covered, or beyond the end
		}
		return srv.term(index)
	})
}

// reportAppended reports the log from the first of the entries to its end, as it is stored.
func (srv *Server) reportAppended(entries []*raftpb.Entry) {
	c := srv.system.Checker
	if c == nil || len(entries) == 0 {
		return
	}
	from := entries[0].GetIndex()
	last, _ := srv.storage.LastIndex() // never fails
	stored, err := srv.storage.Entries(from, last+1, 1<<40)
	if err != nil {
		return // compacted since: they were reported when they were new
	}
	told := make([]invariant.Entry, len(stored))
	for i, e := range stored {
		told[i] = invariant.Entry{Index: from + uint64(i), Term: e.GetTerm(), Hash: wireHashEntry(e)}
	}
	c.Appended(srv.env.ID(), srv.term(from-1), told, srv.leads)
}

// promise reports the vote or acknowledgement that the member is about to send.
func (srv *Server) promise(m *raftpb.Message) {
	c := srv.system.Checker
	if c == nil || m.GetReject() {
		return
	}
	switch m.GetType() {
	case raftpb.MsgVoteResp:
		c.Votes(srv.env.ID(), m.GetTerm(), m.GetTo(), srv.medium())
	case raftpb.MsgAppResp:
		c.Acknowledges(srv.env.ID(), m.GetTerm(), m.GetIndex(), srv.term(m.GetIndex()), srv.medium())
	}
}
