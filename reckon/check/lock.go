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
	l := lockChecker{ledgerHistory: withLedger(h), queues: map[string][]string{}, createdAt: map[string]int64{}}
	l.hasAllKeys = l.coversStart && eventOf(h, history.Salvaged) == nil
	return l.judge().withName("lock")
}

// A lockChecker replays the change log, to know the holder of each lock at each revision.
type lockChecker struct {
	ledgerHistory
	hasAllKeys bool                // the change log has every key that was in a lock
	queues     map[string][]string // by lock: its keys, oldest first
	createdAt  map[string]int64    // by key: the revision at which it was created

	fenced   int // fenced writes that took effect
	refused  int // writes that the fence refused
	unfenced int // unfenced writes that took effect while their client held the lock
	late     int // unfenced writes that took effect after their client had lost the lock
	paused   int // late writes whose client was paused on purpose
}

func (l *lockChecker) judge() Result {
	if len(l.log) == 0 {
		return nothingToJudge("the store's own account of its changes is not on record")
	}
	writeAt := map[int64]*history.Op{} // by revision: writes under a lock
	for i := range l.h.Ops {
		o := &l.h.Ops[i]
		switch {
		case o.Lock == "" || o.Outcome != history.OK:
		case o.Revision != 0:
			writeAt[o.Revision] = o
		case o.Txn != nil:
			if r := l.checkLostLock(o); r != nil {
				return *r
			}
			l.refused++
		}
	}
	for _, c := range l.log {
		if o := writeAt[c.Revision]; o != nil {
			delete(writeAt, c.Revision)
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
		"Of clients that had lost their lock, the fence refused %s; "+
		"of those acknowledged without a fence, %d of %d took effect too late",
		count(l.fenced, "fenced write"), count(l.refused, "write"), l.late, l.late+l.unfenced)}
	if l.late > 0 {
		r.Unfenced = &Unfenced{Writes: l.late + l.unfenced, Late: l.late, Paused: l.paused}
	}
	return r
}

// checkWrite checks a write under a lock against the lock's holder at the write's revision.
func (l *lockChecker) checkWrite(o *history.Op) *Result {
	holder := "nobody"
	if keys := l.queues[lockOf(o.Lock)]; len(keys) > 0 {
		holder = keys[0]
	}
	effect := fmt.Sprintf("%s took effect at revision %d", opName(o), o.Revision)
	unlocked := func(detail string) *Result {
		return violation(detail, *o).
			withBrief("%s applied a write of %s, which did not hold the lock", nodeOf(o), o.Client)
	}
	switch own, older := l.createdAt[o.Lock], l.createdAt[holder]; {
	case o.Txn != nil && holder != o.Lock:
		return unlocked(fmt.Sprintf("%s as that of the lock's holder, which was %s", effect, holder))
	case o.Txn != nil:
		l.fenced++
	case holder == o.Lock:
		l.unfenced++
	case older != 0 && older < own:
		return unlocked(fmt.Sprintf("%s under the lock's key %s, while the lock was held by the older key %s",
			effect, o.Lock, holder))
	case own == 0 && l.hasAllKeys:
		return unlocked(fmt.Sprintf("%s under the lock's key %s, which had never been in the lock",
			effect, o.Lock))
	default:
		l.late++
		if o.Paused > 0 {
			l.paused++
		}
		return l.checkLostLock(o)
	}
	return nil
}

// checkLostLock checks that an operation that had lost its lock took at least LockTTL. Its lease was granted after its
// call.
func (l *lockChecker) checkLostLock(o *history.Op) *Result {
	if !l.hasAllKeys || o.Return-o.Call >= LockTTL*time.Second {
		return nil
	}
	return violation(fmt.Sprintf("%s had lost the lock's key %s %s after it was called, "+
		"within its time to live of %d s",
		opName(o), o.Lock, formatDuration(o.Return-o.Call), LockTTL), *o).
		withBrief("%s lost the lock's key %s within its time to live", o.Client, o.Lock)
}

// applyChange updates the queue of a lock's keys. The oldest key is the holder's.
func (l *lockChecker) applyChange(c *history.Change) {
	lock := lockOf(c.Key)
	switch {
	case c.Deleted:
		l.queues[lock] = slices.DeleteFunc(l.queues[lock], func(key string) bool { return key == c.Key })
	case c.Version == 1:
		l.queues[lock] = append(l.queues[lock], c.Key)
		l.createdAt[c.Key] = c.Revision
	}
}

// lockOf returns the name of the lock that the key belongs to.
func lockOf(key string) string {
	name, _, _ := strings.CutLast(key, "/")
	return name
}
