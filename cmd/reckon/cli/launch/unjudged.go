package launch

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/series"
)

// JudgeUnjudged checks and draws the runs that have a complete record but no summary, as reckon check does. The pattern
// matches their directories below location. A run that cannot be judged gets a warning, and a full disk an error.
func JudgeUnjudged(location, pattern string) error {
	plans, _ := fs.Glob(os.DirFS(location), pattern+"/"+results.PlanName) // the patterns are well-formed
	for _, plan := range plans {
		name := filepath.Dir(plan)
		if !series.IsUnjudged(filepath.Join(location, name)) {
			continue
		}
		fmt.Fprintf(os.Stderr, "%s has no summary: judging its record\n", history.Printable(name))
		err := judgeRecord(filepath.Join(location, name))
		if cli.IsDiskError(err) || errors.Is(err, cli.ErrInterrupted) {
			return cli.HarnessError(err)
		} else if err != nil {
			fmt.Fprintln(os.Stderr, "warning:", history.Printable(fmt.Sprintf("judge %s: %v", name, err)))
		}
	}
	return nil
}

func judgeRecord(path string) error {
	dir, err := results.Open(path)
	if err != nil {
		return err
	}
	err = cli.UpdateWhole(dir, func(draft *results.Dir) error {
		_, err := Judge.Conclude(draft)
		return err
	})
	if err != nil {
		return err
	}
	return dir.ReturnToOwner()
}
