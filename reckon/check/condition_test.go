package check

import "testing"

func TestHolds(t *testing.T) {
	for operator, want := range map[string][3]bool{
		"=": {false, true, false}, "!=": {true, false, true}, "<": {true, false, false}, ">": {false, false, true},
	} {
		if got := [3]bool{ConditionHolds(operator, -1), ConditionHolds(operator, 0), ConditionHolds(operator, 1)}; got != want {
			t.Errorf("%s for less, equal and greater: got %v, want %v", operator, got, want)
		}
	}
}
