package matrix

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// SliceNames returns the names of the regions, clients and nodes that any of the planned cells has.
func SliceNames(cells []*Cell) measure.SliceNames {
	names := measure.SliceNames{}
	seen := map[*plan.Plan]bool{}
	for _, c := range cells {
		if c.plan != nil && !seen[c.plan] { // repeats share their plan
			seen[c.plan] = true
			names.AddPlanned(c.plan.Setting)
		}
	}
	return names
}

// checkFigureSlices returns an error if a figure needs a region, client or node that none of the planned cells has.
func (f *File) checkFigureSlices(cells []*Cell) error {
	if len(f.figures) == 0 {
		return nil
	}
	names := SliceNames(cells)
	for _, s := range f.figures {
		if err := s.CheckSlices(names); err != nil {
			return fmt.Errorf("%s: figure %s: %w", f.Name, s.Name, err)
		}
	}
	return nil
}
