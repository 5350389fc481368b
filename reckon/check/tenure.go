package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A tenure lasts from when a leader was first observed until another leader or another term was. It keeps the
// operations that show how long the store stayed at a revision: each was called later than all others with the same or
// a lower revision.
type tenure struct {
	from, to  time.Duration
	vacant    bool // no leader was observed, though there may have been one
	witnesses []*history.Op
}

// tenures are those of a run, in order. A store without a leader has a single one.
type tenures []tenure

// leaderDetectionLag is how long a member may be leader before that is observed.
const leaderDetectionLag = time.Second

// tenuresOf returns the run's tenures, each with the operations that isWitness accepts and that certainly ran within it.
func tenuresOf(in Recording, isWitness func(*history.Op) bool) tenures {
	all := tenures{{}}
	for _, e := range in.Events() {
		if e.Kind == history.Leads {
			all[len(all)-1].to = e.At
			all = append(all, tenure{from: e.At, vacant: e.Subject == ""})
		}
	}
	all[len(all)-1].to = time.Duration(afterAll)
	for _, o := range in.Ops() {
		if !isWitness(o) {
			continue
		}
		i, found := slices.BinarySearchFunc(all, o.Call, func(t tenure, at time.Duration) int {
			return cmp.Compare(t.from, at)
		})
		if !found {
			i--
		}
		if i >= 0 && !all[i].vacant && o.Return < all[i].to-leaderDetectionLag {
			all[i].addOp(o)
		}
	}
	return all
}

// hasCurrentRevision reports whether the operation's answer has a revision that was current after its call.
func hasCurrentRevision(o *history.Op) bool {
	return o.Outcome == history.OK && o.Store != 0 && !answeredLocally(o)
}

// wentThroughLog reports whether the operation has a current revision, and was an entry in the store's log. etcd
// answers a transaction that changed nothing like a read, if neither of its branches writes.
func wentThroughLog(o *history.Op) bool {
	return hasCurrentRevision(o) && (o.Wrote() || o.Verb == history.Grant || o.Verb == history.Revoke)
}

// addOp adds o as a witness, unless a witness with the same or a lower store revision was called at the same time or
// later. It removes the witnesses that o supersedes.
func (t *tenure) addOp(o *history.Op) {
	from := t.countBelow(o.Store + 1)
	if from > 0 && t.witnesses[from-1].Call >= o.Call {
		return
	}
	to := from
	for to < len(t.witnesses) && t.witnesses[to].Call <= o.Call {
		to++
	}
	if from > 0 && t.witnesses[from-1].Store == o.Store {
		from--
	}
	t.witnesses = slices.Replace(t.witnesses, from, to, o)
}

// countBelow returns the number of witnesses whose store revision is less than revision.
func (t *tenure) countBelow(revision int64) int {
	n, _ := slices.BinarySearchFunc(t.witnesses, revision, func(o *history.Op, r int64) int {
		return cmp.Compare(o.Store, r)
	})
	return n
}

// lastBelow returns the most recently called witness whose store revision is less than revision, or nil.
func (t *tenure) lastBelow(revision int64) *history.Op {
	if n := t.countBelow(revision); n > 0 {
		return t.witnesses[n-1]
	}
	return nil
}
