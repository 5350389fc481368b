package baseline

import (
	"slices"

	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/matrix/index"
)

// withLeaderHits adds a test of the hits on the leader for each measure that shows a failover. A random target is
// mostly a follower, and those runs would outvote a longer election.
func withLeaderHits(tests []test) (all []test) {
	for _, t := range tests {
		all = append(all, t)
		if t.measure.ShowsFailover() {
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

func sparedLeader(run compare.Run) bool {
	isHit, isRandom := run.Conditions().HitLeader()
	return !isHit || !isRandom
}

// inheritedByLeaderHits returns the change of a night that did not test its hits on the leader apart, as older releases
// did not. A gain or a wait of all runs says nothing about the hits.
func inheritedByLeaderHits(ofAllRuns index.Change) index.Change {
	ofAllRuns.BetterFor = 0
	ofAllRuns.Waiting = false
	return ofAllRuns
}
