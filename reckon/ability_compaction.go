package reckon

import (
	"context"

	"github.com/reckon-bench/reckon/reckon/history"
)

// CompactedByClients is a system whose record can be collected although an application compacts it at any time.
type CompactedByClients interface {
	// FollowChanges passes the member's changes after the revision to record, as they happen. Each call has whole
	// revisions. It returns when ctx ends, the connection is lost, or the member is shutting down.
	FollowChanges(
		ctx context.Context, m Member, after int64, dial Dial, record func([]history.Change),
	) error
	// HashState is reckon.Hasher's Hash, with the compact revision.
	HashState(ctx context.Context, m Member, revision int64, dial Dial) (StateHash, error)
}

// A StateHash is the hash of a member's state. Only hashes with the same two revisions can be compared.
type StateHash struct {
	Revision  int64
	Compacted int64 // the revision up to which the member had compacted; 0 if it had not
	Hash      uint32
}
