package stats

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat/distuv"
)

// enumeratedP computes the aligned rank test from its definition, by trying every assignment to the samples.
func enumeratedP(blocks Blocks) float64 {
	var aligned [][]float64
	for _, b := range blocks {
		values := slices.Concat(b[:]...)
		median := Median(values)
		for i := range values {
			values[i] -= median
		}
		aligned = append(aligned, values)
	}
	rankSum := func(values []float64, chosen uint) (sum int) {
		for i, v := range values {
			for _, w := range slices.Concat(aligned...) {
				if chosen>>i&1 == 1 && v != w {
					sum += int(math.Copysign(1, v-w))
				}
			}
		}
		return sum
	}
	excesses := []int{0} // over the observed sum
	for i, values := range aligned {
		var next []int
		observed := rankSum(values, ^uint(0)<<len(blocks[i][0]))
		for chosen := range uint(1) << len(values) {
			if more := rankSum(values, chosen) - observed; bits.OnesCount(chosen) == len(blocks[i][1]) {
				for _, e := range excesses {
					next = append(next, e+more)
				}
			}
		}
		excesses = next
	}
	slices.Sort(excesses)
	below, _ := slices.BinarySearch(excesses, 0)
	upTo, _ := slices.BinarySearch(excesses, 1)
	return min(1, 2*float64(min(upTo, len(excesses)-below))/float64(len(excesses)))
}

// unequalBlocks returns blocks of n and m values, whose levels differ far more than their values do.
func unequalBlocks(count, n, m int, shift float64, noise func() float64) Blocks {
	blocks := make(Blocks, count)
	for i := range blocks {
		for side, size := range []int{n, m} {
			for range size {
				blocks[i][side] = append(blocks[i][side], 100*float64(i)+shift*float64(side)+noise())
			}
		}
	}
	return blocks
}

func TestAlignedRanksCountsAllPermutations(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	noise := func() float64 { return float64(rng.IntN(6)) }
	for range 200 {
		var blocks Blocks
		shift := []float64{-9, 0, 2, 9}[rng.IntN(4)]
		for range 2 {
			blocks = append(blocks, unequalBlocks(1+rng.IntN(2), 1+rng.IntN(3), 1+rng.IntN(2), shift, noise)...)
		}
		got, side := blocks.AlignedRanks()
		if want := enumeratedP(blocks); math.Abs(got-want) > 1e-12 {
			t.Fatalf("%v: got %v, want %v", blocks, got, want)
		}
		if math.Abs(shift) == 9 {
			require.Equal(t, blocks.SmallestP(), got)
			require.Equal(t, shift, float64(9*side))
		}
	}
}

// If the samples do not overlap, the exact P is the smallest one, and the approximation is many times larger.
func TestAlignedRanksIsExactWhereMannWhitneyIs(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for _, tc := range []struct {
		n, m      int
		wantExact bool
	}{{89, 11, true}, {90, 11, false}, {120, 4, true}, {300, 10, true}, {301, 10, false}} {
		blocks := slices.Concat(
			unequalBlocks(1, 40, 2, 50, rng.Float64), unequalBlocks(1, tc.n-40, tc.m-2, 50, rng.Float64))
		p, _ := blocks.AlignedRanks()
		if got := math.Abs(p/blocks.SmallestP()-1) < 1e-6; got != tc.wantExact {
			t.Errorf("%+v: got %v, and the exact P is %v", tc, p, blocks.SmallestP())
		}
	}
}

func TestAlignedRanksTakesUnboundedValuesAsTheLargest(t *testing.T) {
	inf := []float64{math.Inf(1)}
	blocks := append(slices.Repeat(Blocks{{{1}, inf}}, 6), [2][]float64{inf, inf})
	p, side := blocks.AlignedRanks()
	assert.Equal(t, 2.0/64, p)
	assert.Equal(t, 1, side)
	if p, _ := slices.Repeat(Blocks{{inf, inf}}, 60).AlignedRanks(); p != 1 {
		t.Errorf("equal pairs: got %v, want 1", p)
	}
}

func TestAlignedRanksHasItsLevelAndPower(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2))
	for _, pairs := range []int{12, 60} {
		var shifts []float64
		for range 5 {
			shift, _ := unequalBlocks(pairs, 1, 1, 0, rng.NormFloat64).Detectable(Level, rng)
			shifts = append(shifts, shift)
		}
		for _, tc := range []struct{ shift, least, most float64 }{{0, 30, 65}, {Median(shifts), 650, 900}} {
			found := 0.0
			for range 1000 {
				if p, _ := unequalBlocks(pairs, 1, 1, tc.shift, rng.NormFloat64).AlignedRanks(); p <= Level {
					found++
				}
			}
			assert.GreaterOrEqual(t, found, tc.least, "%d pairs", pairs)
			assert.LessOrEqual(t, found, tc.most, "%d pairs", pairs)
		}
	}
}

func TestMedianRankFollowsTheBinomialDistribution(t *testing.T) {
	for _, n := range []int{5, 6, 30, 1074, 1075, 10_000} {
		k := float64(MedianRank(n))
		d := distuv.Binomial{N: float64(n), P: 0.5}
		assert.LessOrEqual(t, d.CDF(k-1), 0.025, "%d values", n)
		assert.Greater(t, d.CDF(k), 0.025, "%d values", n)
	}
}
