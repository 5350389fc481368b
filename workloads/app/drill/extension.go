package drill

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// Extension runs and shows a matrix as a drill. It implements campaign.Extension.
type Extension struct{}

// Claims reports whether all cells are scenarios. Older drills have no app-drill, and are known by their names.
func (Extension) Claims(x *index.Index) bool {
	return len(x.Cells) > 0 && !slices.ContainsFunc(x.Cells, func(c *index.Cell) bool {
		isOlder := c.Flags["app-rules"] != nil && slices.Contains(Names(), c.Label)
		return c.MustFail || (c.Flags["app-drill"] == nil && !isOlder)
	})
}

// CompareCells orders the scenarios as they begin.
func (Extension) CompareCells(a, b *index.Cell) int { return compareTasks(TaskOf(a), TaskOf(b)) }

// Render returns the result of the drill in dir.
func (Extension) Render(dir string, x *index.Index) report.Rendering {
	r := ReportOf(dir, x)
	return report.Rendering{Files: filesOf(dir, r), Print: r.Print, Verdict: r.Verdict, Resume: r.Resume}
}

// HasPlan reports whether reckon drill made the directory.
func (Extension) HasPlan(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, PlanFile))
	return err == nil
}

// HaveSamePlan reports whether both directories were made by the same command line of reckon drill.
func (Extension) HaveSamePlan(a, b string) bool {
	first, firstErr := ReadPlan(a)
	second, secondErr := ReadPlan(b)
	return firstErr == nil && secondErr == nil && first.Command == second.Command
}

// MergePlans writes the PlanFile of merged shards, if one of them has a readable one.
func (Extension) MergePlans(dir string, shards []string) error {
	var merged *Drill
	for _, shard := range shards {
		switch d, err := ReadPlan(shard); {
		case err != nil: // the runs alone give the same problems
		case merged == nil:
			merged = d
		default:
			merged.GivenUpLater = slices.Concat(merged.GivenUpLater, d.GivenUp, d.GivenUpLater)
		}
	}
	if merged == nil {
		return nil
	}
	return WritePlan(dir, merged)
}
