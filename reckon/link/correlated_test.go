package link

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// With a small correlation c, a number is nearly (1-c)U + cV for two uniform numbers, which is below p with the
// probability (p - c/2) / (1-c).
func TestShare(t *testing.T) {
	for _, c := range []struct{ p, correlation, want, within float64 }{
		{0.3, 0, 0.3, 0},
		{0, 0.5, 0, 0},
		{1, 0.5, 1, 0},
		{0.5, 0.75, 0.5, 0.005},
		{0.3, 0.1, 0.25 / 0.9, 0.002},
		{0.7, 0.1, 0.65 / 0.9, 0.002},
		{0.01, 0.25, 0, 1e-4},
	} {
		if got := correlatedShare(c.p, c.correlation); math.Abs(got-c.want) > c.within {
			t.Errorf("%v with correlation %v happens with %v, expected %v", c.p, c.correlation, got, c.want)
		}
	}
}

// Runs without a correlation keep the random numbers that they had before there was one.
func TestNoCorrelationDrawsPlainNumbers(t *testing.T) {
	var s CorrelatedSequence
	rng := rand.New(rand.NewPCG(3, 4))
	plain := rand.New(rand.NewPCG(3, 4))
	for i := range 1000 {
		require.False(t, s.Happens(rng, 0, 0), "draw %d differs", i)
		require.Equal(t, plain.Float64() < 0.3, s.Happens(rng, 0.3, 0), "draw %d differs", i)
	}
}

func TestDeviationCoversBothSides(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	for _, jitter := range []time.Duration{time.Millisecond, time.Minute} {
		var s CorrelatedSequence
		var low, high time.Duration
		for range 10_000 {
			d := s.Deviation(rng, nil, jitter, 0.1)
			low = min(low, d)
			high = max(high, d)
		}
		assert.GreaterOrEqual(t, low, -jitter, "a jitter of %v gives %v to %v", jitter, low, high)
		assert.LessOrEqual(t, low, -jitter*9/10, "a jitter of %v gives %v to %v", jitter, low, high)
		assert.LessOrEqual(t, high, jitter, "a jitter of %v gives %v to %v", jitter, low, high)
		assert.GreaterOrEqual(t, high, jitter*9/10, "a jitter of %v gives %v to %v", jitter, low, high)
	}
}
