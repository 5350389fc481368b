package numbers

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// PlaceStale sets which member answered the oldest stale read. It also sets the number and the greatest age of the
// stale reads before any fault.
func (r *Reading) PlaceStale(stale *results.StaleReads) {
	var oldest, oldestBefore time.Duration
	check.EachStale(r.H, func(o *history.Op, age time.Duration) {
		if age > oldest {
			oldest = age
			stale.Member = o.Member
		}
		if o.Return < r.FaultFrom {
			stale.Before = stale.Before + 1
			oldestBefore = max(oldestBefore, age)
		}
	})
	stale.OldestBefore = human.Millis(oldestBefore)
}

// LostRevocations counts the acknowledged lease revocations that were lost because the cluster was rebuilt from an
// older state.
func (r *record) LostRevocations() (n int) {
	var rebuilds []history.Event
	for _, e := range r.H.Events {
		if e.Kind == history.Salvaged {
			rebuilds = append(rebuilds, e)
		}
	}
	if len(rebuilds) == 0 {
		return 0
	}
	for _, o := range r.H.In(history.Load) {
		undone := func(e history.Event) bool { return o.Return <= e.At && o.Store > e.Salvaged() }
		if o.Verb == history.Revoke && o.Outcome == history.OK && slices.ContainsFunc(rebuilds, undone) {
			n++
		}
	}
	return n
}

// Forgotten returns the members that, during the load, reported a key as missing after they had returned a value for
// it.
func (r *record) Forgotten() (all []results.Forgotten) {
	byMember := map[string]results.Forgotten{}
	counted := map[[2]string]bool{}
	for _, o := range readsOfLostKeys(r.H) {
		f := byMember[o.Member]
		at := r.Since(o.Return)
		if f.Reads == 0 {
			f.Member = o.Member
			f.At[0] = at
		}
		f.Reads++
		if key := [2]string{o.Member, o.Key}; !counted[key] {
			counted[key] = true
			f.Keys++
		}
		f.At = [2]float64{min(f.At[0], at), max(f.At[1], at)}
		byMember[o.Member] = f
	}
	for _, member := range slices.SortedFunc(maps.Keys(byMember), link.CompareHosts) {
		all = append(all, byMember[member])
	}
	return all
}

// readsOfLostKeys returns the reads of the load that found no value at a member that had returned one before. It omits
// keys that were deleted or had a lease.
func readsOfLostKeys(h *history.History) (reads []history.Op) {
	firstValue := map[[2]string]time.Duration{} // by member and key: when it first answered with a value
	deletable := map[string]bool{}
	for _, o := range h.Each() {
		key := [2]string{o.Member, o.Key}
		since, hadValue := firstValue[key]
		observed := o.Outcome == history.OK && o.Member != "" && !o.Unobserved
		emptyRead := o.Kind == history.Read && o.Value == "" && o.Version == 0
		switch {
		case o.Delete || o.Lease != 0:
			deletable[o.Key] = true
		case !observed || o.Txn != nil || o.Verb != history.Data:
		case o.Value != "" && (!hadValue || o.Return < since):
			firstValue[key] = o.Return
		case emptyRead && o.Stage == history.Load && hadValue && since < o.Call:
			reads = append(reads, *o)
		}
	}
	return slices.DeleteFunc(reads, func(o history.Op) bool { return deletable[o.Key] })
}
