package e2e_test

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// checkProcedureTime expects that a run with a procedure has its time, and that this fits between the first action and
// the last sign of completion.
func checkProcedureTime(t *testing.T, s results.Summary) {
	t.Helper()
	first := s.LoadEnd
	last := 0.0
	for _, k := range s.Injections {
		if !trait.Has(k.Fault, reckon.Procedure) || k.Acted == nil || k.Healed == nil {
			continue
		}
		first = min(first, *k.Acted)
		last = max(last, *k.Healed)
		for _, served := range k.Served {
			last = max(last, served.At)
		}
	}
	switch p, most := s.Procedure, 1e3*(last-first)+1; {
	case last == 0:
	case p == nil, p.Unfinished:
		t.Errorf("got the procedure %+v, want a completed one", p)
	case p.Took <= 0, p.Took > most:
		t.Errorf("got a procedure time of %v ms, want above 0 and at most %v", p.Took, most)
	}
}
