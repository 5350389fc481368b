package archive

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/measure"
)

func TestRecomputedStallIsLeftOutIfItMayBeShort(t *testing.T) {
	stall, _ := measure.Find(measure.Stall)
	p99, _ := measure.Find("p99")
	for _, tc := range []struct {
		definitions int
		pass, stall float64
		want        bool
	}{{13, 36_000, 10_000, true}, {5, 36_000, 10_000, true}, {13, 21_000, 20_000, false}, {14, 36_000, 10_000, false}} {
		k := &results.Kibishii{}
		k.Longest.All, k.Standstill.All = &tc.pass, &tc.stall
		var r Record
		r.Summary.Definitions, r.Summary.Kibishii = tc.definitions, k
		r.markShortStall(k)
		if got := r.isRedefined(stall); got != tc.want || r.isRedefined(p99) {
			t.Errorf("%+v: got the stall redefined=%v, and the p99 redefined=%v", tc, got, r.isRedefined(p99))
		}
	}
}
