package matrix

import (
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// plannedDifferences returns the warning on unintended differences between rows, as far as their plans show them.
func plannedDifferences(cells []*matrix.Cell) string {
	var rows [][]conditions.Conditions
	x := &index.Index{Cells: index.Cells(cells), Dimensions: matrix.Dimensions(cells)}
	for _, g := range x.Groups() {
		p := g.Cells[0].Plan()
		if p == nil {
			continue
		}
		run := conditions.OfPlan(p, results.PlanFile{FirstLeader: p.FirstLeader})
		var row []conditions.Conditions
		for _, c := range g.Cells {
			run.FirstLeader = c.FirstLeader
			row = append(row, run)
		}
		rows = append(rows, row)
	}
	return conditions.Warning(true, rows)
}
