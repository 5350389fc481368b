package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDifferences(t *testing.T) {
	of := func(p50, unanswered, elections float64) *sample {
		return &sample{p50: []float64{p50}, unanswered: []float64{unanswered}, elections: []float64{elections}}
	}
	spread := &sample{p50: []float64{100, 200, 900}, unanswered: []float64{0, 0, 40}, elections: []float64{0, 0, 1}}
	for _, c := range []struct {
		name                string
		measured, simulated *sample
		want                []string
	}{
		{"within the tolerances", of(100, 5, 1), of(129, 15, 2), nil},
		{"beyond them", of(100, 5, 1), of(69, 16, 0), []string{"p50", "unanswered", "elections"}},
		{"both overloaded", of(4000, 50, 0), of(1500, 50, 0), nil},
		{"one overloaded", of(1800, 35, 0), of(122, 0, 0), []string{"p50", "unanswered"}},
		{"within the range", spread, of(800, 30, 1), nil},
		{"beyond the range", spread, of(950, 45, 0), []string{"p50", "unanswered"}},
	} {
		if got := differences(c.measured, c.simulated); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestRecordedRunsBelongToTheLines(t *testing.T) {
	samples, err := readSamples(strings.NewReader(recorded))
	require.NoError(t, err)
	var again strings.Builder
	err = writeSamples(&again, allLines(), samples)
	assert.NoError(t, err, "real.csv changes when it is written again (error: %v)", err)
	assert.Equal(t, recorded, again.String(), "real.csv changes when it is written again (error: %v)", err)
}

func TestSummaryCountsLinesAndHoldsTheLimits(t *testing.T) {
	lineWith := func(simulatedP50 float64, warnings ...string) result {
		of := func(p50 float64) *sample {
			return &sample{p50: []float64{p50}, unanswered: []float64{0}, elections: []float64{0}}
		}
		return result{line{name: tuningSet + "-1"}, of(100), of(simulatedP50), warnings}
	}
	agreeing := lineWith(100)
	needless := lineWith(100, "loss")
	warned := lineWith(500, "loss")
	unwarned := lineWith(500)
	limit := limits[tuningSet]
	table, err := summaryTable([]result{agreeing, agreeing, needless, warned, warned, warned, unwarned})
	want := "| " + tuningSet + " | 7 | 3 | 3 | 1 | 1 |"
	assert.Contains(t, table, want,
		"got %v and\n%s\nwant an error for the line without a warning, and the row %s", err, table, want)
	assert.Error(t, err,
		"got %v and\n%s\nwant an error for the line without a warning, and the row %s", err, table, want)
	for name, c := range map[string]struct {
		line result
		most int
	}{"differing": {warned, limit.differing}, "needless": {needless, limit.needless}} {
		if _, err := summaryTable(slices.Repeat([]result{c.line}, c.most)); err != nil {
			t.Errorf("%s lines at the limit: got %v, want no error", name, err)
		}
		if _, err := summaryTable(slices.Repeat([]result{c.line}, c.most+1)); err == nil {
			t.Errorf("%s lines beyond the limit: got no error", name)
		}
	}
}

func TestOnlyBorderlineLinesGetMoreRuns(t *testing.T) {
	measured := &sample{p50: []float64{100}, unanswered: []float64{0}, elections: []float64{0}}
	for _, tc := range []struct {
		agreeing, differing int
		want                bool
	}{
		{0, 0, true}, {24, 0, true}, {25, 0, false}, {20, 5, false}, {5, 20, false},
		{15, 10, true}, {10, 15, true}, {120, 80, false}, {150, 150, false},
	} {
		p50 := append(slices.Repeat([]float64{100}, tc.agreeing), slices.Repeat([]float64{200}, tc.differing)...)
		zeros := make([]float64, len(p50))
		if got := needsMoreRuns(measured, &sample{p50: p50, unanswered: zeros, elections: zeros}); got != tc.want {
			t.Errorf("got %t, want %+v", got, tc)
		}
	}
}
