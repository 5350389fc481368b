package rules

import (
	"slices"
	"time"
)

// minStall is the shortest time between two snapshots that shows that etcd or the machine stood still.
const minStall = 3 * time.Second

// stalls finds the stalls that may have cost the application something.
type stalls struct {
	lastSnapshot time.Duration
	held         int // lasting keys and watches at that time

	length, end time.Duration // of the last stall
	costly      time.Duration // the longest one that a loss followed
	costlyFrom  time.Duration // when the last such stall began
}

func (s *stalls) addSnapshot(held int, at time.Duration) {
	if gap := at - s.lastSnapshot; s.lastSnapshot > 0 && gap >= minStall {
		s.length = gap
		s.end = at
	}
	if held < s.held && at < s.end+drillLasting {
		s.costly = max(s.costly, s.length)
		s.costlyFrom = s.end - s.length
	}
	s.lastSnapshot = at
	s.held = held
}

// Stall returns the longest time in which etcd did not answer, and soon after which a key or a watch went. It is 0 in
// an undisturbed run without faults.
func (t *Tracker) Stall() time.Duration { return t.stalls.costly }

// FollowsStall reports whether all the losses came after the faults, when etcd stood still again.
func (t *Tracker) FollowsStall(lost []*Loss) bool {
	isEarlier := func(l *Loss) bool { return l.Since > 0 && l.Since < t.Since() }
	return t.stalls.costlyFrom >= t.Since() && !slices.ContainsFunc(lost, isEarlier)
}
