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
	every(r.plan.Options.HashEvery, withTimeout(func(ctx context.Context) { _ = r.hashAll(ctx, r.plan.Members) }))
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

// hashAll records the members' state hashes at the first one's newest revision. It fails if a member does not
// answer.
func (r *run) hashAll(ctx context.Context, members []reckon.Member) error {
	h := r.plan.Can().Hasher
	if h == nil {
		return nil
	}
	first := members[0]
	revision, _, err := h.Hash(ctx, first, 0, r.bed.Hosts[first.Name].Dial)
	if err != nil {
		return fmt.Errorf("ask %s for its revision: %w", first.Name, err)
	}
	var g errgroup.Group
	for _, m := range members {
		g.Go(func() error {
			got, hash, err := h.Hash(ctx, m, revision, r.bed.Hosts[m.Name].Dial)
			if err != nil {
				return fmt.Errorf("ask %s for its hash at revision %d: %w", m.Name, revision, err)
			}
			r.journal.Event(history.NewHash(m.Name, got, hash))
			return nil
		})
	}
	return g.Wait()
}
