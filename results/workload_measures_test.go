package results

import (
	"fmt"
	"iter"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestRegisterMeasure(t *testing.T) {
	of := func(iter.Seq[*history.Op]) float64 { return 0 }
	for _, tc := range []struct {
		name   string
		m      WorkloadMeasure
		isLate bool
		want   string // a part of the panic
	}{
		{"valid", WorkloadMeasure{Name: "p99 of 2 steps", Unit: "ms", Of: of}, false, "<nil>"},
		{"late", WorkloadMeasure{Name: "steps", Of: of}, true, "init function"},
		{"no name", WorkloadMeasure{Of: of}, false, "lower-case words"},
		{"capital", WorkloadMeasure{Name: "Steps", Of: of}, false, "lower-case words"},
		{"comma", WorkloadMeasure{Name: "steps, all", Of: of}, false, "lower-case words"},
		{"selector", WorkloadMeasure{Name: "steps{a=b}", Of: of}, false, "lower-case words"},
		{"two spaces", WorkloadMeasure{Name: "all  steps", Of: of}, false, "lower-case words"},
		{"unit", WorkloadMeasure{Name: "steps", Unit: "s", Of: of}, false, "the unit"},
		{"no function", WorkloadMeasure{Name: "steps"}, false, "Of is nil"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			measuresInUse.Store(false)
			defer func() {
				workloadMeasures = nil
				if got := fmt.Sprint(recover()); !strings.Contains(got, tc.want) {
					t.Errorf("got the panic %q, want %q", got, tc.want)
				}
			}()
			if tc.isLate {
				WorkloadMeasures()
			}
			RegisterMeasure(tc.m)
		})
	}
}
