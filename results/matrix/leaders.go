package matrix

import (
	"github.com/reckon-bench/reckon/internal/run/firstleader"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// assignLeaders gives a first leader to the planned cells that have none, and whose file names none. A repeat has the
// same one in all rows with the same nodes.
func (f *File) assignLeaders(cells []*Cell) {
	var rows []reckon.Setting
	rowOf := map[*plan.Plan]int{} // repeats share their plan
	for _, c := range cells {
		p := c.plan
		if _, seen := rowOf[p]; !seen && p != nil && p.Setting.MovesLeader && p.Options.Leader == "" {
			rowOf[p], rows = len(rows), append(rows, p.Setting)
		}
	}
	candidates := firstleader.SharedCandidates(rows)
	for _, c := range cells {
		switch row, ok := rowOf[c.plan]; {
		case !ok || c.FirstLeader != "":
		case f.basis.RotatesLeaders:
			c.FirstLeader = firstleader.InTurn(candidates[row], f.Seed+uint64(c.Repeat-1))
		case c.Simulated: // the seed had no say in the simulator of that release
			c.FirstLeader = firstleader.Any
		}
	}
}
