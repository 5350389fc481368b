package numbers

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// quantiles returns the quantiles of the samples, converted by unit, or nil if there are none. It overwrites the
// samples.
func quantiles(samples []time.Duration, unit func(time.Duration) float64) *results.Quantiles {
	if len(samples) == 0 {
		return nil
	}
	samples = stats.Ordered(samples)
	q := func(p float64) float64 { return unit(stats.Quantile(samples, p)) }
	sum := 0.0 // a sum of durations could overflow
	for _, d := range samples {
		sum += float64(d)
	}
	return &results.Quantiles{
		N: len(samples), P50: q(0.5), P90: q(0.9), P95: q(0.95), P99: q(0.99), P999: q(0.999), Max: q(1),
		Mean: unit(time.Duration(sum / float64(len(samples)))),
	}
}
