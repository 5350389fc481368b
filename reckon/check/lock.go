package check

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// LockTTL is the time to live, in seconds, that a client requests for the lease of its lock key. It is the minimum that
// etcd grants with the usual election timeout. With a longer timeout, etcd grants more.
const LockTTL = 2

// Lock checks locks against the store's change log. At each revision a lock belongs to the client with the oldest
// existing key in it (etcd's recipe). A write fenced by that key must not take effect at any other time. An unfenced
// write must not take effect before its client's key is in the lock, or while an older key is: its client was then told
// that it holds another client's lock. No client may lose its key within LockTTL. Unfenced writes that took effect
// after the key expired are only counted, because that is the risk of not fencing and no fault of the store.
func Lock(h *history.History) Result {
	l := lockChecker{ledgerHistory: withLedger(h), waiting: map[string][]string{}, entered: map[string]int64{}}
	l.all = l.begun && eventOf(h, history.Salvaged) == nil
	return l.judge().withName("lock")
}

type lockChecker struct {
	paused int // late writes whose client was paused on purpose
	ledgerHistory
	all     bool                // the change log has every key that was in a lock
	waiting map[string][]string // by lock: the keys in it, the oldest first
	entered map[string]int64    // by key: the revision at which it came

	fenced, unfenced, late, refused int
}

func (l *lockChecker) judge() Result {
	if len(l.account) == 0 {
		return nothingToJudge("the store's own account of its changes is not on record")
	}
	held := map[int64]*history.Op{} // by revision: writes under a lock
	for i := range l.h.Ops {
		o := &l.h.Ops[i]
		switch {
		case o.Lock == "" || o.Outcome != history.OK:
		case o.Revision != 0:
			held[o.Revision] = o
		case o.Txn != nil:
			if r := l.checkLostLock(o); r != nil {
				return *r
			}
			l.refused++
		}
	}
	for _, c := range l.account {
		if o := held[c.Revision]; o != nil {
			delete(held, c.Revision)
			if r := l.checkWrite(o); r != nil {
				return *r
			}
		}
		if strings.HasPrefix(c.Key, history.LockPrefix) {
			l.applyChange(&c)
		}
	}
	if l.fenced == 0 {
		return nothingToJudge("no fenced write took effect")
	}
	r := Result{Verdict: Valid, Detail: fmt.Sprintf("%s by holders of the locks alone. "+
		"Of clients that had lost their lock, the fence refused %s; of those acknowledged without a fence, %d of %d took effect too late",
		count(l.fenced, "fenced write"), count(l.refused, "write"), l.late, l.late+l.unfenced)}
	if l.late > 0 {
		r.Unfenced = &Unfenced{Writes: l.late + l.unfenced, Late: l.late, Paused: l.paused}
	}
	return r
}

// checkWrite checks a write under a lock against the lock's holder at the write's revision.
func (l *lockChecker) checkWrite(o *history.Op) *Result {
	holder := "nobody"
	if keys := l.waiting[lockOf(o.Lock)]; len(keys) > 0 {
		holder = keys[0]
	}
	took := fmt.Sprintf("%s took effect at revision %d", opName(o), o.Revision)
	switch own, older := l.entered[o.Lock], l.entered[holder]; {
	case o.Txn != nil && holder != o.Lock:
		return violation(fmt.Sprintf("%s as that of the lock's holder, which was %s", took, holder), *o)
	case o.Txn != nil:
		l.fenced++
	case holder == o.Lock:
		l.unfenced++
	case older != 0 && older < own:
		return violation(fmt.Sprintf("%s under the lock's key %s, while the lock was held by the older key %s",
			took, o.Lock, holder), *o)
	case own == 0 && l.all:
		return violation(fmt.Sprintf("%s under the lock's key %s, which had never been in the lock", took, o.Lock), *o)
	default:
		if l.late++; o.Paused > 0 {
			l.paused++
		}
		return l.checkLostLock(o)
	}
	return nil
}

// checkLostLock checks that an operation that had lost its lock took at least LockTTL. Its lease was granted after its
// call.
func (l *lockChecker) checkLostLock(o *history.Op) *Result {
	if !l.all || o.Return-o.Call >= LockTTL*time.Second {
		return nil
	}
	return violation(fmt.Sprintf("%s had lost the lock's key %s %s after it was called, within its time to live of %d s",
		opName(o), o.Lock, formatDuration(o.Return-o.Call), LockTTL), *o)
}

// applyChange updates the queue of a lock's keys. The oldest key is the holder's.
func (l *lockChecker) applyChange(c *history.Change) {
	lock := lockOf(c.Key)
	switch {
	case c.Deleted:
		l.waiting[lock] = slices.DeleteFunc(l.waiting[lock], func(key string) bool { return key == c.Key })
	case c.Version == 1:
		l.waiting[lock], l.entered[c.Key] = append(l.waiting[lock], c.Key), c.Revision
	}
}

// lockOf returns the lock in which the key is.
func lockOf(key string) string {
	if i := strings.LastIndexByte(key, '/'); i >= 0 {
		return key[:i]
	}
	return key
}
