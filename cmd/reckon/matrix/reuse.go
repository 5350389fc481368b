package matrix

import (
	"os"

	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// NoteReused prints what may have changed unnoticed since the finished cells were run. advice says how to repeat them.
func NoteReused(dir *campaign.Dir, advice string) {
	var paths []string
	for _, c := range dir.Index.Cells {
		if c.State == index.Finished {
			paths = append(paths, dir.Path(index.CellsDir, c.Name))
		}
	}
	conditions.NoteReused(os.Stderr, paths, advice)
}
