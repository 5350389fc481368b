package crashstates

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// durable reports whether the operation is an acknowledged write that changed keys, so that the store must have it
// after a power cut. Leases have no place in its account, and a transaction may have changed nothing.
func durable(o *reckon.Op) bool {
	return o.Kind == history.Write && o.Outcome == history.OK && o.Verb == history.Data && o.Revision != 0
}

// An account has a store's changes by their revision.
type account map[int64][]history.Change

// lacks returns what the account does not have of a durable write; "" where it has all of it.
func (a account) lacks(o *reckon.Op) string {
	switch {
	case o.Txn == nil && o.Delete:
		return a.lacksAction(o.Revision, history.Action{Do: history.Delete, Key: o.Key}, 1)
	case o.Txn == nil:
		return a.lacksAction(o.Revision, history.Action{Do: history.Put, Key: o.Key, Value: o.Value}, 0)
	}
	for i, action := range o.Txn.Taken() {
		deleted := int64(0)
		if i < len(o.Txn.Answers) {
			deleted = o.Txn.Answers[i].Count
		}
		if missing := a.lacksAction(o.Revision, action, deleted); missing != "" {
			return missing
		}
	}
	return ""
}

// lacksAction is lacks for one action, which deleted so many keys.
func (a account) lacksAction(revision int64, action history.Action, deleted int64) string {
	for _, c := range a[revision] {
		this := c.Key == action.Key || action.Prefix && strings.HasPrefix(c.Key, action.Key)
		switch {
		case !this:
		case c.Deleted:
			deleted--
		case action.Do == history.Put && c.Value == history.Abridge(action.Value), action.Do == history.Append:
			return "" // what was appended to has its own revision
		}
	}
	switch {
	case action.Do == history.Delete && deleted > 0:
		return fmt.Sprintf("the deletion of key %s at revision %d", action.Key, revision)
	case action.Do == history.Put || action.Do == history.Append:
		return fmt.Sprintf("key %s = %s at revision %d", action.Key, action.Value, revision)
	}
	return ""
}
