package admin

import (
	"context"
	"iter"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Compactor is a store that can be compacted and defragmented while it runs, by reckon, by an application or by
// itself. Its changes are then collected throughout the run, from any member that still has them.
type Compactor interface {
	reckon.Historian
	// Forgets reports whether the members are configured to discard old changes.
	Forgets() bool
	// ChangesSince yields the changes after the revision, up to the present.
	ChangesSince(ctx context.Context, m reckon.Member, after int64, dial reckon.Dial) iter.Seq2[history.Change, error]
	// Compact asks the member to discard the store's history before the revision.
	Compact(ctx context.Context, m reckon.Member, revision int64, dial reckon.Dial) error
	// Defragment asks the member to rewrite its database. It may not answer meanwhile.
	Defragment(ctx context.Context, m reckon.Member, dial reckon.Dial) error
	// FollowChanges passes the member's changes after the revision to record, as they happen. Each call has whole
	// revisions. It returns when ctx ends, the connection is lost, or the member is shutting down.
	FollowChanges(
		ctx context.Context, m reckon.Member, after int64, dial reckon.Dial, record func([]history.Change),
	) error
	// HashState is reckon.Hasher's Hash, with the compact revision.
	HashState(ctx context.Context, m reckon.Member, revision int64, dial reckon.Dial) (StateHash, error)
}

// DiscardsHistory reports whether the system's members discard old changes during a run.
func DiscardsHistory(s reckon.System) bool {
	f, ok := s.(Compactor)
	return ok && f.Forgets()
}

// A StateHash is the hash of a member's state. Only hashes with the same two revisions can be compared.
type StateHash struct {
	Revision  int64
	Compacted int64 // the revision up to which the member had compacted; 0 if it had not
	Hash      uint32
}
