package index

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// ShortNames returns what people read in place of each configuration's name, which is the key. A short name has the
// arguments that vary, and the flags that tell it from the configurations with the same arguments. It changes when
// the file gains a configuration, so it identifies nothing.
func (idx *Index) ShortNames() map[string]string {
	siblings := map[plan.Args][]*matrix.Cell{} // one cell of each configuration, in all shards
	names := map[string]string{}
	for _, c := range idx.allCells() {
		name := c.Configuration(idx.Dimensions)
		if names[name] == "" {
			names[name] = name
			siblings[c.Args] = append(siblings[c.Args], c)
		}
	}
	arguments := slices.DeleteFunc(slices.Clone(idx.Dimensions), func(d matrix.Dimension) bool { return !d.IsArgument() })
	for _, cells := range siblings {
		dims := slices.Concat(arguments, idx.distinguishingFlags(cells))
		for _, c := range cells {
			names[c.Configuration(idx.Dimensions)] = cmp.Or(c.Label, joinLabels(c, dims), c.Args.String())
		}
	}
	return names
}

// ShortTitles returns a function that names a cell for people: its configuration's short name, and its repeat.
func (idx *Index) ShortTitles() func(*Cell) string {
	names := idx.ShortNames()
	return func(c *Cell) string { return fmt.Sprintf("%s #%d", names[c.Configuration(idx.Dimensions)], c.Repeat) }
}

// distinguishingFlags returns flags that are enough to tell the cells apart. Of flags that vary together, the one with
// the shortest values stays.
func (idx *Index) distinguishingFlags(cells []*matrix.Cell) []matrix.Dimension {
	dims := matrix.Dimensions(cells)
	for i, d := range dims {
		dims[i].Usual = ""
		dims[i].Alias = idx.Aliases[d.Name]
	}
	width := func(d matrix.Dimension) int { return len(d.ShownName()) + len(slices.MaxFunc(d.Values, byLength)) }
	longestFirst := slices.Clone(dims)
	slices.SortStableFunc(longestFirst, func(a, b matrix.Dimension) int { return width(b) - width(a) })
	for _, flag := range longestFirst {
		others := slices.DeleteFunc(slices.Clone(dims), func(d matrix.Dimension) bool { return d.Name == flag.Name })
		if haveDistinctLabels(cells, others) {
			dims = others
		}
	}
	return dims
}

func byLength(a, b string) int { return len(a) - len(b) }

func haveDistinctLabels(cells []*matrix.Cell, dims []matrix.Dimension) bool {
	seen := map[string]bool{}
	for _, c := range cells {
		seen[joinLabels(c, dims)] = true
	}
	return len(seen) == len(cells)
}

func joinLabels(c *matrix.Cell, dims []matrix.Dimension) string {
	var labels []string
	for _, d := range dims {
		if label := d.Label(c); label != "" {
			labels = append(labels, label)
		}
	}
	return strings.Join(labels, " ")
}
