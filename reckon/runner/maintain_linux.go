package runner

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/clock"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// startMaintenance compacts the store, defragments its members and records their state hashes, at the plan's intervals.
// It skips steps that faults prevent. stop ends it, and waits for the current step.
func (r *run) startMaintenance(loadCtx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(loadCtx)
	var tasks sync.WaitGroup
	every := func(interval time.Duration, do func(ctx context.Context)) {
		if interval == 0 {
			return
		}
		tasks.Go(func() {
			for clock.WaitUntil(ctx, r.journal.Clock, r.journal.Clock.Now()+interval) == nil {
				do(ctx)
			}
		})
	}
	withTimeout := func(do func(ctx context.Context)) func(context.Context) {
		return func(ctx context.Context) {
			ctx, end := context.WithTimeout(ctx, r.plan.Bounds.Settle)
			defer end()
			do(ctx)
		}
	}
	if system := r.plan.Can().Maintained; system != nil {
		every(r.plan.Options.CompactEvery, withTimeout(r.compactStep(system)))
		every(r.plan.Options.DefragEvery, r.defragmentStep(loadCtx, system))
	}
	// Faults may prevent hashing, so its error is ignored.
	every(r.plan.Options.HashEvery, withTimeout(func(ctx context.Context) { _, _ = r.hashAll(ctx, r.plan.Members) }))
	return func() { cancel(); tasks.Wait() }
}

// compactStep returns a step that compacts up to the newest revision known at the previous step. Watches and reads of
// the recent past thus still find their revisions.
func (r *run) compactStep(system reckon.Maintained) func(context.Context) {
	var previous int64
	return func(ctx context.Context) {
		until := previous
		previous = r.collector.newest.Load()
		if until > reckon.FirstRevision {
			m := r.plan.Members[0]
			err := system.Compact(ctx, m, until, r.bed.Hosts[m.Name].Dial)
			r.journal.Event(history.NewCompacted(m.Name, until, err))
		}
	}
}

// defragmentStep returns a step that defragments the next member in turn. The step waits for completion, even after the
// load. Otherwise the member would continue in the background while the next one starts.
func (r *run) defragmentStep(loadCtx context.Context, system reckon.Maintained) func(context.Context) {
	next := 0
	return func(context.Context) {
		m := r.plan.Members[next%len(r.plan.Members)]
		next++
		ctx, cancel := context.WithTimeout(loadCtx, plan.WorkBound)
		defer cancel()
		start := r.journal.Clock.Now()
		err := system.Defragment(ctx, m, r.bed.Hosts[m.Name].Dial)
		r.journal.Event(history.NewDefragmented(m.Name, r.journal.Clock.Now()-start, err))
	}
}

// hashAll records the members' state hashes at the first one's newest revision, which it returns. It fails if a member
// does not answer.
func (r *run) hashAll(ctx context.Context, members []reckon.Member) (revision int64, err error) {
	if r.plan.Can().Hasher == nil {
		return 0, nil
	}
	if revision, err = r.newestRevision(ctx, members[0]); err != nil {
		return 0, err
	}
	return revision, r.hashAt(ctx, members, revision)
}

// hashFinalStates is hashAll for the end of a run. A member that has diverged may never reach the first one's revision.
// All members are then compared at the lowest revision that one of them has.
func (r *run) hashFinalStates(ctx context.Context, members []reckon.Member) error {
	revision, hashErr := r.hashAll(ctx, members)
	if hashErr == nil || revision == 0 || r.plan.Setting.Revisions != reckon.GlobalRevisions {
		return hashErr
	}
	lowest := revision
	for _, m := range members {
		newest, err := r.newestRevision(ctx, m)
		if err != nil {
			return hashErr
		}
		lowest = min(lowest, newest)
	}
	if lowest == revision { // no member is behind, so the failure has another cause
		return hashErr
	}
	return r.hashAt(ctx, members, lowest)
}

// newestRevision asks the member for its newest revision.
func (r *run) newestRevision(ctx context.Context, m reckon.Member) (int64, error) {
	revision, _, err := r.plan.Can().Hasher.Hash(ctx, m, 0, r.bed.Hosts[m.Name].Dial)
	if err != nil {
		return 0, fmt.Errorf("ask %s for its revision: %w", m.Name, err)
	}
	return revision, nil
}

// hashAt records the members' state hashes at the revision.
func (r *run) hashAt(ctx context.Context, members []reckon.Member, revision int64) error {
	var g errgroup.Group
	for _, m := range members {
		g.Go(func() error {
			got, hash, err := r.plan.Can().Hasher.Hash(ctx, m, revision, r.bed.Hosts[m.Name].Dial)
			if err != nil {
				return fmt.Errorf("ask %s for its hash at revision %d: %w", m.Name, revision, err)
			}
			r.journal.Event(history.NewHash(m.Name, got, hash))
			return nil
		})
	}
	return g.Wait()
}
