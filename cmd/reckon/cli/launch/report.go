package launch

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// WriteReport summarises and draws the run again. A pruned run keeps its summary, and its report if it has one.
func WriteReport(dir *results.Dir) error {
	if err := results.CheckRecord(dir); err != nil {
		fmt.Fprintf(os.Stderr, "note: the run keeps its stored result: %v\n", err)
		return scorecard.WriteStored(dir)
	}
	if err := scorecard.DemandReport(dir); err != nil {
		return err
	}
	old, err := dir.ReadSummary()
	if errors.Is(err, os.ErrNotExist) {
		_, err = Judge.Conclude(dir)
		return err
	}
	if err == nil {
		err = Judge.Redraw(dir, old.Checks)
	}
	if err != nil {
		return err
	}
	s, err := dir.ReadSummary()
	if err != nil {
		return err
	}
	return WriteJUnit(dir, s)
}

// FinishRun reports the thresholds of a judged run, and gives its directory to the user, whatever the verdict is. It
// returns the error that has the exit status.
func FinishRun(dir *results.Dir, s results.Summary) error {
	thresholdErr := ReportThresholds(dir, s)
	ownerErr := cli.HarnessError(dir.ReturnToOwner())
	return cmp.Or(cli.StatusOf(s.Verdict), thresholdErr, ownerErr)
}
