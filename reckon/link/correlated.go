package link

import (
	"math"
	"math/rand/v2"
	"sync"
	"time"
)

// This file draws random numbers as the kernel's netem does when it is given a correlation: each number is a weighted
// mean of the last one and a fresh one.
//
// Two consequences surprise people, and are reproduced so that a netem line means the same on every kind of link. A
// mean lies nearer to one half than a fresh number, so a correlation makes rare events rarer. And a delay is chosen by
// the number's low bits, which stay independent unless the correlation is nearly 1.

// A CorrelatedSequence remembers the last number of one kind of draw. The zero value is ready to use.
type CorrelatedSequence struct {
	last    uint32
	started bool
}

// next returns the next number. The correlation is from 0 to 1.
func (s *CorrelatedSequence) next(rng *rand.Rand, correlation float64) uint32 {
	if !s.started {
		s.last = rng.Uint32()
		s.started = true
	}
	weight := uint64(correlation * (1 << 32)) // in fixed point, so that every machine draws the same
	s.last = uint32((weight*uint64(s.last) + (1<<32-weight)*uint64(rng.Uint32())) >> 32)
	return s.last
}

// Happens draws whether an event of the nominal probability p happens. It draws nothing if p is 0.
func (s *CorrelatedSequence) Happens(rng *rand.Rand, p, correlation float64) bool {
	switch {
	case p <= 0:
		return false
	case correlation == 0:
		return rng.Float64() < p
	}
	return float64(s.next(rng, correlation)) <= p*math.MaxUint32
}

// tableUnit is the entry of a distribution's table that stands for one jitter.
const tableUnit = 8192

// Deviation draws by how much a delay differs from its mean. The table is a link.Table, and the jitter is above 0.
func (s *CorrelatedSequence) Deviation(rng *rand.Rand, table []int16, jitter time.Duration, correlation float64) time.Duration {
	n := s.next(rng, correlation)
	switch {
	case len(table) > 0:
		return time.Duration(float64(jitter) * float64(table[n%uint32(len(table))]) / tableUnit)
	case 2*jitter > math.MaxUint32: // beyond the kernel's limit, a remainder would not reach the upper end
		return time.Duration(float64(n)/math.MaxUint32*float64(2*jitter)) - jitter
	}
	return time.Duration(n)%(2*jitter) - jitter
}

// shares caches Share by its arguments: a network has many paths and few shapes.
var shares sync.Map

// correlatedShare estimates how often Happens reports true in the long run. It is 0 or 1 only if p is.
func correlatedShare(p, correlation float64) float64 {
	if correlation == 0 || p <= 0 || p >= 1 {
		return p
	}
	key := [2]float64{p, correlation}
	if share, ok := shares.Load(key); ok {
		return share.(float64)
	}
	const draws = 1 << 20
	s := CorrelatedSequence{last: 1 << 31, started: true}
	rng := rand.New(rand.NewPCG(1, 2))
	count := 0.
	for range draws {
		if s.Happens(rng, p, correlation) {
			count++
		}
	}
	share := (count + 0.5) / (draws + 1)
	shares.Store(key, share)
	return share
}
