package answers

import (
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// never is the time of something that nobody saw.
const never = time.Duration(math.MaxInt64)

// knownTimes holds when a client first got each revision, or a newer one. The store had reached it by then.
type knownTimes struct {
	revisions []int64 // those of the history, and one that stands for all later ones
	times     []time.Duration
}

// readKnownTimes reads the revisions of the workers' answers, and of the load's operations.
func readKnownTimes(in Input, log *changeLog) (knownTimes, error) {
	k := knownTimes{revisions: append(slices.Clip(log.revisions), log.last+1)}
	k.times = slices.Repeat([]time.Duration{never}, len(k.revisions))
	learn := func(revision int64, at time.Duration) {
		if n, _ := slices.BinarySearch(k.revisions, revision+1); n > 0 {
			k.times[n-1] = min(k.times[n-1], at)
		}
	}
	for _, o := range in.Ops() {
		if in.OneClock && o.Outcome == history.OK {
			learn(o.Store, o.Return)
		}
	}
	err := in.Answers(func(a *Answer) { learn(a.Store, a.Return) })
	for i := len(k.times) - 2; i >= 0; i-- {
		k.times[i] = min(k.times[i], k.times[i+1])
	}
	return k, err
}

// at returns when a client first got the revision or a newer one.
func (k knownTimes) at(revision int64) time.Duration {
	if i, _ := slices.BinarySearch(k.revisions, revision); i < len(k.times) {
		return k.times[i]
	}
	return never
}
