package scorecard

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// The outages last from 10 to 11.2 s and from 14 to 15 s, and the stall from 13 to 15.19 s.
func TestRowsThatOverlapADisturbanceAreMarked(t *testing.T) {
	for at, want := range map[[2]float64][]string{
		{2, 10}:       nil,
		{11, 12}:      {"outage 1.20 s"},
		{11.15, 13.5}: {"longest stall 2.19 s"},
		{12, 18}:      {"outage 1.00 s", "longest stall 2.19 s"},
		{16, 18}:      nil,
	} {
		s := resultstest.MainJob()
		s.Findings.Outages = []results.Downtime{
			{Scope: results.OfAll, From: 10, Length: 1200}, {Scope: results.OfAll, From: 14, Length: 1000},
		}
		s.Unavailability.LongestGap = 1200
		s.Kibishii.StallFrom = new(13.0)
		s.Disturbances = []results.Disturbance{{Cause: results.DisturbedByCPU, Span: at}}
		s.Findings.WarningKinds = []results.WarningKind{results.WarnDisturbed, results.WarnBusy}
		var got []string
		warnings := 0
		for _, row := range Brief(s).Rows {
			if strings.HasSuffix(row.Detail, "overlaps a disturbance") {
				got = append(got, row.Label+" "+row.Value)
			}
			if row.Label == "warning" {
				warnings++
			}
		}
		assert.True(t, slices.Equal(got, want),
			"a disturbance in %v: got marks on %q and %d warnings, want %q and 1", at, got, warnings, want)
		assert.Equal(t, 1, warnings, "a disturbance in %v", at)
	}
}

func TestADisturbedRunHasOneWarningWithItsDetails(t *testing.T) {
	const burst, load = "other work took 85 % of the CPU time from 2.0 to 4.0 s", "the CPUs were busy 98 % of the time"
	s := resultstest.MainJob()
	s.Disturbances = []results.Disturbance{{Cause: results.DisturbedByCPU, Span: [2]float64{2, 4}, Percent: 85}}
	s.Host = map[string]results.Level{"busy_pct": {Mean: 98}}
	s.Findings.WarningKinds = []results.WarningKind{results.WarnDisturbed, results.WarnBusy}
	for details, card := range map[string]Card{burst: Brief(s), burst + "; " + load: Of(s)} {
		var got []string
		for _, row := range card.Rows {
			if row.Label == "warning" {
				got = append(got, row.Detail)
			}
		}
		if want := []string{"the run was disturbed: " + details}; !slices.Equal(got, want) {
			t.Errorf("got the warnings %q, want %q", got, want)
		}
	}
}
