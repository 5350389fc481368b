package apprecord

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// LeaderTerms returns two periods for each series of successful probes, which are in the order of their calls. Both
// begin with the first answer. The claimed one ends with the call of the next probe, or else at end. The proven one
// ends with the call of the last successful probe, because an instance may have formed its answer at any time between
// call and return. A frozen instance answers no probe, and so does not count as a leader.
func LeaderTerms(probes []Probe, end time.Duration) (claimed, proven []history.Span) {
	for i := 0; i < len(probes); i++ {
		if !probes[i].OK {
			continue
		}
		from := probes[i].Return
		for ; i+1 < len(probes) && probes[i+1].OK; i++ {
			from = min(from, probes[i+1].Return)
		}
		next := max(end, probes[i].Return)
		if i+1 < len(probes) {
			next = probes[i+1].Call
		}
		claimed = append(claimed, history.Span{From: from, To: next})
		proven = append(proven, history.Span{From: from, To: probes[i].Call})
	}
	return claimed, proven
}

// CoveredBy returns the parts of the window that lie in at least n of the periods.
func CoveredBy(n int, periods []history.Span, window history.Span) (covered []history.Span) {
	type edge struct {
		at   time.Duration
		step int
	}
	var edges []edge
	for _, p := range periods {
		if from, to := max(p.From, window.From), min(p.To, window.To); from < to {
			edges = append(edges, edge{from, 1}, edge{to, -1})
		}
	}
	slices.SortFunc(edges, func(a, b edge) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.step, b.step)) })
	depth := 0
	for _, e := range edges {
		switch depth += e.step; {
		case e.step > 0 && depth == n:
			covered = append(covered, history.Span{From: e.at})
		case e.step < 0 && depth == n-1:
			covered[len(covered)-1].To = e.at
		}
	}
	return covered
}
