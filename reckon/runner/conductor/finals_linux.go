package conductor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// FinalReads has what the reads need from the run.
type FinalReads struct {
	Plan    *plan.Plan
	Journal *Journal
	Members []reckon.Member                 // to read through
	Without []string                        // members to skip, as they were down throughout
	Dial    func(member string) reckon.Dial // returns the dial function for reads from the member

	timeout time.Duration // of one attempt
}

// readFinal reads every key through every member.
func readFinal(ctx context.Context, c FinalReads) error {
	c.Journal.Phase("final")
	c.timeout = c.Plan.Timeouts().FinalRead
	defer c.Journal.ReportOps("final", c.Plan.FinalKeys()*(len(c.Members)-len(c.Without)), "reads done")()
	var g errgroup.Group
	for _, m := range c.Members {
		if !slices.Contains(c.Without, m.Name) {
			g.Go(func() error { return c.readMember(ctx, m) })
		}
	}
	return g.Wait()
}

// readMember reads every key through a client that uses only m.
func (r FinalReads) readMember(ctx context.Context, m reckon.Member) error {
	client, err := r.Plan.DialLoad()(ctx, []reckon.Member{m}, r.Dial(m.Name))
	if err != nil {
		return fmt.Errorf("dial %s for the final reads: %w", m.Name, err)
	}
	defer client.Close()
	var g errgroup.Group
	g.SetLimit(plan.AtOnce)
	var ps load.Processes
	var resume atomic.Int64
	for op := range r.Plan.Finals(r.Plan.Setting) {
		if errors.Is(ctx.Err(), context.Canceled) { // after a timeout, the remaining reads are recorded as failed
			if err := g.Wait(); err != nil {
				return err
			}
			return ctx.Err()
		}
		op.Client = m.Name
		g.Go(func() error { return r.readWithRetries(ctx, client, &ps, op, &resume) })
	}
	return g.Wait()
}

// readWithRetries tries the read until it succeeds, a few times at most. Every attempt is recorded, and a failed read
// is not an error.
//
// A member may refuse reads at once while its leader changes, which would use up all attempts. So its reads share
// resume, the time before which none is tried again. That is an election timeout after the first failure since the
// member's last answer, so a member that refuses for good costs this time only once.
func (r FinalReads) readWithRetries(
	ctx context.Context, client reckon.Client, ps *load.Processes, op reckon.Op, resume *atomic.Int64,
) error {
	for attempt := range plan.FinalAttempts {
		if attempt > 0 {
			now := r.Journal.Clock.Now()
			resume.CompareAndSwap(0, int64(now+r.Plan.Options.FailureTimeout))
			_ = clock.Sleep(ctx, time.Duration(resume.Load())-now) // if ctx ends, the attempt fails
		}
		octx, cancel := context.WithTimeout(ctx, r.timeout)
		op.Due = r.Journal.Clock.Now()
		slot, _ := ps.Begin(&op, r.Journal.Clock, 0, 1)
		done := client.Do(octx, op)
		cancel()
		ps.End(slot, done, r.Journal.Clock, r.Journal.Op)
		if done.Outcome == history.OK || ctx.Err() != nil {
			resume.Store(0)
			break
		}
	}
	return nil
}
