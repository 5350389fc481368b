package check

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A memberLog holds one member's changes, in the order in which the member reports them.
type memberLog struct {
	r          *record
	member     string
	changes    []history.Change
	incomplete string // why the log may be incomplete; "" if it is complete
	behind     bool   // the log may be incomplete, or another one reaches further

	changeAt   []int32 // by operation: 1 + the index of the write's change, or 0
	lastChange []int32 // by key number: 1 + the index of the key's last change, or 0
	previous   []int32 // by change: 1 + the index of the previous change of its key, or 0
	matched    int     // changes matched to recorded writes
	foreign    int     // changes of keys that no operation touched
}

// memberLogs groups the changes by the member that reported them. The logs that reach furthest come first.
func (r *record) memberLogs() []*memberLog {
	byMember := make(map[string]*memberLog)
	var all []*memberLog
	logOf := func(member string) *memberLog {
		a := byMember[member]
		if a == nil {
			a = &memberLog{
				r: r, member: member,
				changeAt: make([]int32, len(r.places)), lastChange: make([]int32, r.h.Keys()),
			}
			byMember[member] = a
			all = append(all, a)
		}
		return a
	}
	for rest := r.h.Changes; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(c history.Change) bool { return c.Member != rest[0].Member })
		if n < 0 {
			n = len(rest)
		}
		if a := logOf(rest[0].Member); a.changes == nil {
			a.changes = rest[:n:n] // usually all of the member's changes
		} else {
			a.changes = append(a.changes, rest[:n]...)
		}
		rest = rest[n:]
	}
	for _, e := range r.h.Events {
		if e.Kind == history.Collected {
			logOf(e.Subject) // an empty log counts too
		}
	}
	slices.SortFunc(all, func(a, b *memberLog) int {
		return cmp.Or(cmp.Compare(b.lastRevision(), a.lastRevision()), strings.Compare(a.member, b.member))
	})
	for _, a := range all {
		a.incomplete = a.incompleteReason()
		a.behind = a.incomplete != "" || a.lastRevision() < all[0].lastRevision()
	}
	return all
}

// incompleteReason returns why the log may be incomplete, or "" if it is complete.
func (l *memberLog) incompleteReason() string {
	return whyIncomplete(l.r.h.Events, l.member, len(l.changes), finalReadStatusOf(l.r.finalOps(), l.member))
}

// whyIncomplete returns why a member's log with the given number of changes may be incomplete, or "". Either no event
// shows that all of it was collected, or the member answered no final read and so may lack the last writes. Recordings
// made before history.Collected existed are complete if the run finished without an error. Their last event has no
// counts.
func whyIncomplete(events []history.Event, member string, changes int, f finalReadStatus) string {
	var collected, anyCollected, failed, doneWithoutCounts bool
	for _, e := range events {
		switch e.Kind {
		case history.Collected:
			anyCollected = true
			collected = collected || (e.Subject == member && e.Changes() == changes)
		case history.Inconclusive, history.Interrupted, history.Ended, history.Unsettled:
			failed = true
		case history.Phase:
			counts, done := e.Done()
			doneWithoutCounts = doneWithoutCounts || (done && counts.Changes < 0)
		}
	}
	completeOldRecording := !anyCollected && !failed && doneWithoutCounts
	if !collected && !completeOldRecording {
		return "not all of it was collected"
	}
	if f.asked && !f.answered {
		return member + " answered no final read, so it may have fallen behind"
	}
	return ""
}

// finalReadStatus records whether a member was sent a final read, and whether it answered one.
type finalReadStatus struct{ asked, answered bool }

func (f *finalReadStatus) observe(o *history.Op, member string) {
	if o.Stage == history.Final && o.Client == member {
		f.asked = true
		f.answered = f.answered || o.Outcome == history.OK
	}
}

func finalReadStatusOf(ops iter.Seq2[int, *history.Op], member string) (f finalReadStatus) {
	for _, o := range ops {
		f.observe(o, member)
	}
	return f
}

// lastRevision returns the highest revision in the log.
func (l *memberLog) lastRevision() int64 {
	var end int64
	for i := range l.changes {
		end = max(end, l.changes[i].Revision)
	}
	return end
}

func (l *memberLog) name() string {
	if l.member == "" {
		return "the store's record"
	}
	return l.member + "'s record"
}

// brief returns a Result.Brief whose subject is the log's member.
func (l *memberLog) brief(format string, args ...any) string {
	return cmp.Or(l.member, "the store") + " " + fmt.Sprintf(format, args...)
}
