package campaign

import (
	"slices"

	"github.com/reckon-bench/reckon/internal/result/conditions"
	"github.com/reckon-bench/reckon/internal/result/matrixtable"
	"github.com/reckon-bench/reckon/results/archive"
	"github.com/reckon-bench/reckon/results/matrix/index"
)

// editAdvice says how to begin a revision.
const editAdvice = "edit the matrix file (a comment is enough), and name it beside --resume"

// noteConditions adds a warning if the rows of the matrix's table differ in more than its file varies.
func (d *Dir) noteConditions() {
	table := matrixtable.New(d.Index, d.file.Figures(), d.path)
	var dirs []string
	var rowOf []int
	isWhole := d.Index.Shard.Of <= 1 // the rows of a part differ by the repeats that they lack
	for row, g := range table.Groups {
		for _, c := range g.Cells {
			isWhole = isWhole && !c.Pending()
			if c.Conclusive() {
				dirs, rowOf = append(dirs, d.Path(index.CellsDir, c.Name)), append(rowOf, row)
			}
		}
	}
	read := func(_ string, r archive.Record, _ error) conditions.Conditions { return r.Conditions() } // zero on errors
	rows, simulators := make([][]conditions.Conditions, len(table.Groups)), map[int]bool{}
	for i, c := range archive.Each(dirs, read) {
		rows[rowOf[i]] = append(rows[rowOf[i]], c)
		simulators[c.Simulator] = true
	}
	isSpeed := func(m matrixtable.Measure) bool { return conditions.IsSpeed(m.Measure) }
	warning := conditions.Warning(isWhole && slices.ContainsFunc(table.Measures, isSpeed), rows)
	if delete(simulators, 0); len(simulators) > 1 {
		warning += ". To simulate the older cells again, " + editAdvice
	}
	if warning != "" {
		d.Index.Note("Warning: %s.", warning)
	}
}
