package matrix

import (
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

// PlanWarnings returns those of Notes that are warnings about the plans of the cells. Call it after Plan.
func (f *File) PlanWarnings() []string { return f.planWarnings }

// maxPreviewedRepeats bounds the time that previews take. Further repeats seldom draw other targets.
const maxPreviewedRepeats = 10

// planWarnings returns the warnings of the planned cells, each once.
func planWarnings(cells []*Cell) (all []string) {
	seen := map[string]bool{}
	overlaps := map[*plan.Plan]bool{} // repeats share their plan
	for _, c := range cells {
		p := c.plan
		if p == nil {
			continue
		}
		_, isRepeat := overlaps[p]
		if !isRepeat {
			overlaps[p] = preview.AnyOverlap(p.Injections)
		}
		if overlaps[p] && c.Repeat <= maxPreviewedRepeats {
			p = c.planWithOwnTargets()
		} else if isRepeat {
			continue
		}
		for _, warning := range preview.AllWarnings(p) {
			if !seen[warning] {
				all = append(all, warning)
			}
			seen[warning] = true
		}
	}
	return all
}

// checkOverlaps returns an error for the first cell of each configuration whose faults get in each other's way. A drill
// chooses its own faults.
func checkOverlaps(cells []*Cell) []error {
	errs := make([]error, len(cells))
	isChecked := map[*plan.Plan]bool{} // repeats share their plan
	for i, c := range cells {
		if c.plan != nil && !isChecked[c.plan] && c.Flags["app-drill"] == nil {
			isChecked[c.plan] = true
			errs[i] = preview.CheckOverlapsOfSeries(c.plan)
		}
	}
	return errs
}

// planWithOwnTargets returns the cell's plan with the first leader and the random choices that its run will have.
func (c *Cell) planWithOwnTargets() *plan.Plan {
	own := c.plan.Parts
	own.Options.Seed = c.Seed
	own.Options.Block = c.Block
	own.Options.PreferLeader = c.FirstLeader
	p, err := plan.Of(own)
	if err != nil { // the run reports it
		return c.plan
	}
	return p
}
