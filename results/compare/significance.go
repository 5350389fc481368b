package compare

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/result/conditions"
	"github.com/reckon-bench/reckon/reckon/seed"
	"github.com/reckon-bench/reckon/reckon/stats"
)

// The values of Result.Test.
const (
	mannWhitney  = "mann-whitney"
	alignedRanks = "aligned-ranks"
)

// blockNames returns the block of each run. A gate's blocks are the runs' circumstances. Other runs are paired by the
// repeat of their matrix or by their seed, and those without a partner form one more block.
func (c *Cell) blockNames() (names [2][]string) {
	if c.Gate != nil {
		return conditions.Circumstances(c.Runs[0], c.Runs[1])
	}
	bySeed := slices.ContainsFunc(slices.Concat(c.Runs[:]...), func(r Run) bool { return r.Conditions().Block == "" })
	for side, runs := range c.Runs {
		for _, r := range runs {
			name, _, _ := strings.Cut(r.Conditions().Block, ":")
			if bySeed {
				name = fmt.Sprint(r.Seed)
			}
			names[side] = append(names[side], name)
		}
	}
	for side := range names {
		for i, name := range names[side] {
			if !slices.Contains(names[1-side], name) {
				names[side][i] = ""
			}
		}
	}
	return names
}

// inBlocks divides values that correspond to r.Values into the blocks that both sides have.
func (r *Result) inBlocks(a, b []float64) (blocks stats.Blocks) {
	places := map[string]int{}
	for side, values := range [][]float64{a, b} {
		for i, name := range r.blockNames[side] {
			if _, seen := places[name]; !seen {
				places[name], blocks = len(blocks), append(blocks, [2][]float64{})
			}
			blocks[places[name]][side] = append(blocks[places[name]][side], values[i])
		}
	}
	return slices.DeleteFunc(blocks, func(b [2][]float64) bool { return len(b[0]) == 0 || len(b[1]) == 0 })
}

// test chooses the test, and sets the P values and the interval of the difference. The choice follows from the sizes
// of the blocks and the corrected level: a choice by the values would raise the rate of false alarms.
func (r *Result) test(level float64) {
	blocks := r.inBlocks(r.Values[0], r.Values[1])
	if r.Test = mannWhitney; len(blocks) > 1 && blocks.SmallestP() <= level {
		r.Test = alignedRanks
	}
	a, b := r.rankedValues(0), r.rankedValues(1)
	r.TestP, r.side = r.rankTest(a, b)
	if r.P = r.TestP; r.Test != mannWhitney {
		r.P = Number(stats.MannWhitney(a, b).P)
	}
	if r.gate != nil {
		r.requireMinChange()
		r.matchBaseline(blocks)
		return
	}
	r.setInterval()
}

// rankTest returns the chosen test's P, and 1 if the values of b tend to be the larger ones, or -1 if those of a do.
func (r *Result) rankTest(a, b []float64) (Number, int) {
	if r.Test == alignedRanks {
		p, side := r.inBlocks(a, b).AlignedRanks()
		return Number(p), side
	}
	t := stats.MannWhitney(a, b)
	return Number(t.P), cmp.Compare(t.U, float64(len(a)*len(b))/2)
}

// correctPValues corrects the P values of a family, and marks what differs.
func (c *Comparison) correctPValues(family []*Result) {
	var p, pooled []float64
	for _, r := range family {
		p, pooled = append(p, float64(r.TestP)), append(pooled, float64(r.P))
	}
	pooled = stats.Holm(pooled)
	for i, corrected := range stats.Holm(p) {
		r := family[i]
		if r.wasWorse() && r.of.Worse(float64(r.side)) {
			corrected, pooled[i] = p[i], float64(r.P)
		}
		r.Corrected, r.TestCorrected, r.Differs = Number(pooled[i]), Number(corrected), corrected <= stats.Level
		change := float64(r.side) // what the test compares: in which side the larger values are
		if change == 0 {
			change = float64(r.Difference)
		}
		r.Regression = r.Differs && r.of.Worse(change)
		r.withholdIfFlattered()
		c.Regression = c.Regression || (r.Regression && r.Family != Secondary)
	}
}

// level returns the P value below which the most significant test of the result's family is
// significant, by Holm's method.
func (c *Comparison) level(r *Result) float64 { return stats.Level / float64(c.testCount(r)) }

func (r *Result) setInterval() {
	a, b := r.Values[0], r.Values[1]
	i, ok := stats.DifferenceOfMedians(a, b, seed.Stream(1, "interval of "+r.Measure))
	switch {
	case ok:
		r.Interval = []Number{Number(i.Low), Number(i.High)}
		if !r.Interval[0].Finite() || !r.Interval[1].Finite() {
			r.Infinite = []string{formatInfinite(i.Low), formatInfinite(i.High)}
		}
	case min(len(a), len(b)) < stats.MinRepeats:
		r.NoInterval = fmt.Sprintf("too few repeats for an interval: %d and %d, at least %d each are needed",
			len(a), len(b), stats.MinRepeats)
	default:
		r.NoInterval = "no interval: too many values are unbounded"
	}
}

// formatInfinite returns "inf" or "-inf" for an infinite number, and "" for any other.
func formatInfinite(x float64) string {
	if math.IsInf(x, 0) {
		return Decimal(x)
	}
	return ""
}

// setDetectable sets the smallest difference that these runs could have detected at the significance level.
func (r *Result) setDetectable(level float64) {
	if r.gate != nil {
		return
	}
	rng := seed.Stream(1, "detectable "+r.Measure)
	if r.Test == alignedRanks {
		if d, ok := r.inBlocks(r.Values[0], r.Values[1]).Detectable(level, rng); ok {
			r.Detectable = Number(d)
			return
		}
	}
	// This also stands in for pairs whose differences do not vary.
	if d, ok := stats.Detectable(r.Values[0], r.Values[1], level, rng); ok {
		r.Detectable = Number(d)
	}
}
