package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

// compact compacts the store to its newest revision, once the change history is recorded up to there. It verifies that
// the store no longer has the previous revision.
func (t task) compact(ctx context.Context, system admin.System) (string, undoFunc, error) {
	dial := t.Hosts[t.m.Name].Dial
	st, err := t.System.Status(ctx, t.m, dial)
	if err != nil {
		return "", nil, err
	}
	err = eventually(ctx, func() error {
		if recorded := t.Changes.Newest(); recorded < st.Revision {
			return fmt.Errorf("compact the store: its account is recorded up to revision %d of %d",
				recorded, st.Revision)
		}
		return nil
	})
	if err != nil {
		return "", nil, err
	}
	before, measured := t.space(ctx)
	if err := system.Compact(ctx, t.m, st.Revision, dial); err != nil {
		return "", nil, fmt.Errorf("compact the store up to revision %d: %w", st.Revision, err)
	}
	for _, err := range system.ChangesSince(ctx, t.m, st.Revision-2, dial) {
		if err == nil {
			return "", nil, fmt.Errorf("compact the store: it still has revision %d", st.Revision-1)
		}
		break
	}
	return fmt.Sprintf("it no longer has what was before revision %d", st.Revision), func(context.Context) error {
		t.Later(func() { // the member removes the keys in the background
			var reclaimed history.Reclaimed
			if measured {
				reclaimed.Revisions = t.awaitCompaction(before, st.Revision)
			}
			t.recordReclaimed("there is nothing to undo", reclaimed)
		})
		return nil
	}, nil
}

// awaitCompaction returns how many revisions of keys a compaction up to the revision has removed, by the member's own
// count. It returns nil if the member stops answering or does not finish in time.
func (t task) awaitCompaction(before admin.Space, revision int64) (removed *int64) {
	if revision <= before.OldestRevision { // the store ignores such a request
		return new(int64(0))
	}
	ctx, cancel := context.WithTimeout(context.Background(), t.Bound/2)
	defer cancel()
	finished := false
	_ = eventually(ctx, func() error {
		switch now, ok := t.space(ctx); {
		case t.isUnresponsive(), ok && now.Compactions < before.Compactions: // a restart resets the counters
			return nil
		case ok && finished: // one sample may have the end of the compaction without its count
			removed = new(max(0, now.Compacted-before.Compacted))
			return nil
		case ok:
			finished = now.Compactions > before.Compactions
		}
		return errors.New("it has not finished")
	})
	return removed
}

// space returns the space that the member uses, and whether it reported that.
func (t task) space(ctx context.Context) (admin.Space, bool) {
	system, ok := t.System.(admin.System)
	if !ok {
		return admin.Space{}, false
	}
	ctx, cancel := context.WithTimeout(ctx, countTimeout)
	defer cancel()
	s, err := system.Space(ctx, t.m, t.Hosts[t.m.Name].Dial)
	return s, err == nil
}

// recordReclaimed is recordHeal for an injection that has reclaimed space.
func (t task) recordReclaimed(seen string, r history.Reclaimed) {
	t.Event(history.NewVerified(t.injection.Number(), history.EndHealed, t.m.Name, seen).WithReclaimed(r))
}

// fill makes the store report that it is full. The undo function compacts and defragments it, and enables writes again.
func (t task) fill(ctx context.Context, system admin.System) (string, undoFunc, error) {
	dial := t.Hosts[t.m.Name].Dial
	t.Filled.Add(1)
	if err := system.Full(ctx, t.m, true, dial); err != nil {
		t.Filled.Add(-1)
		return "", nil, fmt.Errorf("fill the store: %w", err)
	}
	st, err := t.System.Status(ctx, t.m, dial)
	if err != nil || st.Full == "" {
		t.Filled.Add(-1)
		return "", nil, errors.Join(fmt.Errorf("fill the store: %s has room", t.m.Name), err,
			system.Full(ctx, t.m, false, dial))
	}
	return "it answers that its space is used up", func(ctx context.Context) error {
		if revision := t.Changes.Newest(); revision > reckon.FirstRevision {
			if err := system.Compact(ctx, t.m, revision, dial); err != nil {
				return fmt.Errorf("compact the store: %w", err)
			}
		}
		for _, name := range t.Running() {
			if err := system.Defragment(ctx, t.member(name), t.Hosts[name].Dial); err != nil {
				return fmt.Errorf("defragment %s: %w", name, err)
			}
		}
		if err := system.Full(ctx, t.m, false, dial); err != nil {
			return fmt.Errorf("have the store take writes again: %w", err)
		}
		t.verifyHealAsync(func(ctx context.Context) (string, error) {
			return "all members answer that there is room again", eventually(ctx, func() error {
				for _, name := range t.Running() {
					if st, err := t.System.Status(ctx, t.member(name), t.Hosts[name].Dial); err != nil || st.Full != "" {
						return fmt.Errorf("heal: %s answers %q (%v)", name, st.Full, err)
					}
				}
				return nil
			})
		})
		return nil
	}, nil
}
