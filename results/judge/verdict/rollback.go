package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// wasRolledBack reports whether an observed cluster answered at a lower revision than it had before the request. An
// expired lease removes the run's keys, but it cannot lower a revision. So the loss of the keys is no excuse then.
func (r reading) wasRolledBack() bool {
	if !r.Info.Elsewhere {
		return false
	}
	type answer struct {
		at       time.Duration
		revision int64
	}
	var calls, returns []answer
	for _, o := range r.H.Each() {
		if o.Outcome == history.OK && o.Verb == history.Data && o.Store != 0 && !r.mayBeStale(o) {
			calls = append(calls, answer{o.Call, o.Store})
			returns = append(returns, answer{o.Return, o.Store})
		}
	}
	byTime := func(a, b answer) int { return cmp.Compare(a.at, b.at) }
	slices.SortFunc(calls, byTime)
	slices.SortFunc(returns, byTime)
	var newest int64
	for _, call := range calls {
		for ; len(returns) > 0 && returns[0].at < call.at; returns = returns[1:] {
			newest = max(newest, returns[0].revision)
		}
		if call.revision < newest {
			return true
		}
	}
	return false
}

// mayBeStale reports whether a member may answer the operation from its own state.
func (r reading) mayBeStale(o *history.Op) bool {
	plainRead := o.Kind == history.Read && (o.Txn == nil || o.Txn.IsRange())
	return o.Serializable || (plainRead && r.Info.LocalReads)
}
