package compare

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// The values of Result.Test.
const (
	mannWhitney  = "mann-whitney"
	alignedRanks = "aligned-ranks"
)

// A design names the block of each run of a cell, for the two tests.
//
// The fine test sees a small change among runs that chance makes very different, but only in the blocks that both sides
// have. The coarse test sees a large change even if they have none in common.
type design struct{ coarse, fine [2][]string }

// design returns the cell's blocks. A gate has the runs' circumstances, and other cells have pairs.
func (c *Cell) design() design {
	oneBlock := [2][]string{make([]string, len(c.Runs[0])), make([]string, len(c.Runs[1]))}
	if c.Gate == nil {
		return design{coarse: oneBlock, fine: c.pairNames()}
	}
	d := design{coarse: oneBlock, fine: conditions.ChanceConditions(c.Runs[0], c.Runs[1])}
	if roles, ok := c.targetRoles(); ok {
		d.coarse = roles
	}
	return d
}

// targetRoles says of each run whether it hit the leader. ok is false unless all runs had a random target.
func (c *Cell) targetRoles() (roles [2][]string, ok bool) {
	for side, runs := range c.Runs {
		for _, r := range runs {
			isHit, isRandom := r.Conditions().HitLeader()
			if !isRandom {
				return roles, false
			}
			roles[side] = append(roles[side], fmt.Sprint(isHit))
		}
	}
	return roles, true
}

// pairNames pairs the runs by the repeat of their matrix or by their seed. Those without a partner form one more block.
func (c *Cell) pairNames() (names [2][]string) {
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

// A rankTest compares the values of a result within blocks.
type rankTest struct {
	blockOf    [2][]int // for each value; blocks are numbered in the order of their first values
	blockCount int
}

func newRankTest(blockNames [2][]string) (t rankTest) {
	numbers := map[string]int{}
	for side, names := range blockNames {
		for _, name := range names {
			if _, ok := numbers[name]; !ok {
				numbers[name] = t.blockCount
				t.blockCount++
			}
			t.blockOf[side] = append(t.blockOf[side], numbers[name])
		}
	}
	return t
}

func (t rankTest) name() string {
	if t.blockCount > 1 {
		return alignedRanks
	}
	return mannWhitney
}

func (t rankTest) hasSameBlocks(other rankTest) bool {
	return slices.EqualFunc(t.blockOf[:], other.blockOf[:], slices.Equal)
}

// blocks divides the values into the blocks that both sides have.
func (t rankTest) blocks(values [2][]float64) stats.Blocks {
	blocks := make(stats.Blocks, t.blockCount)
	for side, numbers := range t.blockOf {
		for i, n := range numbers {
			blocks[n][side] = append(blocks[n][side], values[side][i])
		}
	}
	return slices.DeleteFunc(blocks, func(b [2][]float64) bool { return len(b[0]) == 0 || len(b[1]) == 0 })
}

// A testOutcome is what one rank test found.
type testOutcome struct {
	p              float64
	side           int  // 1 if the values of B tend to be the larger ones, and -1 if those of A do
	belowMinChange bool // the sides differ, but by less than the minimum change
}

func (t rankTest) run(values [2][]float64) testOutcome {
	if t.name() == alignedRanks {
		p, side := t.blocks(values).AlignedRanks()
		return testOutcome{p: p, side: side}
	}
	a := values[0]
	b := values[1]
	found := stats.MannWhitney(a, b)
	return testOutcome{p: found.P, side: cmp.Compare(found.U, float64(len(a)*len(b))/2)}
}

// detectable returns the smallest shift that the test finds in four of five comparisons of such values.
func (t rankTest) detectable(values [2][]float64, level float64, rng *rand.Rand) (shift float64, ok bool) {
	if t.name() == alignedRanks {
		return t.blocks(values).Detectable(level, rng)
	}
	return stats.Detectable(values[0], values[1], level, rng)
}
