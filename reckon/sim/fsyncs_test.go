package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// The last sample is due when the load ends, and none follows while the cluster settles.
func TestFsyncsAreSampledEvenlyUntilTheLoadEnds(t *testing.T) {
	for duration, want := range map[string]struct {
		samples int
		every   time.Duration
	}{"3s": {4, time.Second}, "3500ms": {4, time.Second}, "20m": {601, 2 * time.Second}} {
		s, err := carry(t, planOf(t, "memory simple uniform none", plan.Flags{
			"duration": {duration}, "rate": {"2.3"}, "failure-timeout": {"2900ms"}, // few events fall on a full second
		}))
		require.NoError(t, err)
		start, _ := s.History.PhaseStart("load")
		samples := 0
		for _, e := range s.History.Events {
			if e.Kind != flushtime.Kind || e.Subject != "n1" {
				continue
			}
			late := e.At - start - time.Duration(samples)*want.every
			require.GreaterOrEqual(t, late, time.Duration(0), "%s: sample %d is %v late", duration, samples, late)
			require.LessOrEqual(t, late, 500*time.Millisecond, "%s: sample %d is %v late", duration, samples, late)
			samples++
		}
		if samples != want.samples {
			t.Errorf("%s: got %d samples, want %d", duration, samples, want.samples)
		}
	}
}
