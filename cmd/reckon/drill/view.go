package drill

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/series"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

// comparesViews reports whether the drill may run the scenario of --app-view.
func comparesViews(config drill.Config) bool {
	return len(config.Only) == 0 || slices.Contains(config.Only, drill.StaleView)
}

// checkSurveyView returns an error if the survey compared views, and that did not pass. The scenario would then accuse
// a correct program, or could not fail.
func checkSurveyView(survey *results.App) error {
	switch rule := survey.Observed.Rule(string(apprecord.View)); {
	case rule.IsBroken():
		return errors.New("--app-view: a restart changes the view even without a fault; " +
			"leave out times, counters, IDs, and what the program reads only at its start")
	case rule.Detail != "":
		return fmt.Errorf("cannot compare the views of %s", rule.Detail)
	}
	return nil
}

// withViewDiff returns a context in which a run hands over the difference between its views. It cannot print that,
// because its output is kept in the drill's directory.
func (c *call) withViewDiff(ctx context.Context) context.Context {
	return series.WithPrivateReader(ctx, func(run string) {
		// The file is missing if the run compared no views.
		diff, _ := results.ReadRegular(filepath.Join(run, results.ScratchDir, apprecord.ViewScratchName, apprecord.DiffFile))
		c.viewDiff = string(diff)
	})
}

func printViewDiff(w io.Writer, diff string) {
	const maxLines, maxColumns = 40, 1000
	if diff == "" {
		return
	}
	fmt.Fprintln(w)
	lines := strings.Split(strings.TrimSuffix(diff, "\n"), "\n")
	for _, line := range lines[:min(len(lines), maxLines)] {
		fmt.Fprintln(w, cli.Truncate(line, maxColumns))
	}
	if more := len(lines) - maxLines; more > 0 {
		fmt.Fprintf(w, "  and %d more; --keep-data keeps all lines of a scenario\n", more)
	}
}
