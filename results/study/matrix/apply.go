package matrix

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// flagFilter applies each flag of a file only to the cells that take it, such as mtbf to intermittent faults.
type flagFilter struct {
	declared map[plan.Args]map[string]bool
	taken    map[string]bool // the flags that some cell takes
	stripped []strippedCell
}

// A strippedCell is a cell from which flags were removed, with those flags.
type strippedCell struct {
	cell    *Cell
	removed plan.Flags
}

func newFlagFilter() *flagFilter {
	return &flagFilter{declared: map[plan.Args]map[string]bool{}, taken: map[string]bool{}}
}

// strip removes the flags that the cell does not take, and returns them.
func (f *flagFilter) strip(c *Cell) plan.Flags {
	if f.declared[c.Args] == nil {
		f.declared[c.Args] = declaredFlags(c.Args)
	}
	removed := plan.Flags{}
	takesTarget := c.takesTarget()
	for name, values := range c.Flags {
		if f.declared[c.Args][name] && (name != targetFlag || takesTarget) {
			f.taken[name] = true
			continue
		}
		removed[name] = values
		delete(c.Flags, name)
	}
	if len(removed) > 0 {
		f.stripped = append(f.stripped, strippedCell{c, removed})
	}
	return removed
}

// restoreUntaken puts back the flags that no cell takes. The planner then refuses them, and says where they apply.
func (f *flagFilter) restoreUntaken() {
	for _, s := range f.stripped {
		for name, values := range s.removed {
			if !f.taken[name] {
				s.cell.Flags[name] = values
			}
		}
	}
}

// declaredFlags returns the names of the flags that a run with these arguments takes.
func declaredFlags(w plan.Args) map[string]bool {
	names := map[string]bool{}
	for _, name := range plan.FormerFlags() { // of a stored file
		names[name] = true
	}
	for _, fs := range conditions.FlagSets(w) {
		fs.VisitAll(func(f *pflag.Flag) { names[f.Name] = true })
	}
	return names
}

const targetFlag = "fault-target"

// takesTarget reports whether one of the cell's faults takes --fault-target.
func (c *Cell) takesTarget() bool {
	return slices.ContainsFunc(strings.Split(c.Args.Fault, ","), func(fault string) bool {
		return trait.TakesTarget(fault, c.Flags)
	})
}
