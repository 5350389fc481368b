package numbers

import (
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// Allowed returns two anomalies that etcd permits: writes that took effect after their clients had timed out, and stale
// serializable reads. Each is nil if there were none, or if the store's history cannot show them.
func (r *record) Allowed() (*results.LateWrites, *results.StaleReads) {
	var unknown, serializable []int
	for i, o := range r.H.Rows() {
		isSerializable := o.Serializable() || (r.Info.Raft && r.isLocalRead(o)) // only Raft orders all revisions
		switch {
		case o.Stage != history.Load:
		case o.Outcome == history.Unknown:
			unknown = append(unknown, i)
		case o.Outcome == history.OK && isSerializable && o.Plain() && !o.Unobserved():
			serializable = append(serializable, i)
		}
	}
	if len(unknown)+len(serializable) == 0 || len(r.H.Changes) == 0 || wasRebuilt(r.H) {
		return nil, nil
	}
	byKey := indexChanges(r.H)
	return lateWrites(r.H, byKey, unknown), staleReads(r.H, byKey, serializable)
}

// wasRebuilt reports whether the cluster was rebuilt during the run, and so reused revisions.
func wasRebuilt(h *history.History) bool {
	return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Salvaged })
}

// changesByKey holds the changes of each key, in revision order.
type changesByKey map[string][]change

type change struct {
	*history.Change
	by *history.Row // the operation that made the change; nil unless it was acknowledged
}

func indexChanges(h *history.History) changesByKey {
	acknowledged := map[int64]*history.Row{}
	for i, o := range h.Rows() {
		if o.Outcome == history.OK && o.Wrote() {
			revision, _, _ := h.Revisions(i)
			acknowledged[revision] = o
		}
	}
	byKey := changesByKey{}
	for i := range h.Changes {
		c := &h.Changes[i]
		byKey[c.Key] = append(byKey[c.Key], change{c, acknowledged[c.Revision]})
	}
	return byKey
}

// lateWrites counts the writes with an unknown outcome that took effect late: after an acknowledged write that was
// called when their client had already given up. Only a value identifies the writer, so deletions are not counted.
// Conditional writes, such as fenced ones, are not blind and are not counted either.
func lateWrites(h *history.History, byKey changesByKey, unknown []int) *results.LateWrites {
	puts := map[[2]string]time.Duration{} // by key and value: when the client gave up
	for _, i := range unknown {
		switch o := h.At(i); {
		case o.Verb != history.Data:
		case o.Txn == nil:
			puts[[2]string{o.Key, o.Value}] = o.Return
		case len(o.Txn.If) == 0:
			for _, action := range o.Txn.Then {
				puts[[2]string{action.Key, action.Value}] = o.Return
			}
		}
	}
	gaveUp := map[int64]time.Duration{} // by revision: when the client gave up
	for _, c := range h.Changes {
		if at, ok := puts[[2]string{c.Key, c.Value}]; ok && c.Value != "" {
			gaveUp[c.Revision] = at
		}
	}
	late := map[int64]bool{}
	remain := 0
	for _, changes := range byKey {
		newest := time.Duration(0) // the latest call among the acknowledged writes so far
		for i, c := range changes {
			if c.by != nil {
				newest = max(newest, c.by.Call)
			} else if at, known := gaveUp[c.Revision]; known && at < newest {
				late[c.Revision] = true
				if i == len(changes)-1 {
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
func staleReads(h *history.History, byKey changesByKey, reads []int) *results.StaleReads {
	stale := results.StaleReads{Of: len(reads)}
	for _, i := range reads {
		o := h.At(i)
		oldest := time.Duration(0)
		changes := byKey[o.Key]
		firstMissed := sort.Search(len(changes), func(i int) bool { return changes[i].Revision > o.Store })
		for _, c := range changes[firstMissed:] {
			if o.Store == 0 || (c.by != nil && c.by.Call > o.Call) { // all later ones took effect after the call
				break
			}
			if c.by != nil {
				oldest = max(oldest, o.Call-c.by.Return)
			}
		}
		if oldest > 0 {
			stale.N = stale.N + 1
			stale.Oldest = max(stale.Oldest, human.Millis(oldest))
		}
	}
	if stale.N == 0 {
		return nil
	}
	return &stale
}
