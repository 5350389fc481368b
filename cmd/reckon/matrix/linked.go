package matrix

import (
	"errors"
	"os"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// drawLinkedRuns draws the run to which each worse or undecided measure links. Such a run is usually valid, so
// "reports: on-demand" has left it undrawn. A run that cannot be drawn gets a warning, and the night keeps its status.
func drawLinkedRuns(dir *campaign.Dir) error {
	for _, c := range dir.Index.Baseline.Changes {
		err := drawLinkedRun(dir.Path(index.CellsDir, c.Cell), c)
		if errors.Is(err, cli.ErrInterrupted) {
			return err
		}
		if err != nil {
			cli.Line(os.Stderr, "warning: ", "draw "+c.Cell+": "+err.Error())
		}
	}
	return nil
}

// drawLinkedRun draws the change's run at the path, if it needs that.
func drawLinkedRun(path string, c index.Change) error {
	isOpen := c.IsWorse() || c.IsUndecided()
	if !isOpen || !scorecard.HasPlaceholder(path) {
		return nil
	}
	run, err := results.Open(path)
	if err != nil {
		return err
	}
	return cli.UpdateWhole(run, launch.WriteReport)
}
