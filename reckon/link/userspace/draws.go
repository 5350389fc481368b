package userspace

import (
	"math/rand/v2"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/link"
)

// draws holds a path's random streams, one per impairment, so that adding corruption to a path does not change which
// packets it loses. Values are drawn in packet order. Each stream is created on first use.
type draws struct {
	seed uint64
	path link.Path

	loss, burst, duplicate, corrupt, reorder, jitter source
}

// A source is the random stream of one impairment. It keeps the previous value, for correlation.
type source struct {
	rng *rand.Rand
	link.CorrelatedSequence
}

// stream returns the source's stream, and makes it on first use.
func (d *draws) stream(s *source, kind string) *rand.Rand {
	if s.rng == nil {
		s.rng = seed.Stream(d.seed, "link "+d.path.String()+" "+kind)
	}
	return s.rng
}

// chance draws whether an event of probability p happens. It draws nothing if p is 0.
func (d *draws) chance(s *source, kind string, p, correlation float64) bool {
	return p > 0 && s.Happens(d.stream(s, kind), p, correlation)
}
