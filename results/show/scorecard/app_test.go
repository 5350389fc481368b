package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

import ()

// Seven failed probes are too few for an outage, but seven seconds are not "none".
func TestGapWithFailedProbesIsShown(t *testing.T) {
	gap := results.AppGap{At: 1, Length: 7000}
	if row := appGapRow("app outage", "", gap, results.AppInstance{Failing: [][2]float64{{1, 8}}}); row.Value != "7.00 s" {
		t.Errorf("with failed probes: %+v", row)
	}
	if row := appGapRow("app outage", "", results.AppGap{Length: 3}, results.AppInstance{}); row.Value != "none" {
		t.Errorf("without: %+v", row)
	}
}
