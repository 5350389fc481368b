package runner

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/clock"
	"github.com/reckon-bench/reckon/reckon/history"
)

// An account is the store's own account of its past while it is being collected.
type account struct {
	mu      sync.Mutex // held while changes are recorded
	changes int
	newest  atomic.Int64       // the revision up to which it is recorded
	skipped atomic.Int64       // up to which the store has none, as it was restored with a bump
	stop    context.CancelFunc // stops collecting during the load; nil where members do not forget
	stopped sync.WaitGroup
}

const (
	// accountEvery is how often members are asked for changes: etcd keeps them for a second at least.
	accountEvery = 200 * time.Millisecond
	// accountPatience bounds how long one request may take: the member may be dead, or paused.
	accountPatience = 2 * time.Second
)

// follow collects the account during the load, from each member by itself: a dead one delays no other.
func (r *run) follow() {
	f := r.plan.Can().Forgetter
	if f == nil || !r.plan.Forgets() {
		return
	}
	ctx, stop := context.WithCancel(r.life)
	r.account.stop = stop
	for _, m := range r.plan.Members {
		r.account.stopped.Go(func() {
			clock.Every(ctx, accountEvery, func() { _ = r.catchUpWith(ctx, f, m) }) // a gap is an error in the end
		})
	}
}

// catchUpWith records the changes that are new and that the member has.
func (r *run) catchUpWith(ctx context.Context, f reckon.Forgetter, m reckon.Member) error {
	ctx, cancel := context.WithTimeout(ctx, accountPatience)
	defer cancel()
	return r.take(f.ChangesSince(ctx, m, r.account.newest.Load(), r.bed.Hosts[m.Name].Dial), true)
}

// catchUp records new changes from whichever members have them. The error is nil where one had
// everything up to now.
func (r *run) catchUp(ctx context.Context, f reckon.Forgetter) error {
	errs := make([]error, len(r.plan.Members))
	for i, m := range r.plan.Members {
		errs[i] = r.catchUpWith(ctx, f, m)
	}
	if slices.Contains(errs, nil) {
		return nil
	}
	return errors.Join(errs...)
}

// take records the changes, those of one revision together or not at all. All members share one
// account, which is recorded under the first one's name. Where several of them are asked, what
// another has supplied meanwhile is left out.
func (r *run) take(changes iter.Seq2[history.Change, error], several bool) error {
	var together []history.Change
	done := func() {
		r.account.mu.Lock()
		defer r.account.mu.Unlock()
		recorded := r.account.newest.Load()
		for _, c := range together {
			if several && c.Revision <= recorded {
				break
			}
			r.journal.Change(c)
			r.account.changes++
			r.account.newest.Store(max(r.account.newest.Load(), c.Revision))
		}
		together = together[:0]
	}
	for c, err := range changes {
		if err != nil {
			return err
		}
		c.Member = r.plan.Members[0].Name
		if len(together) > 0 && together[0].Revision != c.Revision {
			done()
		}
		together = append(together, c)
	}
	done()
	return nil
}

// skip records those of the changes that are new, and has the account go on after the revision.
func (r *run) skip(changes iter.Seq2[history.Change, error], to int64) error {
	r.account.skipped.Store(to)
	return r.take(changes, true)
}

// collectAccount records everything in the account that is not recorded yet.
func (r *run) collectAccount(ctx context.Context, h reckon.Historian) error {
	first := r.plan.Members[0]
	if r.account.stop == nil {
		changes := h.Changes(ctx, first, r.bed.Hosts[first.Name].Dial)
		if after := r.account.skipped.Load(); after > 0 {
			changes = r.plan.Can().Forgetter.ChangesSince(ctx, first, after, r.bed.Hosts[first.Name].Dial)
		}
		if err := r.take(changes, false); err != nil {
			return fmt.Errorf("collect the changes from %s: %w", first.Name, err)
		}
	} else {
		r.endAccount()
		if err := r.catchUp(ctx, r.plan.Can().Forgetter); err != nil {
			return fmt.Errorf("collect the changes after revision %d, which the members may have compacted too early: %w", r.account.newest.Load(), err)
		}
	}
	r.journal.Event(history.NewCollected(first.Name, r.account.changes, r.account.newest.Load()))
	return nil
}

// endAccount ends collecting.
func (r *run) endAccount() {
	if r.account.stop != nil {
		r.account.stop()
		r.account.stopped.Wait()
	}
}

// collect asks the store for its own account of its past, and its members for the hashes of their
// states.
func (r *run) collect(ctx context.Context) error {
	r.journal.Phase("collect")
	if h := r.plan.Can().Historian; h != nil {
		if err := r.collectAccount(ctx, h); err != nil {
			return err
		}
	}
	return r.hashAll(ctx)
}
