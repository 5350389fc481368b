package link

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

const ms = time.Millisecond

func TestExpect(t *testing.T) {
	const slack = 100 * ms
	for _, c := range []struct {
		name  string
		shape Shape
		n     int
		want  Expectation
	}{
		{"a wire", Shape{}, 10, Expectation{0, slack, 0, 0}},
		{"a delay: nothing is faster, but for what clocks are off", Shape{Delay: 20 * ms}, 10, Expectation{20*ms - clockError, 120 * ms, 0, 0}},
		{"even jitter", Shape{Delay: 20 * ms, Jitter: 5 * ms}, 10, Expectation{15*ms - clockError, 125 * ms, 0, 0}},
		{"what overtakes skips the delay", Shape{Delay: 20 * ms, Reorder: 0.1}, 10, Expectation{0, 120 * ms, 0, 0}},
		{"a rate: 40 bytes take 8 ms, and ten queue", Shape{Rate: 40_000}, 10, Expectation{8*ms - clockError, 180 * ms, 0, 0}},
		{"a rate keeps the order: one late packet makes others late", Shape{Delay: 20 * ms, Jitter: 2 * ms, Rate: 400_000}, 10, Expectation{18*ms + 800*time.Microsecond - clockError, 136 * ms, 0, 0}},
		{"ten packets show little of a loss", Shape{Loss: 0.5}, 10, Expectation{0, slack, 0, 10}},
		{"two hundred do", Shape{Loss: 0.3}, 200, Expectation{0, slack, 24, 101}},
		{"a flipped bit may be a lost packet", Shape{Corrupt: 0.01}, 200, Expectation{0, slack, 0, 15}},
		{"a burst may be all of them", Shape{Burst: Burst{P: 0.01, R: 0.2, Bad: 1}}, 10, Expectation{0, slack, 0, 10}},
		{"a cut", Shape{Delay: 20 * ms, Cut: true}, 10, Expectation{0, 0, 10, 10}},
	} {
		if got := Expect(c.shape, c.n, slack); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}

// The median of ten drawn delays is never out of bounds, whatever the distribution.
func TestExpectHoldsDrawnMedians(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, d := range []Distribution{Uniform, Normal, Pareto} {
		s := Shape{Delay: 50 * ms, Jitter: 10 * ms, Distribution: d}
		e := Expect(s, ProbePackets, 0)
		for range 20_000 {
			var delays []time.Duration
			for range ProbePackets {
				delays = append(delays, max(s.Delay+time.Duration(d.Draw(rng)*float64(s.Jitter)), 0))
			}
			slices.Sort(delays)
			m := stats.Quantile(delays, 0.5)
			require.GreaterOrEqual(t, m, e.Floor, "%s", d)
			require.LessOrEqual(t, m, e.Ceiling, "%s", d)
		}
		if width := e.Ceiling - e.Floor; width > 80*ms {
			t.Errorf("%s: bounds are %v apart: they exclude nothing", d, width)
		}
	}
}

func TestBinomial(t *testing.T) {
	for _, c := range []struct {
		n            int
		p            float64
		fewest, most int
	}{
		{10, 0, 0, 0},
		{10, 1, 10, 10},
		{10, 0.5, 0, 10},
		{10, 0.001, 0, 3},
		{100, 0.5, 21, 79},
		{1000, 0.01, 0, 34},
		{100_000, 0.3, 29133, 30871},
	} {
		a, b := binomialBounds(c.n, c.p)
		assert.Equal(t, c.fewest, a, "%d trials of %v", c.n, c.p)
		assert.Equal(t, c.most, b, "%d trials of %v", c.n, c.p)
	}
	for _, p := range []float64{0.05, 0.3, 0.9, 0.999} {
		n := ProbeEnough(p)
		if none := math.Pow(1-p, float64(n)); none > negligibleProbability && n < ProbeLossyPackets {
			t.Errorf("%d trials of %v: none happens with %v", n, p, none)
		}
	}
}

// Every host is heard and hears, each path is probed once, and the seed decides which.
func TestToProbe(t *testing.T) {
	hosts := func(n int) (names []string) {
		for i := range n {
			names = append(names, string(rune('a'+i%26))+string(rune('a'+i/26)))
		}
		return names
	}
	rng := func() *rand.Rand { return rand.New(rand.NewPCG(7, 7)) }
	for _, c := range []struct{ hosts, want int }{{1, 0}, {2, 2}, {5, 20}, {17, 272}, {18, MaxProbed}, {100, MaxProbed}, {300, MaxProbed}} {
		paths := ProbePaths(hosts(c.hosts), MaxProbed, rng())
		from := map[string]bool{}
		to := map[string]bool{}
		seen := map[Path]bool{}
		for _, p := range paths {
			from[p.From] = true
			to[p.To] = true
			seen[p] = true
			if p.From == p.To {
				t.Errorf("%d hosts: path %s", c.hosts, p)
			}
		}
		assert.Len(t, paths, c.want, "%d hosts", c.hosts)
		assert.Len(t, seen, len(paths), "%d hosts", c.hosts)
		if c.hosts > 1 {
			assert.Len(t, from, c.hosts, "%d hosts", c.hosts)
			assert.Len(t, to, c.hosts, "%d hosts", c.hosts)
		}
		if !slices.Equal(paths, ProbePaths(hosts(c.hosts), MaxProbed, rng())) {
			t.Errorf("%d hosts: the same seed takes other paths", c.hosts)
		}
	}
}
