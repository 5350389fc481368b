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
func (v *Server) pump() {
	for !v.saving && v.raw.HasReady() {
		v.inHand = v.raw.Ready()
		if v.ready(&v.inHand) {
			return // asking raft again costs as much as all of the above
		}
	}
}

// ready does what raft wants done. It reports whether that was so little that nothing can have come
// up since.
func (v *Server) ready(rd *raft.Ready) (idle bool) {
	if raft.IsEmptyHardState(rd.HardState) && rd.SoftState == nil && len(rd.Entries)+len(rd.CommittedEntries)+len(rd.ReadStates) == 0 && raft.IsEmptySnap(rd.Snapshot) {
		v.send(rd.Messages)
		v.raw.Advance(*rd)
		return true
	}
	v.saving = true
	if !raft.IsEmptyHardState(rd.HardState) {
		v.hard = rd.HardState
	}
	if rd.SoftState != nil {
		v.softState(rd.SoftState)
	}
	v.observe(rd)
	for _, r := range rd.ReadStates {
		v.readable(r)
	}
	if raft.IsEmptySnap(rd.Snapshot) {
		v.apply(rd.CommittedEntries)
	}
	early := v.leads // a leader sends while it writes (Ongaro's thesis, 10.2.1)
	v.unsent = rd.Messages
	switch v.system.Defect {
	case VoteBeforeSync:
		v.unsent = v.sendFirst(v.unsent, raftpb.MsgVoteResp)
	case AckBeforeSync:
		v.unsent = v.sendFirst(v.unsent, raftpb.MsgAppResp)
	}
	if early {
		v.send(v.unsent)
		v.unsent = nil
	}
	if raft.IsEmptySnap(rd.Snapshot) {
		v.log.Append(rd.HardState, rd.Entries, rd.MustSync, v.onSaved)
		return false
	}
	m := rd.Snapshot.GetMetadata()
	v.log.Save(walMark{Index: m.GetIndex(), Term: m.GetTerm()}, rd.Snapshot.GetData(), func(err error) {
		if err != nil {
			v.env.Exit(fmt.Errorf("save the snapshot: %w", err))
			return
		}
		v.log.Append(v.inHand.HardState, v.inHand.Entries, true, v.onSaved)
	})
	return false
}

// sendFirst sends the messages of that type at once, and returns the others.
func (v *Server) sendFirst(all []*raftpb.Message, t raftpb.MessageType) (rest []*raftpb.Message) {
	var now []*raftpb.Message
	for _, m := range all {
		if m.GetType() == t {
			now = append(now, m)
		} else {
			rest = append(rest, m)
		}
	}
	v.send(now)
	return rest
}

// continueAfterSave goes on with the Ready when it is on the disk.
func (v *Server) continueAfterSave(err error) {
	rd, messages := v.inHand, v.unsent
	v.inHand, v.unsent = raft.Ready{}, nil
	if err != nil {
		v.env.Exit(fmt.Errorf("save state and entries: %w", err)) // as etcd does: it cannot know what is on the disk
		return
	}
	if !raft.IsEmptySnap(rd.Snapshot) {
		if err := v.install(rd.Snapshot); err != nil {
			v.env.Exit(err)
			return
		}
		v.apply(rd.CommittedEntries)
	}
	if err := v.storage.Append(rd.Entries); err != nil {
		v.env.Exit(fmt.Errorf("append entries: %w", err))
		return
	}
	v.reportAppended(rd.Entries)
	v.send(messages)
	v.raw.Advance(rd)
	v.saving = false
	v.snapshot()
	v.turn()
}

// softState notes who leads.
func (v *Server) softState(s *raft.SoftState) {
	changed := s.Lead != v.lead
	v.lead, v.leads = s.Lead, s.RaftState == raft.StateLeader
	if v.leads {
		v.counting = counting{}
	}
	if changed {
		v.leaderChanged()
	}
}

// apply applies committed entries to the state.
func (v *Server) apply(entries []*raftpb.Entry) {
	for _, e := range entries {
		v.applied = e.GetIndex()
		if err := v.execute(e.Data); err != nil {
			v.env.Exit(fmt.Errorf("apply the entry at index %d: %w", e.GetIndex(), err))
			return
		}
		if c := v.system.Checker; c != nil {
			c.Applied(v.env.ID(), invariant.Entry{Index: e.GetIndex(), Term: e.GetTerm(), Hash: wireHashEntry(e)}, v.store.Hash())
		}
	}
	if len(entries) > 0 {
		v.answerReads()
		v.feedAll()
	}
}

// execute carries out what a committed entry holds, and answers whoever asked this member for it.
func (v *Server) execute(entry []byte) error {
	number, c, result, err := v.store.Execute(entry)
	if err != nil {
		return err
	}
	switch {
	case result.Refused != nil:
	case c.Verb == history.Grant:
		v.lessor.Renew(c.Lease, c.TTL, v.env.Uptime())
	case c.Verb == history.Revoke:
		v.lessor.Forget(c.Lease)
	}
	if _, asked := v.proposals[number]; !asked {
		return nil // which spares two responses of three
	}
	r := &client.Response{Revision: result.Revision, Store: v.store.Revision(), Held: result.Held, Answers: result.Answers, TTL: c.TTL}
	if result.Refused != nil {
		r.Error, r.Definite = result.Refused.Error(), true
	}
	v.answer(number, r)
	return nil
}

// install makes the state that of the leader's snapshot.
func (v *Server) install(snap *raftpb.Snapshot) error {
	restored, err := restoreKV(v.system.tape, snap.GetData())
	if err != nil {
		return fmt.Errorf("install a snapshot: %w", err)
	}
	if err := v.storage.ApplySnapshot(snap); err != nil {
		return fmt.Errorf("install a snapshot: %w", err)
	}
	m := snap.GetMetadata()
	v.store, v.applied, v.snapshotAt, v.confState = restored, m.GetIndex(), m.GetIndex(), m.GetConfState()
	v.installed++
	if c := v.system.Checker; c != nil {
		c.Restored(v.env.ID(), v.applied, v.store.Hash())
	}
	if err := v.log.Release(m.GetIndex()); err != nil {
		return err
	}
	v.answerReads()
	v.feedAll()
	return nil
}

// snapshot takes one where enough was applied since the last, and compacts the log behind it.
func (v *Server) snapshot() {
	last, _ := v.storage.LastIndex() // never fails
	if v.snapshotting || v.applied-v.snapshotAt <= v.system.SnapshotCount || v.applied > last {
		return
	}
	at := v.applied
	snap, err := v.storage.CreateSnapshot(at, v.confState, v.store.Snapshot())
	if err != nil {
		v.env.Exit(fmt.Errorf("create a snapshot at index %d: %w", at, err))
		return
	}
	v.snapshotting = true
	m := walMark{Index: at, Term: snap.GetMetadata().GetTerm()}
	v.log.Save(m, snap.GetData(), func(err error) {
		v.snapshotting = false
		if err == nil {
			err = v.log.Release(at)
		}
		if err != nil {
			v.env.Exit(fmt.Errorf("save a snapshot: %w", err))
			return
		}
		v.snapshotAt = max(v.snapshotAt, at)
		if at > v.system.CatchUp && v.system.Defect != NeverCompacts {
			first, _ := v.storage.FirstIndex() // never fails
			if compact := at - v.system.CatchUp; compact >= first {
				_ = v.storage.Compact(compact) // within the log, as at is
			}
		}
		v.snapshot() // much may have been applied meanwhile
	})
}
