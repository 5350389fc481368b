package nemesis

import (
	"errors"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// A failed injection is retried after retryAfter election timeouts, for up to retryFor election timeouts. A cluster
// that can elect a leader has done so by then.
const (
	retryAfter = 0.25
	retryFor   = 20
)

// An agenda decides which snapshot of the cluster each injection sees, and how long it is retried. It has no side
// effects.
type agenda struct {
	timeout time.Duration // election timeout
	target  Target

	mu        sync.Mutex
	snapshots map[time.Duration]sharedSnapshot // by planned instant
}

// A sharedSnapshot is the snapshot seen by the injections that were due at one instant.
type sharedSnapshot struct {
	due time.Duration
	*clusterstate.Snapshot
}

// snapshotFor returns the snapshot shared by all injections planned for the same instant. It takes a new one if due
// differs from theirs by half an election timeout or more, because a follower may lose its leader in that time.
func (a *agenda) snapshotFor(planned, due time.Duration) *clusterstate.Snapshot {
	a.mu.Lock()
	defer a.mu.Unlock()
	if s, ok := a.snapshots[planned]; ok && (s.due-due).Abs() < a.timeout/2 {
		return s.Snapshot
	}
	if a.snapshots == nil {
		a.snapshots = map[time.Duration]sharedSnapshot{}
	}
	a.snapshots[planned] = sharedSnapshot{due, a.target.TakeSnapshot()}
	return a.snapshots[planned].Snapshot
}

// snapshotAfter returns the snapshot for retrying an injection that failed with err. It shows the current state, since
// the obstacle may have passed. It keeps the leader of the earlier snapshot and that node's state, unless there was no
// leader or it was already dead.
func (a *agenda) snapshotAfter(earlier *clusterstate.Snapshot, err error) *clusterstate.Snapshot {
	now := a.target.TakeSnapshot()
	leader := earlier.Leader()
	if leader != "" && earlier.State(leader) != reckon.Dead && !errors.Is(err, reckon.ErrNoLeader) {
		now.KeepLeader(earlier)
	}
	return now
}

// retryDeadline returns when retries of an injection stop. That is no later than its planned heal, since a later
// injection would be a different fault.
func (a *agenda) retryDeadline(s plan.Injection, due time.Duration) time.Duration {
	return due + min(retryFor*a.timeout, s.To-s.From)
}

// nextTry returns when to retry an injection that has just failed.
func (a *agenda) nextTry(now time.Duration) time.Duration {
	return now + time.Duration(retryAfter*float64(a.timeout))
}

// Queues groups injections by queue. The injections of one queue run in sequence.
func Queues(injections []plan.Injection) map[string][]plan.Injection {
	all := map[string][]plan.Injection{}
	for _, s := range injections {
		all[s.Queue] = append(all[s.Queue], s)
	}
	return all
}
