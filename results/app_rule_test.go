package results_test

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestARuleIsFoundByItsName(t *testing.T) {
	o := results.AppObserved{Rules: []results.AppRule{{Name: "a", Outcome: "kept"}, {Name: "b", Outcome: "broken"}}}
	for name, want := range map[string][2]bool{"a": {true, false}, "b": {false, true}, "unchecked": {false, false}} {
		r := o.Rule(name)
		if got := [2]bool{r.IsKept(), r.IsBroken()}; r.Name != name || got != want {
			t.Errorf("%s: got the rule %s, kept and broken: %v; want %v", name, r.Name, got, want)
		}
	}
}
