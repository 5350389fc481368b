package check

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// An unackedWrite is a write that failed or whose outcome is unknown.
type unackedWrite struct {
	history.Op
	place int32
	found int64 // the revision at which it took effect; 0: none is known
}

// unackedWrites indexes the unacknowledged writes of a history.
type unackedWrites struct {
	author         map[string]*unackedWrite   // by value
	open           map[string][]*unackedWrite // of unknown outcome, by the keys that they may change
	prefixes       []*unackedWrite            // those that may delete all keys with a prefix
	unknown, found int
}

func newUnackedWrites() unackedWrites {
	return unackedWrites{author: map[string]*unackedWrite{}, open: map[string][]*unackedWrite{}}
}

// add adds an unacknowledged write. If an earlier one wrote the same value, add returns that one.
func (u *unackedWrites) add(o *history.Op, place int32) (twice *unackedWrite) {
	w := &unackedWrite{Op: *o, place: place}
	for _, v := range putsOf(o) {
		if twice = u.author[v]; twice != nil {
			return twice
		}
		u.author[v] = w
	}
	if o.Outcome != history.Unknown {
		return nil
	}
	u.unknown++
	if o.Txn == nil {
		u.open[o.Key] = append(u.open[o.Key], w)
		return nil
	}
	for _, a := range slices.Concat(o.Txn.Then, o.Txn.Else) {
		switch {
		case a.Do == history.Get:
		case a.Prefix:
			u.prefixes = append(u.prefixes, w)
		default:
			u.open[a.Key] = append(u.open[a.Key], w)
		}
	}
	return nil
}

// writerOf returns the unacknowledged write of the value, or nil.
func (u *unackedWrites) writerOf(value string) *unackedWrite {
	if w := u.author[value[strings.LastIndexByte(value, ' ')+1:]]; w != nil { // a list's last element
		return w
	}
	return u.author[value]
}

// mayHaveChanged reports whether a write of unknown outcome and unknown revision may have changed the key before the
// given time. If prefix is set, any key with that prefix counts.
func (u *unackedWrites) mayHaveChanged(key string, prefix bool, before time.Duration) bool {
	open := func(w *unackedWrite) bool { return w.found == 0 && w.Call <= before }
	if slices.ContainsFunc(u.open[key], open) || slices.ContainsFunc(u.prefixes, func(w *unackedWrite) bool { return open(w) && mayWrite(&w.Op, key, prefix) }) {
		return true
	}
	if prefix {
		for k, all := range u.open {
			if strings.HasPrefix(k, key) && slices.ContainsFunc(all, open) {
				return true
			}
		}
	}
	return false
}

// matchingDeletion returns a deletion of unknown outcome that explains the change; nil where there is none.
func (u *unackedWrites) matchingDeletion(c *history.Change) *unackedWrite {
	for _, all := range [][]*unackedWrite{u.open[c.Key], u.prefixes} {
		for _, w := range all {
			if (w.found == 0 || w.found == c.Revision) && len(putsOf(&w.Op)) == 0 && mayWrite(&w.Op, c.Key, false) {
				return w
			}
		}
	}
	return nil
}

// setRevision records the revision at which the write took effect.
func (u *unackedWrites) setRevision(w *unackedWrite, revision int64) {
	if w.found == 0 {
		u.found++
	}
	w.found = revision
}

// markSeen records that a response showed the value of an unacknowledged write, so its effect on the key is known.
func (u *unackedWrites) markSeen(key, value string) {
	if w := u.writerOf(value); w != nil {
		u.open[key] = slices.DeleteFunc(u.open[key], func(x *unackedWrite) bool { return x == w })
	}
}

// putsOf returns the values that the write may leave in the store.
func putsOf(o *history.Op) (values []string) {
	if o.Txn == nil {
		if !o.Delete {
			values = append(values, history.Abridge(o.Value))
		}
		return values
	}
	for _, actions := range [][]history.Action{o.Txn.Then, o.Txn.Else} {
		for i := range actions {
			if actions[i].Do == history.Put || actions[i].Do == history.Append {
				values = append(values, history.Abridge(actions[i].Value))
			}
		}
	}
	return values
}

// mayWrite reports whether the operation may change the key, or one that begins with it.
func mayWrite(o *history.Op, key string, prefix bool) bool {
	if o.Txn == nil {
		return o.Key == key || (prefix && strings.HasPrefix(o.Key, key))
	}
	about := func(a history.Action) bool {
		return a.Do != history.Get && (a.Key == key || (a.Prefix && strings.HasPrefix(key, a.Key)) || (prefix && strings.HasPrefix(a.Key, key)))
	}
	return slices.ContainsFunc(o.Txn.Then, about) || slices.ContainsFunc(o.Txn.Else, about)
}
