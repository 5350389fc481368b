package results_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
)

func TestARuleIsFoundByItsName(t *testing.T) {
	o := results.AppObserved{Rules: []results.AppRule{{Name: "a", Outcome: "kept"}, {Name: "b", Outcome: "broken"}}}
	for name, want := range map[string][2]bool{"a": {true, false}, "b": {false, true}, "unchecked": {false, false}} {
		r := o.Rule(name)
		got := [2]bool{r.IsKept(), r.IsBroken()}
		assert.Equal(t, name, r.Name, name)
		assert.Equal(t, want, got, name)
	}
}
