package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// lacksRedefined reports whether the run has no value of the measure, because its operations are gone and today's
// definitions may give another value than the stored one.
func (r *Run) lacksRedefined(m measure.Measure) bool {
	if r.redefined == nil {
		return false
	}
	return r.redefined[m.Name] || r.redefined[m.Whole().Name] || r.isRedefined(m)
}

// isRedefined applies the archive's rule for old values to the run's own outcome.
func (r *Run) isRedefined(m measure.Measure) bool {
	stored := archive.Summary{Definitions: r.definitions, Outcome: *r.outcome}
	record := archive.Record{Outdated: r.outdated, Summary: stored}
	return record.IsRedefined(m)
}

// dropRedefinedTogether removes a measure from all outdated runs of a plan if one of them lacks it. The runs that a new
// definition leaves unchanged are no random sample.
func dropRedefinedTogether(runs []Run) {
	byPlan := map[string]map[string]bool{}
	for i := range runs {
		r := &runs[i]
		if r.redefined == nil {
			continue
		}
		plan := fmt.Sprint(r.Axes)
		if byPlan[plan] == nil {
			byPlan[plan] = map[string]bool{}
		}
		for _, m := range measures() {
			if r.isRedefined(m) {
				byPlan[plan][m.Name] = true
			}
		}
		r.redefined = byPlan[plan]
	}
	for i := range runs {
		if runs[i].redefined != nil {
			runs[i].setValues(measures()...)
		}
	}
}

// noteRedefined names the compared measures that runs of a side lack.
func (c *Comparison) noteRedefined() {
	for side := range 2 {
		names := map[string]bool{}
		for _, cell := range c.Cells {
			for _, r := range cell.Results {
				if slices.ContainsFunc(cell.Runs[side], func(run Run) bool { return run.lacksRedefined(r.of) }) {
					names[r.Title()] = true
				}
			}
		}
		if len(names) > 0 {
			c.Notes = append(c.Notes, fmt.Sprintf("left out of the runs of %c that have only an older summary, "+
				"as redefined since: %s", 'A'+side, strings.Join(slices.Sorted(maps.Keys(names)), ", ")))
		}
	}
}
