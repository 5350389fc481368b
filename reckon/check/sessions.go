package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Sessions judges the session guarantees (Terry et al. 1994) of every process, per key, by what is
// certain in real time:
//
//	read your writes     no read answers what was certainly before the process's own last
//	                     acknowledged write
//	monotonic reads      no read answers what was certainly before what the process read earlier
//	monotonic writes     the final value is none of the process's writes that it followed by
//	                     another, acknowledged one
//	writes follow reads  the final value is none that the process read before it wrote
//
// A session is pinned if one known member answered all its operations. Otherwise it is roaming. A violation in a pinned
// session is Invalid. Violations in roaming sessions are counted, and are Invalid only if strict is set.
func Sessions(h *history.History, strict bool) Result {
	return onPlainKeys(h, func(h *history.History) Result { return checkSessions(h, strict) })
}

func checkSessions(h *history.History, strict bool) Result {
	r := Result{Name: "sessions"}
	p := newValueIndex(h)
	if invalid := p.checkUniqueValues(); invalid != nil {
		return invalid.withName(r.Name)
	}
	var pinned, roaming sessionTally
	for _, s := range splitSessions(h) {
		t := &roaming
		if isPinned(s) {
			t = &pinned
		}
		t.sessions++
		p.checkSession(s, t)
	}
	r.Detail = fmt.Sprintf("pinned: %v; roaming: %v", &pinned, &roaming)
	switch {
	case pinned.total() > 0:
		r.Verdict = Invalid
		r.Evidence = pinned.evidence
	case strict && roaming.total() > 0:
		r.Verdict = Invalid
		r.Evidence = roaming.evidence
	case pinned.reads+roaming.reads == 0:
		r.Detail = nothingToJudge("no session read anything").Detail
	default:
		r.Verdict = Valid
	}
	if n := len(r.Evidence); n > 0 {
		o := &r.Evidence[n-1]
		r.withBrief("%s contradicted the session of %s on key %s", nodeOf(o), o.Client, o.Key)
	}
	return p.checkClocks(r)
}

// sessionTally counts violations.
type sessionTally struct {
	sessions, reads                                int
	ownWrites, monotonicReads, writes, followReads int
	evidence                                       []history.Op
}

func (t *sessionTally) total() int { return t.ownWrites + t.monotonicReads + t.writes + t.followReads }

func (t *sessionTally) String() string {
	if t.total() == 0 {
		return fmt.Sprintf("%s with %s, no violation", count(t.sessions, "session"), count(t.reads, "read"))
	}
	return fmt.Sprintf("%s with %s violate read your writes %d, monotonic reads %d, monotonic writes %d, "+
		"writes follow reads %d times",
		count(t.sessions, "session"), count(t.reads, "read"), t.ownWrites, t.monotonicReads, t.writes, t.followReads)
}

// add increments the counter n. The first violation's operations become the evidence, except for nil ones.
func (t *sessionTally) add(n *int, ops ...*history.Op) {
	*n++
	if t.evidence == nil {
		for _, o := range ops {
			if o != nil {
				t.evidence = append(t.evidence, *o)
			}
		}
	}
}

// splitSessions groups the operations of the load by process, each group in call order.
func splitSessions(h *history.History) (all [][]*history.Op) {
	type process struct {
		client string
		number int
	}
	at := map[process]int{}
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.Stage != history.Load {
			continue
		}
		k := process{o.Client, o.Process}
		n, ok := at[k]
		if !ok {
			n = len(all)
			at[k] = n
			all = append(all, nil)
		}
		all[n] = append(all[n], o)
	}
	for _, s := range all {
		slices.SortFunc(s, func(a, b *history.Op) int {
			return cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.Return, b.Return))
		})
	}
	return all
}

// isPinned reports whether one known member answered all acknowledged operations of the session.
func isPinned(s []*history.Op) bool {
	member := ""
	for _, o := range s {
		if o.Outcome != history.OK {
			continue
		}
		if o.Member == "" || (member != "" && o.Member != member) {
			return false
		}
		member = o.Member
	}
	return member != ""
}

// checkSession judges one process.
func (v *valueIndex) checkSession(s []*history.Op, t *sessionTally) {
	lastWrite := map[string]*history.Op{}  // by key: the session's last acknowledged write
	newestRead := map[string]*history.Op{} // by key: the session's read of the newest value
	earlier := map[string][]*history.Op{}  // by key: the writes that the session made or read before its last write
	for _, o := range s {
		if o.Outcome != history.OK {
			continue
		}
		if o.Kind == history.Write {
			if w := lastWrite[o.Key]; w != nil {
				earlier[o.Key] = append(earlier[o.Key], w)
			}
			if seen := newestRead[o.Key]; seen != nil && v.writeReadBy(seen) != nil {
				earlier[o.Key] = append(earlier[o.Key], v.writeReadBy(seen))
			}
			lastWrite[o.Key] = o
			continue
		}
		if o.Unobserved {
			continue
		}
		t.reads++
		got := v.writeReadBy(o)
		if w := lastWrite[o.Key]; w != nil && v.readIsOlder(o, got, w) {
			t.add(&t.ownWrites, w, got, o)
		}
		if seen := newestRead[o.Key]; seen != nil {
			if w := v.writeReadBy(seen); w != nil && v.readIsOlder(o, got, w) {
				t.add(&t.monotonicReads, w, seen, got, o)
				continue
			}
		}
		newestRead[o.Key] = o
	}
	v.checkFinalValues(lastWrite, earlier, t)
}

// readIsOlder reports whether the read's result is certainly older than write w. got is the write that it returned, or
// nil.
func (v *valueIndex) readIsOlder(read, got, w *history.Op) bool {
	if read.Value != "" {
		return got != nil && got != w && precedes(got, w)
	}
	if w.Value == "" {
		return false
	}
	// The read found no key. That is older than w, unless a deletion may have followed w.
	for _, i := range v.writes[read.Key] {
		d := &v.h.Ops[i]
		mayHaveDeleted := d.Value == "" && d.Outcome != history.Failed
		if mayHaveDeleted && !precedes(d, w) && d.Call < read.Return {
			return false
		}
	}
	return true
}

// checkFinalValues checks the final values against the order of the process's writes.
func (v *valueIndex) checkFinalValues(
	lastWrite map[string]*history.Op, earlier map[string][]*history.Op, t *sessionTally,
) {
	for _, key := range v.keys {
		last := lastWrite[key]
		if last == nil {
			continue
		}
		for _, final := range v.finalReads(key) {
			for _, w := range earlier[key] {
				if final.Value == "" || final.Value != w.Value || !precedes(w, last) {
					continue
				}
				if w.Client == last.Client && w.Process == last.Process {
					t.add(&t.writes, w, last, final)
				} else {
					t.add(&t.followReads, w, last, final)
				}
				break
			}
		}
	}
}
