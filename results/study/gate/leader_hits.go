package gate

import (
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// withLeaderHits adds a test of the hits on the leader for each measure that shows a failover, if other runs would
// outvote a longer election. A random target is mostly a follower. And if a pinned client's node is hit, the outage
// lasts as long as the fault.
func withLeaderHits(tests []test, runs []compare.Run) (all []test) {
	for _, t := range tests {
		all = append(all, t)
		showsFailover := func(run compare.Run) bool { return !t.hidesFailover(run) }
		isMixed := slices.ContainsFunc(runs, showsFailover) && slices.ContainsFunc(runs, t.hidesFailover)
		if t.measure.ShowsFailover() && (hasRandomTarget(runs) || isMixed) {
			t.leaderHits = true
			all = append(all, t)
		}
	}
	return all
}

// hasRandomTarget reports whether chance decides if the runs' fault hits the leader.
func hasRandomTarget(runs []compare.Run) bool {
	return slices.ContainsFunc(runs, func(run compare.Run) bool {
		_, isRandom := run.Conditions().HitLeader()
		return isRandom
	})
}

// hidesFailover reports whether the test of the hits on the leader leaves the run out.
func (t test) hidesFailover(run compare.Run) bool {
	c := run.Conditions()
	isHit, isRandom := c.HitLeader()
	if t.measure.Name == measure.Unavailability && c.PinnedNodes != nil {
		return !isHit || c.HitPinnedNode()
	}
	return !isHit || !isRandom
}

// inheritedByLeaderHits returns the change of a night that did not test its hits on the leader apart, as older releases
// did not. A gain or a wait of all runs says nothing about the hits.
func inheritedByLeaderHits(ofAllRuns index.Change) index.Change {
	ofAllRuns.BetterFor = 0
	ofAllRuns.Waiting = false
	ofAllRuns.FirstNights = nil
	return ofAllRuns
}
