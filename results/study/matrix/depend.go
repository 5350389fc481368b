package matrix

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Values of a flag that wants a number of nodes, and that depend on how many the cell has.
var dependent = map[string]func(nodes int) int{
	"minority": func(nodes int) int { return (nodes - 1) / 2 }, // the most without which the others are a majority
	"majority": func(nodes int) int { return nodes/2 + 1 },
	"all":      func(nodes int) int { return nodes },
}

const (
	nodesFlag   = "number-nodes"
	regionsFlag = "wan-regions" // a list of the nodes' regions, and so of as many nodes
)

// depend replaces values that depend on the cell's number of nodes.
func (c *Cell) depend() {
	for name, v := range c.Flags {
		number := dependent[value(v).String()]
		if number == nil || name == nodesFlag || !wantsNumber(name) {
			continue
		}
		text, ok := c.Value(nodesFlag)
		list, placed := c.Value(regionsFlag)
		switch {
		case ok:
		case !placed:
			text = defaultNodes()
		case declaredFlags(c.Args)[regionsFlag]:
			text = strconv.Itoa(countRegions(list))
		default: // the regions are those of the file's other cells
			text = defaultNodes()
			if c.byRegions == nil {
				c.byRegions = plan.Flags{}
			}
			c.byRegions[name] = value{strconv.Itoa(number(countRegions(list)))}
		}
		if n, err := strconv.Atoi(text); err == nil { // else the plan refuses it
			c.Flags[name] = value{strconv.Itoa(number(n))}
			if number(n) == 0 {
				c.computedZeros = append(c.computedZeros, name)
			}
		}
	}
}

// checkNodeCount returns an error if a file gave the planned cell more nodes than its numbers were computed for.
func (f *File) checkNodeCount(c *Cell) error {
	if c.plan.Import == nil || c.plan.Import.FlagsBefore[nodesFlag] == nil {
		return nil
	}
	isDependent := func(v value) bool { return dependent[v.String()] != nil }
	for _, name := range sortedKeys(c.Flags) {
		hasDependent := func(b product) bool { a, _ := b.axis(name); return slices.ContainsFunc(a.values, isDependent) }
		if wantsNumber(name) && slices.ContainsFunc(f.products, hasDependent) {
			return fmt.Errorf("--%s depends on the number of nodes, which %s sets; add %s: %d to the flags",
				name, c.plan.Import.File, nodesFlag, len(c.plan.Setting.Nodes))
		}
	}
	return nil
}

// checkComputedZeros returns an error if a number of nodes came out as 0. Only a 0 that the user wrote is a control.
func (c *Cell) checkComputedZeros() error {
	for _, name := range c.computedZeros {
		if c.Flags[name] != nil {
			return fmt.Errorf("--%s minority: that is 0 of so few nodes; want 3 or more, or 0 for a control", name)
		}
	}
	return nil
}

func defaultNodes() string { return reckon.Topologies.All()[0].Flags().Lookup(nodesFlag).DefValue }

// namingDimensions returns the dimensions by which the cells' directories are named. A number of nodes that differs
// only because a cell takes no regions is none, so that names are the same in every release.
func namingDimensions(all []*Cell) []Dimension {
	return Dimensions(countedByRegions(all))
}

// countedByRegions returns the cells with the numbers of nodes that they would have if all took the file's regions.
func countedByRegions(all []*Cell) []*Cell {
	all = slices.Clone(all)
	for i, c := range all {
		if c.byRegions == nil {
			continue
		}
		counted := *c
		counted.Flags = maps.Clone(c.Flags)
		all[i] = &counted
		for name, v := range c.byRegions {
			if c.Flags[name] != nil {
				all[i].Flags[name] = v
			}
		}
	}
	return all
}

func countRegions(regions string) int { return strings.Count(regions, ",") + 1 }

// wantsNumber reports whether the flag of a fault takes a whole number: for others, "all" is a value
// of their own.
func wantsNumber(name string) bool {
	for _, w := range reckon.Faults.All() {
		if f := w.Flags().Lookup(name); f != nil {
			return f.Value.Type() == "int"
		}
	}
	return false
}

// dependentValues returns what a value may stand for in the file: itself, or a number for each number
// of nodes.
func (f *File) dependentValues(name, v string) []string {
	number := dependent[v]
	if number == nil || name == nodesFlag || !wantsNumber(name) {
		return []string{v}
	}
	all := []string{}
	for _, list := range f.values(regionsFlag) {
		all = append(all, strconv.Itoa(number(countRegions(list))))
	}
	for _, text := range append(f.values(nodesFlag), defaultNodes()) {
		if n, err := strconv.Atoi(text); err == nil {
			all = append(all, strconv.Itoa(number(n)))
		}
	}
	return all
}
