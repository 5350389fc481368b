package figure

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestRepeatsWithoutRoomForALabelGetAHeading(t *testing.T) {
	for count, want := range map[int]string{1: "", 2: "", 40: "leader, 40 times"} {
		var row []interval
		for i := range count {
			row = append(row, interval{float64(60 * i), float64(60*i + 10), []string{"killed n1", "leader"}})
		}
		if got := unlabelledRepeats(row, float64(60*count)); got != want {
			t.Errorf("%d injections: got the heading %q, want %q", count, got, want)
		}
	}
}

func TestPartialOutageKeepsItsNameInANarrowBar(t *testing.T) {
	for want, d := range map[string]results.Downtime{
		"1.50 s": {Scope: results.OfAll},
		"writes": {Scope: results.OfAll, Kind: "writes"},
		"tokyo":  {Scope: results.OfRegion, Of: "tokyo"},
		"c2":     {Scope: results.OfClient, Of: "c2", Kind: "reads"},
	} {
		d.Length = 1500
		bars := outageIntervals(results.Summary{Findings: results.Findings{Outages: []results.Downtime{d}}})
		if got, _ := bars[0].fitLabel(5, 25); got != want {
			t.Errorf("got the label %q, want %q", got, want)
		}
	}
}
