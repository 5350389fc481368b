package site

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
)

func TestTrendCallsAValueAGapIfMostRunsHadNoOutage(t *testing.T) {
	outage, err := measure.Find(measure.Outage)
	require.NoError(t, err)
	served := &archive.Run{HadNoOutage: true}
	down := &archive.Run{}
	for want, runs := range map[string][]*archive.Run{
		"none (gap 210 ms)": {served, served, down},
		"210 ms":            {served, down},
	} {
		s := sheet{Measure: outage}
		if got := s.valueText(archive.Point{Runs: runs, Median: exact(210)}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
