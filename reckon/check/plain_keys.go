package check

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// withPlainKeys returns the history without the operations on keys that a transaction or a lease may change. It is for
// checks that know only plain writes. Another workload of the run has such keys, and its own checks judge them.
func withPlainKeys(h *history.History) *history.History {
	changed := changedKeys{keys: map[string]bool{}, prefixes: map[string]bool{}}
	for i := range h.Ops {
		changed.add(&h.Ops[i])
	}
	if len(changed.keys)+len(changed.prefixes) == 0 {
		return h
	}
	plain := *h
	plain.Ops = slices.DeleteFunc(slices.Clone(h.Ops), func(o history.Op) bool { return changed.has(o.Key) })
	return &plain
}

// changedKeys has the keys that may change without a plain write.
type changedKeys struct{ keys, prefixes map[string]bool }

func (c changedKeys) add(o *history.Op) {
	if o.Txn == nil {
		if o.Verb == history.Data && o.Lease != 0 {
			c.keys[o.Key] = true
		}
		return
	}
	for _, a := range slices.Concat(o.Txn.Then, o.Txn.Else) {
		switch {
		case a.Do == history.Get:
		case a.Prefix:
			c.prefixes[a.Key] = true
		default:
			c.keys[a.Key] = true
		}
	}
}

func (c changedKeys) has(key string) bool {
	for n := range len(key) + 1 {
		if c.prefixes[key[:n]] {
			return true
		}
	}
	return c.keys[key]
}
