package compare

import (
	"math"
	"math/bits"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

func TestFisherPCountsTheWaysToDealTheBadRuns(t *testing.T) {
	const na, nb = 7, 4
	for a := range na + 1 {
		for b := range nb + 1 {
			var asMany, all float64
			for bad := range uint(1 << (na + nb)) { // the lowest bits are the runs of B
				if bits.OnesCount(bad) != a+b {
					continue
				}
				all++
				if bits.OnesCount(bad%(1<<nb)) >= b {
					asMany++
				}
			}
			if got := fisherP(a, na, b, nb); math.Abs(got-asMany/all) > 1e-9 {
				t.Errorf("%d and %d bad runs: got %v, want %v", a, b, got, asMany/all)
			}
		}
	}
}

func TestTwoOfThreeRunsMustBeBeyondAllOfA(t *testing.T) {
	for worst, want := range map[float64]bool{1500: true, 4000: false} {
		cell := outageCell(append(slices.Repeat([]float64{1500}, 40), worst), []float64{1000, 4000, 4000})
		CompareCells([]*Cell{cell})
		if got := cell.Result(measure.TimeToRecover).Suspect; got != want {
			t.Errorf("A up to %v: got suspect=%t, want %t", worst, got, want)
		}
	}
}

func TestARegressionIsDisturbedOnlyIfItsOtherRunsAreUsual(t *testing.T) {
	m, err := measure.Find(measure.TimeToRecover)
	require.NoError(t, err)
	for _, tc := range []struct {
		other     float64
		disturbed int
		seconds   float64
		want      bool
	}{
		{1600, 5, 2.5, true}, {1700, 5, 2.5, false}, {4000, 6, 2.5, false}, {1600, 0, 2.5, false},
		{1600, 5, 2, false}, {1600, 5, 0.1, false},
	} {
		cell := outageCell(slices.Repeat([]float64{1500}, 20), append(slices.Repeat([]float64{4000}, 5), tc.other))
		cell.Only = []measure.Measure{m}
		cell.Gate = &Gate{Family: Primary, MinChange: 0.1}
		for i := range tc.disturbed {
			cell.Runs[1][i].disturbances = []results.Disturbance{{Span: [2]float64{0, tc.seconds}, Excuses: true}}
		}
		CompareCells([]*Cell{cell})
		r := cell.Results[0]
		assert.True(t, r.Regression, "%+v", tc)
		assert.Equal(t, tc.want, r.Disturbed, "%+v", tc)
	}
}

func TestTheWorstRunsOfEachMeasure(t *testing.T) {
	const none, suspect, unknown, disturbed = "none", "suspect", "unknown", "disturbed"
	type span = [2]float64
	for _, tc := range []struct {
		name, measure string
		usual, bad    float64
		badInA        int   // of 40 runs; B has 3 of 6
		burst         *span // in the bad runs, whose outage lasts from 10 to 12 s
		want          string
	}{
		{"outages", "ttr", 1500, 4000, 0, nil, unknown},
		{"a split vote in A", "ttr", 1500, 4000, 1, nil, unknown},
		{"several of them", "ttr", 1500, 4000, 4, nil, suspect},
		{"many", "ttr", 1500, 4000, 8, nil, none},
		{"unanswered", "unanswered", 0, 1.1, 0, nil, unknown},
		{"less than a point", "unanswered", 0, 0.9, 0, nil, none},
		{"missed SLO", "missed SLO", 2, 14, 0, nil, unknown},
		{"stalls", "stall", 2000, 5100, 0, nil, unknown},
		{"shorter stalls", "stall", 2000, 4900, 0, nil, none},
		{"latency", "p50", 1500, 9000, 0, nil, none},
		{"a burst in the outage", "ttr", 1500, 4000, 0, &span{10, 15}, disturbed},
		{"too little of it", "ttr", 1500, 4000, 0, &span{11.9, 15}, unknown},
		{"weak evidence in a burst", "ttr", 1500, 4000, 4, &span{10, 15}, none},
		{"a burst after it", "ttr", 1500, 4000, 0, &span{12, 15}, unknown},
		{"which costs the SLO", "missed SLO", 2, 14, 0, &span{12, 15}, disturbed},
		{"but not so much of it", "missed SLO", 2, 14, 0, &span{12, 13}, unknown},
		{"unless the phase is short", "missed SLO during", 2, 14, 0, &span{12, 13}, disturbed},
	} {
		m, err := measure.Find(tc.measure)
		require.NoError(t, err)
		runs := func(n int, v float64) []Run { return slices.Repeat([]Run{{Values: map[string]float64{m.Name: v}}}, n) }
		bad := runs(3, tc.bad)
		for i := 0; tc.burst != nil && i < len(bad); i++ {
			bad[i].Findings.Outages = []results.Downtime{{Scope: results.OfAll, From: 10, Length: 2000}}
			bad[i].outcome = &measure.Outcome{FaultFrom: new(10.0), FaultTo: new(15.0), LoadEnd: 25}
			bad[i].disturbances = []results.Disturbance{{Span: *tc.burst, Excuses: true}}
		}
		a := append(runs(40-tc.badInA, tc.usual), runs(tc.badInA, tc.bad)...)
		newCell := func(b []Run) *Cell {
			gate := &Gate{Family: Primary, MinChange: 0.1, MinAmount: m.LeastChange}
			return &Cell{Runs: [2][]Run{a, b}, Only: []measure.Measure{m}, Gate: gate}
		}
		cells := []*Cell{newCell(append(runs(3, tc.usual), bad...)), newCell(a[:6])}
		CompareCells(cells)
		r := cells[0].Results[0]
		states := []string{disturbed, unknown, suspect, none}
		if got := states[slices.Index([]bool{r.Disturbed, r.Unknown, r.Suspect, true}, true)]; got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}
