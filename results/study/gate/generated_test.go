package gate

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A plannedNight is one night of a generated history, with what is true of it.
type plannedNight struct {
	timeout         float64 // a factor for the target's outage
	missing, accept bool
	good            bool // it is no worse than the normal level
	doubled         bool // it has twice the normal level, of which there are at least ten nights
}

// A generator plans histories. It knows the normal level by the manual's rules, and nothing of the gate's code.
type generator struct {
	nights       []plannedNight
	normal, last float64 // the normal level, and that of the last night
	atNormal     int     // nights since the normal level was set that had it
	better       int     // nights in a row that had half of it
}

// generate returns a history of about that many nights. After the first, they are stretches of good nights,
// regressions, gains and missing nights, and accepts, in any order.
func generate(rng *rand.Rand, nights int) []plannedNight {
	g := &generator{normal: 1}
	g.run(1, false)
	for len(g.nights) < nights {
		level := g.normal
		length := 1 + rng.IntN(6)
		if rng.IntN(2) == 0 {
			length = 1
		}
		switch kind := rng.IntN(20); {
		case kind < 8:
			length += rng.IntN(4)
		case kind < 13:
			level *= 2
		case kind < 14:
			level *= 3
		case kind < 17:
			level /= 2
		case kind < 19:
			g.nights = append(g.nights, slices.Repeat([]plannedNight{{missing: true}}, length)...)
			continue
		default:
			g.run(g.last, true)
			continue
		}
		for range length {
			g.run(level, false)
		}
	}
	return g.nights
}

func (g *generator) run(level float64, accept bool) {
	g.nights = append(g.nights, plannedNight{
		timeout: level, accept: accept, good: level <= g.normal,
		doubled: level == 2*g.normal && g.atNormal >= goodNights && !accept,
	})
	if g.last, g.better = level, g.better+1; level >= g.normal {
		g.better = 0
	}
	switch {
	case level == g.normal:
		g.atNormal++
	case accept:
		g.normal = level
		g.atNormal = 1
		g.better = 0
	case g.better == 5:
		g.normal = level
		g.atNormal = 5
		g.better = 0
	}
}

// A rate counts in how many of some nights the gate failed.
type rate struct{ failed, of int }

func (r *rate) count(failed bool) {
	if r.of++; failed {
		r.failed++
	}
}

func (r rate) percent() float64 { return 100 * float64(r.failed) / float64(r.of) }

// errorRates runs generated histories with the settings of the recipes in docs/tasks/nightly.md, as far as adjust leaves them.
func errorRates(t testing.TB, seeds int, adjust func(*rand.Rand, *settings)) (good, doubled rate) {
	var last settings
	flagsTarget := func(c index.Change) bool {
		name := measure.Outage
		if last.loop == "closed" {
			name = "throughput"
		}
		return c.Regression && c.MeasureName == name && strings.HasSuffix(c.Configuration, " "+last.targetFault())
	}
	for seed := range uint64(seeds) {
		w := &nightly{TB: t, seed: seed}
		rng := rand.New(rand.NewPCG(seed, 0))
		for _, n := range generate(rng, nights) {
			x := w.next(func(_ int, s *settings) {
				s.rates = "200"
				s.repeats = 5
				s.timeout = n.timeout
				s.missing = n.missing
				s.request.Accept = n.accept
				noisyMedian(w, s)
				adjust(rng, s)
				last = *s
			})
			if n.good {
				good.count(x.Baseline.Status().Exit() != 0)
			}
			if n.doubled && (last.loop != "uniform" || n.timeout > 1) { // below that, an open loop has no outage
				doubled.count(slices.ContainsFunc(x.Baseline.Changes, flagsTarget))
			}
		}
	}
	return good, doubled
}

// drawElection returns the numbers of a leader kill. The first of two followers times out after one to two election
// timeouts, and one vote in ten is split.
func drawElection(rng *rand.Rand, timeout float64) numbers {
	round := func() float64 { return 1 + min(rng.Float64(), rng.Float64()) }
	length := round()
	for rng.IntN(10) == 0 {
		length += round()
	}
	return numbers{outage: 1000 * length * timeout, p99: 900 * length, errorPercent: length}
}

func noisyNights(rng *rand.Rand, s *settings) { s.speed = 1 + 0.05*(2*rng.Float64()-1) }

func TestErrorRates(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	t.Parallel()
	seeds := 200
	good, doubled := errorRates(t, seeds, noisyNights)
	t.Logf("%.1f %% of %d good nights fail, and %.1f %% of %d with a doubling",
		good.percent(), good.of, doubled.percent(), doubled.of)
	assert.LessOrEqual(t, good.percent(), 3.0)
	assert.GreaterOrEqual(t, doubled.percent(), 95.0)
	assert.GreaterOrEqual(t, 2*doubled.of, 5*seeds)
}

// withoutFault makes the target a cell without a fault, in a matrix without thresholds.
func withoutFault(loop string) func(*rand.Rand, *settings) {
	return func(rng *rand.Rand, s *settings) { noisyNights(rng, s); s.loop = loop }
}

var loops = []string{"closed", "uniform"}

// TestErrorRatesOfTheDefaultGate has few histories, as the rank test is slow with ties. The benchmark has more.
func TestErrorRatesOfTheDefaultGate(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for _, loop := range loops {
		good, doubled := errorRates(t, 4, withoutFault(loop))
		assert.LessOrEqual(t, good.percent(), 3.0, loop)
		assert.GreaterOrEqual(t, doubled.percent(), 95.0, loop)
		assert.GreaterOrEqual(t, doubled.of, 10, loop)
	}
}

func BenchmarkNightlyGateWithoutFault(b *testing.B) {
	for _, loop := range loops {
		good, doubled := errorRates(b, benchHistories(), withoutFault(loop))
		b.Logf("%s: %.1f %% of good nights fail, and %.1f %% of those with a doubling",
			loop, good.percent(), doubled.percent())
	}
}
