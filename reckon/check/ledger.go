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
	changes     int   // the number of leading changes that are in revision order
	first, last int64 // the revisions that those changes cover
	reachesEnd  bool  // they reach to the end of the run
	coversStart bool  // they begin before the run's first write

	recorded int   // the number of all changes of the member, including those out of order
	end      int64 // the revision of the last of them
}

// readLedger selects the member whose change log is used. Call setCompleteness once the final reads are known.
func readLedger(in Recording) (best ledger) {
	byMember := map[string]*ledger{}
	var l *ledger
	for c := range in.Changes() {
		if l == nil || l.member != c.Member {
			if l = byMember[c.Member]; l == nil {
				l = &ledger{member: c.Member, first: c.Revision}
				byMember[c.Member] = l
			}
		}
		if l.changes == l.recorded && c.Revision >= l.last {
			l.changes = l.changes + 1
			l.last = c.Revision
		}
		l.recorded = l.recorded + 1
		l.end = c.Revision
	}
	for _, l := range byMember {
		if l.end > best.end || (l.end == best.end && l.member < best.member) {
			best = *l
		}
	}
	return best
}

// setCompleteness sets l.reachesEnd and l.coversStart.
func (l *ledger) setCompleteness(events []history.Event, f finalReadStatus) {
	l.reachesEnd = l.changes > 0 && l.changes == l.recorded && whyIncomplete(events, l.member, l.recorded, f) == ""
	l.coversStart = l.first <= firstChange || slices.ContainsFunc(events, func(e history.Event) bool {
		return e.Kind == history.Collected && (e.FromBefore() || l.first == e.InitialRevision()+1)
	})
}

// complete reports whether the ledger has every write of the run.
func (l *ledger) complete() bool { return l.reachesEnd && l.coversStart }

// covers reports whether the ledger has everything that happened at the revision.
func (l *ledger) covers(revision int64) bool {
	return (revision >= l.first && revision <= l.last) || (l.reachesEnd && revision > l.last)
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
	h   *history.History
	log []history.Change
}

func withLedger(h *history.History) ledgerHistory {
	in := inMemory{h}
	a := ledgerHistory{ledger: readLedger(in), h: h}
	for c := range a.changesIn(in) {
		a.log = append(a.log, *c)
	}
	a.setCompleteness(h.Events, finalReadStatusOf(h.In(history.Final), a.member))
	return a
}
