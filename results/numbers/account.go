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
	if len(unknown)+len(serializable) == 0 || len(r.H.Changes) == 0 || r.wasRebuilt() {
		return nil, nil
	}
	a := r.indexChanges()
	return r.lateWrites(a, unknown), r.staleReads(a, serializable)
}

// wasRebuilt reports whether the cluster was rebuilt during the run, and so reused revisions.
func (r *Reading) wasRebuilt() bool {
	return slices.ContainsFunc(r.H.Events, func(e history.Event) bool { return e.Kind == history.Salvaged })
}

// changesByKey holds the changes of each key, in revision order.
type changesByKey map[string][]change

type change struct {
	*history.Change
	by *history.Row // the operation, if it was acknowledged
}

func (r *Reading) indexChanges() changesByKey {
	acknowledged := map[int64]*history.Row{}
	for i, o := range r.H.Rows() {
		if o.Outcome == history.OK && o.Wrote() {
			revision, _, _ := r.H.Revisions(i)
			acknowledged[revision] = o
		}
	}
	a := changesByKey{}
	for i := range r.H.Changes {
		c := &r.H.Changes[i]
		a[c.Key] = append(a[c.Key], change{c, acknowledged[c.Revision]})
	}
	return a
}

// lateWrites counts the writes with an unknown outcome that took effect late: after an acknowledged write that was
// called when their client had already given up. Only a value identifies the writer, so deletions are not counted.
// Conditional writes, such as fenced ones, are not blind and are not counted either.
func (r *Reading) lateWrites(a changesByKey, unknown []int) *results.LateWrites {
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

// staleReads counts the reads whose member lacked a change to the key that was acknowledged before the call.
func (r *Reading) staleReads(a changesByKey, reads []int) *results.StaleReads {
	stale := results.StaleReads{Of: len(reads)}
	for _, i := range reads {
		o, oldest := r.H.At(i), time.Duration(0)
		changes := a[o.Key]
		for _, c := range changes[sort.Search(len(changes), func(i int) bool { return changes[i].Revision > o.Store }):] {
			if o.Store == 0 || (c.by != nil && c.by.Call > o.Call) { // all later ones took effect after the call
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
