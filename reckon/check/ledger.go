package check

import (
	"iter"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A ledger describes the store's change log: the log of the member that reaches furthest, as far as its revisions are
// in order.
type ledger struct {
	member      string
	changes     int   // how many of them are in order
	first, last int64 // the revisions that these cover
	whole       bool  // they reach to the end of the run
	begun       bool  // they begin before the run's first write

	recorded int   // changes of the member, also those that cannot be relied on
	end      int64 // revision of the last of those
}

// readLedger selects the member whose change log is used. Call setCompleteness once the final reads are known.
func readLedger(in Recording) (best ledger) {
	by := map[string]*ledger{}
	var l *ledger
	for c := range in.Changes() {
		if l == nil || l.member != c.Member {
			if l = by[c.Member]; l == nil {
				l = &ledger{member: c.Member, first: c.Revision}
				by[c.Member] = l
			}
		}
		if l.changes == l.recorded && c.Revision >= l.last {
			l.changes, l.last = l.changes+1, c.Revision
		}
		l.recorded, l.end = l.recorded+1, c.Revision
	}
	for _, l := range by {
		if l.end > best.end || (l.end == best.end && l.member < best.member) {
			best = *l
		}
	}
	return best
}

// setCompleteness sets l.whole and l.begun.
func (l *ledger) setCompleteness(events []history.Event, f finalReadStatus) {
	l.whole = l.changes > 0 && l.changes == l.recorded && whyIncomplete(events, l.member, l.recorded, f) == ""
	l.begun = l.first <= firstChange || slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == history.Collected && e.FromBefore() })
}

// complete reports whether the ledger has every write of the run.
func (l *ledger) complete() bool { return l.whole && l.begun }

// covers reports whether the ledger has everything that happened at the revision.
func (l *ledger) covers(revision int64) bool {
	return (revision >= l.first && revision <= l.last) || (l.whole && revision > l.last)
}

// changesIn yields the changes of the ledger.
func (l *ledger) changesIn(in Recording) iter.Seq[*history.Change] {
	return func(yield func(*history.Change) bool) {
		n := 0
		for c := range in.Changes() {
			if n == l.changes {
				return
			}
			if c.Member != l.member {
				continue
			}
			if n++; !yield(c) {
				return
			}
		}
	}
}

// A ledgerHistory is an in-memory history together with the store's change log.
type ledgerHistory struct {
	ledger
	h       *history.History
	account []history.Change
}

func withLedger(h *history.History) ledgerHistory {
	in := inMemory{h}
	a := ledgerHistory{ledger: readLedger(in), h: h}
	for c := range a.changesIn(in) {
		a.account = append(a.account, *c)
	}
	a.setCompleteness(h.Events, finalReadStatusOf(h.In(history.Final), a.member))
	return a
}
