package numbers

import (
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// Allowed returns two anomalies that etcd permits: writes that took effect after their clients had timed out, and stale
// serializable reads. Each is nil if there were none, or if the store's history cannot show them.
func (r *Reading) Allowed() (*results.LateWrites, *results.StaleReads) {
	var unknown, serializable []int
	for i, o := range r.H.Rows() {
		switch {
		case o.Stage != history.Load:
		case o.Outcome == history.Unknown:
			unknown = append(unknown, i)
		case o.Outcome == history.OK && o.Serializable() && o.Plain() && !o.Unobserved():
			serializable = append(serializable, i)
		}
	}
	if len(unknown)+len(serializable) == 0 || len(r.H.Changes) == 0 || r.salvaged() {
		return nil, nil
	}
	a := r.account()
	return r.lateWrites(a, unknown), r.staleReads(a, serializable)
}

// salvaged reports whether the cluster was rebuilt during the run, and so reused revisions.
func (r *Reading) salvaged() bool {
	return slices.ContainsFunc(r.H.Events, func(e history.Event) bool { return e.Kind == history.Salvaged })
}

// An account has the changes of each key in the order of revisions.
type account map[string][]change

type change struct {
	*history.Change
	by *history.Row // the operation, if it was acknowledged
}

func (r *Reading) account() account {
	acknowledged := map[int64]*history.Row{}
	for i, o := range r.H.Rows() {
		if o.Outcome == history.OK && o.Wrote() {
			revision, _, _ := r.H.Revisions(i)
			acknowledged[revision] = o
		}
	}
	a := account{}
	for i := range r.H.Changes {
		c := &r.H.Changes[i]
		a[c.Key] = append(a[c.Key], change{c, acknowledged[c.Revision]})
	}
	return a
}

// lateWrites counts those of the writes that took effect after an acknowledged one which was called when they had ended.
// Only a value tells who made a change, so mere deletions are missing. A write under a condition, such as a fence, is not blind.
func (r *Reading) lateWrites(a account, unknown []int) *results.LateWrites {
	puts := map[[2]string]time.Duration{} // by key and value: when the client gave up
	for _, i := range unknown {
		switch o := r.H.At(i); {
		case o.Verb != history.Data:
		case o.Txn == nil:
			puts[[2]string{o.Key, o.Value}] = o.Return
		case len(o.Txn.If) == 0:
			for _, do := range o.Txn.Then {
				puts[[2]string{do.Key, do.Value}] = o.Return
			}
		}
	}
	ended := map[int64]time.Duration{} // the same by revision
	for _, c := range r.H.Changes {
		if at, put := puts[[2]string{c.Key, c.Value}]; put && c.Value != "" {
			ended[c.Revision] = at
		}
	}
	late, remain := map[int64]bool{}, 0
	for _, changes := range a {
		newest := time.Duration(0) // call of an acknowledged write that has taken effect
		for i, c := range changes {
			if c.by != nil {
				newest = max(newest, c.by.Call)
			} else if at, known := ended[c.Revision]; known && at < newest {
				if late[c.Revision] = true; i == len(changes)-1 {
					remain++
				}
			}
		}
	}
	if len(late) == 0 {
		return nil
	}
	return &results.LateWrites{N: len(late), Remain: remain}
}

// staleReads counts those of the reads whose member lacked a change of the key that had been acknowledged before the call.
func (r *Reading) staleReads(a account, reads []int) *results.StaleReads {
	stale := results.StaleReads{Of: len(reads)}
	for _, i := range reads {
		o, oldest := r.H.At(i), time.Duration(0)
		changes := a[o.Key]
		for _, c := range changes[sort.Search(len(changes), func(i int) bool { return changes[i].Revision > o.Store }):] {
			if o.Store == 0 || c.by != nil && c.by.Call > o.Call { // all later ones took effect after the call
				break
			} else if c.by != nil {
				oldest = max(oldest, o.Call-c.by.Return)
			}
		}
		if oldest > 0 {
			stale.N, stale.Oldest = stale.N+1, max(stale.Oldest, Millis(oldest))
		}
	}
	if stale.N == 0 {
		return nil
	}
	return &stale
}
