package index

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/amount"
)

// LongestOutage returns the longest outage that the clients of the cell's run had: "1.21 s", "≥ 6.00 s" for one that had
// not ended when the load did, "none" or "not clear". It returns "" where that was not measured.
func (c *Cell) LongestOutage() string {
	if c.State != Finished || c.Outcome == nil || c.Outcome.Metrics == nil || c.Outcome.Metrics.Unavailability == nil {
		return ""
	}
	switch d := c.Findings().Away(); {
	case d == nil:
		return c.Findings().NoOutage()
	case d.Lasted:
		return "≥ " + amount.Length(d.Length)
	default:
		return amount.Length(d.Length)
	}
}

// outageRank orders cells by their longest outage. A run that may have had one comes after those that had none.
func (c *Cell) outageRank() float64 {
	if d := c.Findings().Away(); d != nil {
		return d.Length
	}
	if c.LongestOutage() == "none" {
		return -1
	}
	return 0
}

// LongestOutage returns that of the group's median run, and the range over its conclusive runs: "1.21 s (none to
// 1.52 s)". Of two runs in the middle it takes the mean, or the worse one if either has no outage that ended.
func (g *Group) LongestOutage() string {
	cells := slices.DeleteFunc(slices.Clone(g.Cells), func(c *Cell) bool { return !c.Conclusive() || c.LongestOutage() == "" })
	if len(cells) == 0 {
		return ""
	}
	slices.SortStableFunc(cells, func(a, b *Cell) int { return cmp.Compare(a.outageRank(), b.outageRank()) })
	least, median, most := cells[0].LongestOutage(), cells[len(cells)/2].LongestOutage(), cells[len(cells)-1].LongestOutage()
	if n := len(cells); n%2 == 0 {
		a, b := cells[n/2-1].Findings().Away(), cells[n/2].Findings().Away()
		if a != nil && b != nil && !a.Lasted && !b.Lasted {
			median = amount.Length((a.Length + b.Length) / 2)
		}
	}
	if least == most {
		return median
	}
	return fmt.Sprintf("%s (%s to %s)", median, least, most)
}

// Total returns the sum of a measure over the group's finished runs; NaN where none has it. Inconclusive runs count:
// damage that a check found stays damage.
func (g *Group) Total(name string) float64 {
	sum, found := 0.0, false
	for _, c := range g.Cells {
		if c.State != Finished || c.Outcome == nil || c.Outcome.Metrics == nil {
			continue
		}
		if v := c.Outcome.Metrics.Value(name); !math.IsNaN(v) {
			sum, found = sum+v, true
		}
	}
	if !found {
		return math.NaN()
	}
	return sum
}
