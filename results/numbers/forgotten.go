package numbers

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// PlaceStale sets which member answered the oldest stale read. It also sets the number and the greatest age of the
// stale reads before any fault.
func (r *Reading) PlaceStale(stale *results.StaleReads) {
	var oldest, before time.Duration
	check.EachStale(r.H, func(o *history.Op, old time.Duration) {
		if old > oldest {
			oldest, stale.Member = old, o.Member
		}
		if o.Return < r.FaultFrom {
			stale.Before, before = stale.Before+1, max(before, old)
		}
	})
	stale.OldestBefore = float64(before.Microseconds()) / 1e3
}

// LostRevocations counts the acknowledged lease revocations that were lost because the cluster was rebuilt from an
// older state.
func (r *Reading) LostRevocations() (n int) {
	anew := slices.DeleteFunc(slices.Clone(r.H.Events), func(e history.Event) bool { return e.Kind != history.Salvaged })
	if len(anew) == 0 {
		return 0
	}
	for _, o := range r.H.In(history.Load) {
		undone := func(e history.Event) bool { return o.Return <= e.At && o.Store > e.Salvaged() }
		if o.Verb == history.Revoke && o.Outcome == history.OK && slices.ContainsFunc(anew, undone) {
			n++
		}
	}
	return n
}

// Forgotten returns the members that, during the load, reported a key as missing after they had returned a value for
// it.
func (r *Reading) Forgotten() (all []results.Forgotten) {
	held := map[[2]string]time.Duration{} // by member and key: when it first answered with a value
	deletable := map[string]bool{}
	var empty []history.Op
	for _, o := range r.H.Each() {
		at := [2]string{o.Member, o.Key}
		switch since, known := held[at]; {
		case o.Delete || o.Lease != 0:
			deletable[o.Key] = true
		case o.Outcome != history.OK || o.Member == "" || o.Txn != nil || o.Verb != history.Data || o.Unobserved:
		case o.Value != "" && (!known || o.Return < since):
			held[at] = o.Return
		case o.Value == "" && o.Version == 0 && o.Kind == history.Read && o.Stage == history.Load && known && since < o.Call:
			empty = append(empty, *o)
		}
	}
	by, counted := map[string]results.Forgotten{}, map[[2]string]bool{}
	for _, o := range empty {
		if deletable[o.Key] {
			continue
		}
		f, at := by[o.Member], r.Since(o.Return)
		if f.Reads++; f.Reads == 1 {
			f.Member, f.At[0] = o.Member, at
		}
		if key := [2]string{o.Member, o.Key}; !counted[key] {
			f.Keys, counted[key] = f.Keys+1, true
		}
		f.At = [2]float64{min(f.At[0], at), max(f.At[1], at)}
		by[o.Member] = f
	}
	for _, member := range slices.SortedFunc(maps.Keys(by), link.CompareHosts) {
		all = append(all, by[member])
	}
	return all
}
