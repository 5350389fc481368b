package observe

import (
	"sync"

	"github.com/reckon-bench/reckon/reckon/history"
)

// leaders makes one account of who leads from two sources: the monitor, which knows the observed members only, and
// what members say of those that are not observed. The later term wins, whichever source is slower.
type leaders struct {
	record func(history.Event)

	mu     sync.Mutex
	term   uint64 // the latest in which somebody is known to have led
	unseen bool   // that member is not observed
	last   claim  // the last that was recorded
}

// A claim says who leads which term.
type claim struct {
	member string
	term   uint64
}

// forgetTerms makes the next leader count whatever its term is, because a restore starts the terms over.
func (l *leaders) forgetTerms() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.term = 0
}

// recordEvents records the monitor's events, but not that an observed member leads or ceases to after another has taken over.
func (l *leaders) recordEvents(events []history.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range events {
		if e.Kind == history.Leads {
			if l.unseen && e.Term() <= l.term {
				continue
			}
			l.term = max(l.term, e.Term())
			l.unseen = false
			l.last = claim{e.Subject, e.Term()}
		}
		l.record(e)
	}
}

// told records that a member which is not observed leads the term.
func (l *leaders) told(member string, term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if term <= l.term {
		return
	}
	l.term = term
	l.unseen = true
	if c := (claim{member, term}); c != l.last {
		l.last = c
		l.record(history.NewLeads(member, term))
	}
}
