package index

import (
	"maps"
	"math"
	"slices"
	"strings"
)

// A Group is the cells of one configuration: only their repeats differ.
type Group struct {
	Name  string // arguments, and the flags that vary
	Flags string // the flags that vary
	Cells []*Cell
}

// Groups returns the cells by configuration, in the order of the file.
func (idx *Index) Groups() (all []*Group) {
	by := map[string]*Group{}
	for _, c := range idx.Cells {
		name := c.Configuration(idx.Dimensions)
		g := by[name]
		if g == nil {
			g = &Group{Name: name, Flags: strings.TrimSpace(strings.TrimPrefix(name, c.Args.String()))}
			by[name], all = g, append(all, g)
		}
		g.Cells = append(g.Cells, c)
	}
	return all
}

// Flags returns the flags that any of the cells sets, in order of name.
func (idx *Index) Flags() []string {
	set := map[string]bool{}
	for _, c := range idx.Cells {
		for f := range c.Flags {
			set[f] = true
		}
	}
	return slices.Sorted(maps.Keys(set))
}

// Verdicts returns the verdicts of the group's cells in words: "1 invalid, 2 valid".
func (g *Group) Verdicts() string { return tally(g.Cells) }

// Total returns the sum of a measure over the group's finished runs; NaN where none has it. Inconclusive runs count:
// damage that a check found stays damage.
func (g *Group) Total(name string) float64 {
	sum := 0.0
	found := false
	for _, c := range g.Cells {
		if c.State != Finished || c.Outcome == nil || c.Outcome.Metrics == nil {
			continue
		}
		if v := c.Outcome.Metrics.Value(name); !math.IsNaN(v) {
			sum = sum + v
			found = true
		}
	}
	if !found {
		return math.NaN()
	}
	return sum
}
