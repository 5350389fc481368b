package link

import (
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"time"

	"gonum.org/v1/gonum/stat/distuv"
)

// The code in expect*.go works out what probes of a path may measure: bounds of their median delay and of how many are
// lost. It is pure.

// How many paths are probed. Before the load that is every path, up to MaxProbed, which covers 17
// hosts. With more hosts, every host is at both ends of some probed path, and the others are drawn
// at random.
const (
	MaxProbed         = 300
	ProbePackets      = 10  // for a path that loses nothing
	ProbeLossyPackets = 200 // at most, for a path that does
	probeBudget       = 6000
)

// Probes returns how many packets probe a path with the shape before the load, given the number of
// paths that are probed.
func Probes(s Shape, paths int) int {
	if ProbeSurvives(s) == 1 {
		return ProbePackets
	}
	return min(max(probeBudget/paths, ProbePackets), ProbeLossyPackets)
}

// ProbeTooLarge is the number of probes sent above a path's MTU. The path must drop all of them.
const ProbeTooLarge = 5

// ProbePayload is the size of a probe's payload in bytes: the number of its train, its number in that train, and a checksum
// of both.
const ProbePayload = 12

// ProbeBytes is the length of a probe, IP header included.
const ProbeBytes = 20 + 8 + ProbePayload

// clockError is by how much a measured delay may be too short: kernels stamp packets on the
// real-time clock, which may be slewed between the two readings.
const clockError = 200 * time.Microsecond

// negligibleProbability is the probability below which a result counts as impossible. With a million
// judgements a night, one night in thirty would have a false alarm; a wrong fabric is off by far
// more.
const negligibleProbability = 1e-9

// Expectation is the range of measurements that a correct path can give.
type Expectation struct {
	// Floor and Ceiling bound the median delay. No packet travels faster than its delay, so the
	// Floor is exact except for clockError; the Ceiling allows for a busy machine.
	Floor, Ceiling time.Duration
	// Fewest and Most bound how many packets are lost.
	Fewest, Most int
}

// Expect returns what n successive probes of a path with the shape measure, on a machine that may
// deliver late by slack. Correlated loss is not bounded: n packets may all fall into one burst.
func Expect(s Shape, n int, slack time.Duration) Expectation {
	e := Expectation{Most: n}
	if s.Cut {
		e.Fewest = n
		return e
	}
	low, high := medianBounds(s)
	if s.Rate > 0 {
		high = ProbeLatest(s) // packets leave in order, so a late one holds up the others
	}
	wire := ProbeOnTheWire(s, ProbeBytes)
	e.Ceiling = high + time.Duration(n)*wire + slack // the probes themselves queue behind the rate
	if s.Reorder == 0 {                              // a packet that overtakes others skips the delay and the queue
		e.Floor = max(low+wire-clockError, 0)
	}
	if ProbeIndependentLoss(s) {
		e.Fewest, _ = binomialBounds(n, s.Loss)
		_, e.Most = binomialBounds(n, s.Loss+s.Corrupt*(1-s.Loss)) // a flipped bit fails a checksum, if one is verified
	}
	return e
}

// ProbeIndependentLoss reports whether the loss of a packet says nothing about the next.
func ProbeIndependentLoss(s Shape) bool {
	return s.Burst == (Burst{}) && s.Correlation.Loss == 0 && s.Correlation.Corrupt == 0
}

// medianBounds bounds the median of ten delays or more: the probability that five of ten deviates all
// fall among the rarest hundredth on one side is 3e-8.
func medianBounds(s Shape) (low, high time.Duration) {
	if s.Jitter == 0 {
		return s.Delay, s.Delay
	}
	if s.Correlation.Jitter != 0 { // all delays may be the same
		return ProbeEarliest(s), ProbeLatest(s)
	}
	lowest := -1.
	highest := 1.
	if t := s.Distribution.Table(); t != nil {
		t = slices.Clone(t)
		slices.Sort(t)
		lowest = float64(t[len(t)/100]) / Scale
		highest = float64(t[len(t)-1-len(t)/100]) / Scale
	}
	at := func(x float64) time.Duration { return max(s.Delay+time.Duration(x*float64(s.Jitter)), 0) }
	return at(lowest), at(highest)
}

// ProbeLatest returns the longest delay that the shape can give a probe, ignoring the rate limit.
func ProbeLatest(s Shape) time.Duration {
	const deviate = 4 // the largest of a link.Table
	if s.Jitter == 0 {
		return s.Delay
	}
	return s.Delay + deviate*s.Jitter
}

// ProbeEarliest returns the shortest delay that the shape can give a packet.
func ProbeEarliest(s Shape) time.Duration {
	const deviate = 4 // the largest of a link.Table
	switch {
	case s.Reorder != 0: // it may skip the delay
		return 0
	case s.Distribution.Table() == nil:
		return s.Delay - s.Jitter
	}
	return max(s.Delay-deviate*s.Jitter, 0)
}

// ProbeOnTheWire returns how long a packet takes at the path's rate.
func ProbeOnTheWire(s Shape, bytes int) time.Duration {
	if s.Rate == 0 {
		return 0
	}
	return time.Duration(math.Min(float64(bytes)*8/float64(s.Rate)*1e9, float64(time.Hour)))
}

// binomialBounds bounds how often something of probability p happens in n trials: fewest is the smallest
// k for which P(X <= k) is not impossible, most the largest for which P(X >= k) is not.
func binomialBounds(n int, p float64) (fewest, most int) {
	switch {
	case p <= 0:
		return 0, 0
	case p >= 1:
		return n, n
	}
	b := distuv.Binomial{N: float64(n), P: p}
	fewest = sort.Search(n, func(k int) bool { return b.CDF(float64(k)) >= negligibleProbability })
	most = sort.Search(n, func(k int) bool { return b.Survival(float64(k)) < negligibleProbability })
	return fewest, most
}

// ProbeEnough returns how many packets must be sent so that an event of probability p almost certainly affects at least one.
// The result is from 3 to ProbeLossyPackets.
func ProbeEnough(p float64) int {
	const least = 3
	switch {
	case p >= 1:
		return least
	case p <= 0:
		return ProbeLossyPackets
	}
	return int(min(max(math.Ceil(math.Log(negligibleProbability)/math.Log1p(-p)), least), ProbeLossyPackets))
}

// ProbeSurvives returns the probability that a packet arrives, in the long run.
func ProbeSurvives(s Shape) float64 {
	s = s.Uncorrelated()
	return (1 - s.Loss) * (1 - s.Burst.Loss()) * (1 - s.Corrupt)
}

// ProbePaths chooses at most limit of the paths between the hosts. If there are more, it takes a ring
// through all hosts, so that each sends and receives, and draws the others at random.
func ProbePaths(hosts []string, limit int, rng *rand.Rand) (paths []Path) {
	n := len(hosts)
	if n*(n-1) <= limit {
		for _, a := range hosts {
			for _, b := range hosts {
				if a != b {
					paths = append(paths, Path{From: a, To: b})
				}
			}
		}
		return paths
	}
	taken := map[Path]bool{}
	take := func(i, j int) {
		p := Path{From: hosts[i], To: hosts[j]}
		if i != j && !taken[p] {
			taken[p] = true
			paths = append(paths, p)
		}
	}
	ring := rng.Perm(n)
	for i := 0; i < n && len(paths) < limit; i++ {
		take(ring[i], ring[(i+1)%n])
	}
	for len(paths) < limit { // there are more than limit, so this loop ends
		take(rng.IntN(n), rng.IntN(n))
	}
	return paths
}
