package userspace

import (
	"math/rand/v2"

	"github.com/reckon-bench/reckon/reckon/internal/correlated"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/seed"
)

// draws holds the random streams of a path, one for each kind of chance, so that adding corruption
// to a path does not change which packets it loses. Values are drawn in the order of the path's
// packets; a stream is made at its first draw.
type draws struct {
	seed uint64
	path link.Path

	loss, burst, duplicate, corrupt, reorder, jitter source
}

// A source is the random stream of one kind of chance, with the last number that a correlation depends on.
type source struct {
	rng *rand.Rand
	correlated.Sequence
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
