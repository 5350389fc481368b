package matrix

import (
	"errors"
	"io/fs"
	"os"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// removeUserData removes the private data that killed runs have left in the matrix and its --work-dir. The caller must
// hold the directory's Lock, so that all runs have ended.
func removeUserData(dir *campaign.Dir) error {
	var errs []error
	for _, c := range dir.Index.Cells {
		// A run that reached a verdict has such data only on request, which an older index does not record.
		if c.State != index.Finished || c.Outcome.Verdict == results.StatusInconclusive {
			errs = append(errs, results.RemovePrivate(dir.Path(index.CellsDir, c.Name)))
		}
		if left := notedScratchRun(dir.Path(index.LogsDir), c.Name, dir.Path(index.CellsDir, c.Name)); left != nil {
			errs = append(errs, results.RemovePrivate(left.run))
		}
		attempts, err := os.ReadDir(dir.Path(index.AsideDir, c.Name))
		if !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, err)
		}
		for _, attempt := range attempts {
			errs = append(errs, results.RemovePrivate(dir.Path(index.AsideDir, c.Name, attempt.Name())))
		}
	}
	return errors.Join(errs...)
}
