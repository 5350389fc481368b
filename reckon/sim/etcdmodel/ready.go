package etcdmodel

import (
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/client"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
)

// pump does what raft wants done, in the order in which etcd does it (etcdserver/raft.go, start).
func (srv *Server) pump() {
	for !srv.saving && srv.raw.HasReady() {
		srv.inHand = srv.raw.Ready()
		if srv.ready(&srv.inHand) {
			return // asking raft again costs as much as all of the above
		}
	}
}

// ready does what raft wants done. It reports whether that was so little that nothing can have come
// up since.
func (srv *Server) ready(rd *raft.Ready) (idle bool) {
	if raft.IsEmptyHardState(rd.HardState) && rd.SoftState == nil && len(rd.Entries)+len(rd.CommittedEntries)+len(rd.ReadStates) == 0 && raft.IsEmptySnap(rd.Snapshot) {
		srv.send(rd.Messages)
		srv.raw.Advance(*rd)
		return true
	}
	srv.saving = true
	if !raft.IsEmptyHardState(rd.HardState) {
		srv.hard = rd.HardState
	}
	if rd.SoftState != nil {
		srv.softState(rd.SoftState)
	}
	srv.observe(rd)
	for _, r := range rd.ReadStates {
		srv.readable(r)
	}
	if raft.IsEmptySnap(rd.Snapshot) {
		srv.apply(rd.CommittedEntries)
	}
	early := srv.leads // a leader sends while it writes (Ongaro's thesis, 10.2.1)
	srv.unsent = rd.Messages
	switch srv.system.Defect {
	case VoteBeforeSync:
		srv.unsent = srv.sendFirst(srv.unsent, raftpb.MsgVoteResp)
	case AckBeforeSync:
		srv.unsent = srv.sendFirst(srv.unsent, raftpb.MsgAppResp)
	}
	if early {
		srv.send(srv.unsent)
		srv.unsent = nil
	}
	if raft.IsEmptySnap(rd.Snapshot) {
		srv.log.Append(rd.HardState, rd.Entries, rd.MustSync, srv.onSaved)
		return false
	}
	m := rd.Snapshot.GetMetadata()
	srv.log.Save(walMark{Index: m.GetIndex(), Term: m.GetTerm()}, rd.Snapshot.GetData(), func(err error) {
		if err != nil {
			srv.env.Exit(fmt.Errorf("save the snapshot: %w", err))
			return
		}
		srv.log.Append(srv.inHand.HardState, srv.inHand.Entries, true, srv.onSaved)
	})
	return false
}

// sendFirst sends the messages of that type at once, and returns the others.
func (srv *Server) sendFirst(all []*raftpb.Message, t raftpb.MessageType) (rest []*raftpb.Message) {
	var now []*raftpb.Message
	for _, m := range all {
		if m.GetType() == t {
			now = append(now, m)
		} else {
			rest = append(rest, m)
		}
	}
	srv.send(now)
	return rest
}

// continueAfterSave goes on with the Ready when it is on the disk.
func (srv *Server) continueAfterSave(err error) {
	rd := srv.inHand
	messages := srv.unsent
	srv.inHand = raft.Ready{}
	srv.unsent = nil
	if err != nil {
		srv.env.Exit(fmt.Errorf("save state and entries: %w", err)) // as etcd does: it cannot know what is on the disk
		return
	}
	if !raft.IsEmptySnap(rd.Snapshot) {
		if err := srv.install(rd.Snapshot); err != nil {
			srv.env.Exit(err)
			return
		}
		srv.apply(rd.CommittedEntries)
	}
	if err := srv.storage.Append(rd.Entries); err != nil {
		srv.env.Exit(fmt.Errorf("append entries: %w", err))
		return
	}
	srv.reportAppended(rd.Entries)
	srv.send(messages)
	srv.raw.Advance(rd)
	srv.saving = false
	srv.snapshot()
	srv.turn()
}

