package resultstest

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// countLostWrites counts acknowledged writes that the store lost: by its own account or, where it keeps none, by the final
// reads.
func (rc *recount) countLostWrites() int {
	if len(rc.h.Changes) == 0 {
		return rc.countAckedWrites(rc.lacksFinalValue)
	}
	return rc.countUnloggedWrites()
}

// lostRevocations counts the revocations that were acknowledged before a cluster was made again from an older revision.
func (rc *recount) lostRevocations() int {
	lost := map[*history.Op]bool{}
	for _, e := range rc.h.Events {
		for _, o := range rc.load {
			revoked := o.Verb == history.Revoke && o.Outcome == history.OK
			if e.Kind == history.Salvaged && revoked && e.At >= o.Return && e.Salvaged() < o.Store {
				lost[o] = true
			}
		}
	}
	return len(lost)
}

// acknowledgedBy wants each lost key to have a write that one of the members acknowledged in the time, and that the store
// does not have.
func (rc *recount) acknowledgedBy(l results.LostWrites) {
	for _, key := range l.Keys {
		rc.same("a lost write of "+key+" is where and when it is said to be", true, rc.countAckedWrites(func(o *history.Op) bool {
			then := l.At[0]-1e-6 <= rc.seconds(o.Return) && rc.seconds(o.Return) <= l.At[1]+1e-6
			return o.Key == key && then && slices.Contains(l.By, o.Member) && (len(rc.h.Changes) > 0 || rc.lacksFinalValue(o))
		}) > 0)
	}
}

// staleReads counts reads that answered what had been overwritten, by an acknowledged write, before they were called:
// every write that the answer may be of had been acknowledged before that one was called. Keys that
// transactions write, and serializable reads beside them, are those of another workload, whose check counts none.
// It also returns how many of them came before any fault, and their members.
func (rc *recount) staleReads() (n, early int, by map[string]bool) {
	by = map[string]bool{}
	writes := map[string][]*history.Op{}
	for i := range rc.h.Ops {
		if o := &rc.h.Ops[i]; o.Kind == history.Write && o.Outcome != history.Failed && o.Stage != history.Probing {
			writes[o.Key] = append(writes[o.Key], o)
		}
	}
	transactions := false
	for i := range rc.h.Ops {
		if txn := rc.h.Ops[i].Txn; txn != nil {
			transactions = true
			for _, a := range slices.Concat(txn.Then, txn.Else) {
				maps.DeleteFunc(writes, func(key string, _ []*history.Op) bool {
					return a.Do != history.Get && (key == a.Key || a.Prefix && strings.HasPrefix(key, a.Key))
				})
			}
		}
	}
	for _, read := range rc.load {
		if read.Kind != history.Read || read.Outcome != history.OK || read.Unobserved || read.Txn != nil {
			continue
		}
		written := time.Duration(-1)
		known := read.Value == "" // keys begin absent
		for _, w := range writes[read.Key] {
			if w.Value != read.Value || w.Call > read.Return {
				continue
			}
			if written, known = max(written, w.Return), true; w.Outcome != history.OK {
				written = never
			}
		}
		if known && !(transactions && read.Serializable) && slices.ContainsFunc(writes[read.Key], func(w *history.Op) bool {
			return w.Outcome == history.OK && w.Return < read.Call && written < w.Call
		}) {
			if n, by[read.Member] = n+1, true; rc.faulty && read.Return < rc.injectedAt {
				early++
			}
		}
	}
	return n, early, by
}

// countAckedWrites counts the acknowledged writes of all stages but probes that fit.
func (rc *recount) countAckedWrites(fits func(*history.Op) bool) (n int) {
	for i := range rc.h.Ops {
		if o := &rc.h.Ops[i]; acknowledgedWrite(o) && o.Stage != history.Probing && fits(o) {
			n++
		}
	}
	return n
}

// lastAnswers returns what each member answered last when its key was read in the end.
func (rc *recount) lastAnswers(key string) map[string]string {
	by := map[string]string{}
	for i := range rc.h.Ops {
		if o := &rc.h.Ops[i]; o.Stage == history.Final && o.Kind == history.Read && o.Outcome == history.OK && o.Key == key {
			by[o.Client] = o.Value
		}
	}
	return by
}

// lacksFinalValue reports whether a member has nothing in the end that no deletion explains, or what had been written before
// the write was called.
func (rc *recount) lacksFinalValue(w *history.Op) bool {
	for _, value := range rc.lastAnswers(w.Key) {
		deletes := func(o history.Op) bool {
			return o.Key == w.Key && o.Delete && (o.Outcome == history.Unknown || o.Outcome == history.OK && o.Return >= w.Call)
		}
		if value == "" {
			if !slices.ContainsFunc(rc.h.Ops, deletes) {
				return true
			}
			continue
		}
		for i := range rc.h.Ops {
			o := &rc.h.Ops[i]
			if o.Key == w.Key && o.Value == value && acknowledgedWrite(o) && o.Return < w.Call {
				return true
			}
		}
	}
	return false
}
