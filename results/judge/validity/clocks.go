package validity

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// checkClocks checks that no value was read before its write was called. Otherwise the clocks that timed the operations
// disagree, and their order is unreliable.
func (c *timeChecker) checkClocks() {
	for read, write := range check.Early(c.history) {
		if read.Txn == nil && read.Revision != 0 && write.Revision != 0 && read.Revision != write.Revision {
			continue // the store has damaged another write's value, which now looks like this one
		}
		c.recordDefect(Clocks, "they disagree: %s had returned %v before %s was called, which wrote that",
			read, write.Call-read.Return, write)
	}
	reusesRevisions := len(c.eventsOf(history.Salvaged)) > 0 || isDivergenceProven(c.plan, c.history)
	if len(c.history.Notices) > 0 && !reusesRevisions {
		c.checkEarlyNotices()
	}
}

// checkEarlyNotices checks that no watch stream received a revision before the write with that revision was called. The
// store may have invented the revision, which the consistency checks must find.
func (c *timeChecker) checkEarlyNotices() {
	called := map[int64]time.Duration{}
	for _, o := range c.history.Each() {
		if o.Kind == history.Write && o.Revision != 0 {
			called[o.Revision] = o.Call
		}
	}
	for i := range c.history.Notices {
		n := &c.history.Notices[i]
		compacted := n.Compacted
		if c.plan.Front() != nil {
			// An informer that lists again continues with the next revision, which need not exist yet.
			compacted--
		}
		for _, revision := range []int64{n.Store, compacted, newestRevision(n.Changes)} {
			if at, written := called[revision]; written && n.At < at {
				c.harnessDefect(Clocks, "%v came %v before the write of revision %d was called", n, at-n.At, revision)
				break
			}
		}
	}
}