// softState notes who leads.
func (srv *Server) softState(s *raft.SoftState) {
	changed := s.Lead != srv.lead
	srv.lead = s.Lead
	srv.leads = s.RaftState == raft.StateLeader
	if srv.leads {
		srv.counting = counting{}
	}
	if changed {
		srv.leaderChanged()
	}
}

// apply applies committed entries to the state.
func (srv *Server) apply(entries []*raftpb.Entry) {
	for _, e := range entries {
		srv.applied = e.GetIndex()
		if err := srv.execute(e.Data); err != nil {
			srv.env.Exit(fmt.Errorf("apply the entry at index %d: %w", e.GetIndex(), err))
			return
		}
		if c := srv.system.Checker; c != nil {
			c.Applied(srv.env.ID(), invariant.Entry{Index: e.GetIndex(), Term: e.GetTerm(), Hash: wireHashEntry(e)}, srv.store.Hash())
		}
	}
	if len(entries) > 0 {
		srv.answerReads()
		srv.feedAll()
	}
}

// execute carries out what a committed entry holds, and answers whoever asked this member for it.
func (srv *Server) execute(entry []byte) error {
	number, c, result, err := srv.store.Execute(entry)
	if err != nil {
		return err
	}
	switch {
	case result.Refused != nil:
	case c.Verb == history.Grant:
		srv.lessor.Renew(c.Lease, c.TTL, srv.env.Uptime())
	case c.Verb == history.Revoke:
		srv.lessor.Forget(c.Lease)
	}
	if _, asked := srv.proposals[number]; !asked {
		return nil // which spares two responses of three
	}
	r := &client.Response{Revision: result.Revision, Store: srv.store.Revision(), Held: result.Held, Answers: result.Answers, TTL: c.TTL}
	if result.Refused != nil {
		r.Error = result.Refused.Error()
		r.Definite = true
	}
	srv.answer(number, r)
	return nil
}

// install makes the state that of the leader's snapshot.
func (srv *Server) install(snap *raftpb.Snapshot) error {
	restored, err := restoreKV(srv.system.tape, snap.GetData())
	if err != nil {
		return fmt.Errorf("install a snapshot: %w", err)
	}
	if err := srv.storage.ApplySnapshot(snap); err != nil {
		return fmt.Errorf("install a snapshot: %w", err)
	}
	m := snap.GetMetadata()
	srv.store = restored
	srv.applied = m.GetIndex()
	srv.snapshotAt = m.GetIndex()
	srv.confState = m.GetConfState()
	srv.installed++
	if c := srv.system.Checker; c != nil {
		c.Restored(srv.env.ID(), srv.applied, srv.store.Hash())
	}
	if err := srv.log.Release(m.GetIndex()); err != nil {
		return err
	}
	srv.answerReads()
	srv.feedAll()
	return nil
}

// snapshot takes one where enough was applied since the last, and compacts the log behind it.
func (srv *Server) snapshot() {
	last, _ := srv.storage.LastIndex() // never fails
	if srv.snapshotting || srv.applied-srv.snapshotAt <= srv.system.SnapshotCount || srv.applied > last {
		return
	}
	at := srv.applied
	snap, err := srv.storage.CreateSnapshot(at, srv.confState, srv.store.Snapshot())
	if err != nil {
		srv.env.Exit(fmt.Errorf("create a snapshot at index %d: %w", at, err))
		return
	}
	srv.snapshotting = true
	m := walMark{Index: at, Term: snap.GetMetadata().GetTerm()}
	srv.log.Save(m, snap.GetData(), func(err error) {
		srv.snapshotting = false
		if err == nil {
			err = srv.log.Release(at)
		}
		if err != nil {
			srv.env.Exit(fmt.Errorf("save a snapshot: %w", err))
			return
		}
		srv.snapshotAt = max(srv.snapshotAt, at)
		if at > srv.system.CatchUp && srv.system.Defect != NeverCompacts {
			first, _ := srv.storage.FirstIndex() // never fails
			if compact := at - srv.system.CatchUp; compact >= first {
				_ = srv.storage.Compact(compact) // within the log, as at is
			}
		}
		srv.snapshot() // much may have been applied meanwhile
	})
}
