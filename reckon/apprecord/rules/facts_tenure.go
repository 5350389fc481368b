package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

const (
	// minLasting is how long a key or a watch must last to count as held. A drill has time for a stricter test.
	minLasting, drillLasting = 3 * time.Second, 10 * time.Second
	// minOpen is the age from which an open watch, or the renewal of a lease, is a sign of life. etcd accepts a watch
	// of a compacted revision, and cancels it a moment later. Clients renew a new lease at once.
	minOpen = time.Second
)

// A holding is a leased key or a watched range of an instance.
type holding struct {
	instance string
	keys     Range
}

func compareHoldings(a, b holding) int {
	return cmp.Or(
		cmp.Compare(a.instance, b.instance), cmp.Compare(a.keys.Key, b.keys.Key), cmp.Compare(a.keys.End, b.keys.End))
}

// A tenure is an unbroken time in which one process has a holding.
type tenure struct {
	holding
	kind         kind
	level        int           // 0, or 1 for the second simultaneous watch of a range, and so on
	ttl          time.Duration // of a leased key
	since, until time.Duration
	aliveAt      time.Duration // when the process was last seen to keep it up; 0 if never
	orphaned     bool          // the process has exited, and the key has yet to expire
}

// isHeld is the one test of a holding, before the faults and after them: it has lasted, and its process has kept it
// up at that time or later.
func (t tenure) isHeld(lasting, aliveSince time.Duration) bool {
	return !t.orphaned && t.until-t.since >= lasting && t.aliveAt >= max(t.since, aliveSince)
}

// MinHoldingTime returns how long a holding must last.
func (t *Tracker) MinHoldingTime() time.Duration {
	if t.Config.Mode == apprecord.SingleRun {
		return minLasting
	}
	return drillLasting
}

// tenures returns the current tenures that pass the test and are not ignored, in a fixed order.
func (t *Tracker) tenures(test func(tenure) bool) (all []tenure) {
	add := func(n tenure) {
		if test(n) && !t.Config.IgnoresKey(n.keys.Key) {
			all = append(all, n)
		}
	}
	for _, k := range t.keys {
		add(k.tenure)
	}
	for _, r := range t.ranges {
		for _, l := range r.levels {
			add(l.tenure)
		}
	}
	slices.SortFunc(all, func(a, b tenure) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.level, b.level), compareHoldings(a.holding, b.holding))
	})
	return all
}

func anyTenure(tenure) bool { return true }
