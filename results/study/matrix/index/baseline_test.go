package index

import (
	"strings"
	"testing"
)

func TestOnlyGatedMeasuresAreRemarkedOn(t *testing.T) {
	for remark, c := range map[string]Change{
		"waits for more runs: p99": {State: ChangeUndecided, Waiting: true},
		"starved the nodes: p99":   {State: ChangeStarved},
		"cannot tell in 1 of":      {State: ChangeUndecided},
	} {
		c.Measure = "p99"
		for _, c.Advisory = range []bool{false, true} {
			b := Baseline{Changes: []Change{c, {Measure: "p50", State: ChangePassed}}}
			want := remark
			if c.Advisory {
				want = "No regression shown"
			}
			if got := b.Headline(); !strings.Contains(got, want) {
				t.Errorf("%+v: got %q, want %q in it", c, got, want)
			}
		}
	}
}
