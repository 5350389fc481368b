package numbers

import (
	"fmt"
	"math"
	"testing"
)

func TestFewAnswersShowOnlyASlowTail(t *testing.T) {
	answers := []WindowAnswers{{9, 1}, {5, 5}, {0, 0}, {1, 9}, {1, 9}, {1, 9}}
	for isTail, want := range map[bool]string{true: "[10 30 NaN NaN NaN 21]", false: "[10 30 NaN NaN NaN NaN]"} {
		latencies := []float64{10, 30, math.NaN(), 5, 20, 21}
		HideFlattering(latencies, answers, isTail)
		if got := fmt.Sprint(latencies); got != want {
			t.Errorf("tail %t: got %s, want %s", isTail, got, want)
		}
	}
}
