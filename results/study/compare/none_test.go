package compare_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
)

func TestRowsOnOutagesNeedAFaultOrAnOutage(t *testing.T) {
	outage, _ := measure.Find("outage of all clients")
	down := func(s *results.Summary) { s.Findings.Outages = []results.Downtime{{Length: 900}} }
	for name, c := range map[string]struct {
		b       resultstest.ComparedRun // A has a gap of 30 ms, and a p50 of 20 ms
		primary []measure.Measure
		shown   bool
	}{
		"no fault":                {b: resultstest.ComparedRun{Fault: "none", Gap: 30, P50: 20}},
		"slower links":            {b: resultstest.ComparedRun{Fault: "none", Gap: 60, P50: 40}},
		"a fault":                 {b: resultstest.ComparedRun{Fault: "leader", Gap: 30, P50: 20}, shown: true},
		"an outage":               {b: resultstest.ComparedRun{Fault: "none", Gap: 30, P50: 20, Edit: down}, shown: true},
		"the only regression":     {b: resultstest.ComparedRun{Fault: "none", Gap: 60, P50: 20}, shown: true},
		"a measure that is named": {resultstest.ComparedRun{Fault: "none", Gap: 30, P50: 20}, []measure.Measure{outage}, true},
	} {
		var sides [2]compare.Side
		for i, run := range []resultstest.ComparedRun{{Fault: c.b.Fault, Gap: 30, P50: 20}, c.b} {
			var err error
			dir := resultstest.ComparedSide(t, t.TempDir(), "side", 7, func(int) resultstest.ComparedRun { return run })
			sides[i], err = compare.Load([]string{dir})
			require.NoError(t, err)
		}
		result, err := compare.Compare(sides[0], sides[1], false, c.primary...)
		require.NoError(t, err)
		var table, full, ranked strings.Builder
		result.Table(&table)
		result.Text(&full)
		for _, r := range result.Ranked() {
			ranked.WriteString(r.Title())
		}
		for _, text := range []string{table.String(), full.String(), ranked.String()} {
			if got := strings.Contains(text, "outage of all clients"); got != c.shown {
				t.Errorf("%s: shown: got %v, want %v, in\n%s", name, got, c.shown, text)
			}
		}
		if result.Cells[0].Result(outage.Name) == nil {
			t.Errorf("%s: the files lack the outage", name)
		}
	}
}
