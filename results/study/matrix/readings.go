package matrix

import (
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Readings are what an earlier release made of a cell's input files, where this one would read them differently.
type Readings struct {
	Flags plan.Flags                // in place of the cell's, which name the files
	Files map[string]plan.InputFile // all that the cell names, for the record of its run
}

// TryPlan returns the plan that the cell would get now.
func (c *Cell) TryPlan() (*plan.Plan, error) {
	trial := *c
	trial.Readings = Readings{}
	err := trial.makePlan()
	return trial.plan, err
}
