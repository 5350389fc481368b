package matrix

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/reckon-bench/reckon/internal/command/exit"
	"github.com/reckon-bench/reckon/internal/machine/batch"
	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/internal/result/drilldir"
	"github.com/reckon-bench/reckon/internal/result/matrixtable"
	"github.com/reckon-bench/reckon/internal/result/userdata"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/compare/plots"
	"github.com/reckon-bench/reckon/results/matrix/campaign"
	"github.com/reckon-bench/reckon/results/matrix/index"
	"github.com/reckon-bench/reckon/results/series"
)

// Reopen opens the matrix in path and changes to the directory in which it was begun, because
// relative paths in its file refer to that. It removes the private data of killed runs, so the caller must hold the
// directory's Lock.
func Reopen(path string) (*campaign.Dir, error) { return reopen(path, false) }

func reopen(path string, keepData bool) (*campaign.Dir, error) {
	dir, err := campaign.Open(path)
	if err == nil && !keepData && !dir.Index.KeepData {
		err = removeUserData(dir) // before anything is written, as the data may have filled the disk
	}
	if err != nil {
		return nil, err
	}
	enterDirectory(dir.Index)
	return campaign.Resume(dir.Path())
}

// enterDirectory changes to the directory in which the matrix was begun.
func enterDirectory(x *index.Index) {
	here, err := os.Getwd()
	if begun := x.Directory; err == nil && begun != "" && begun != here {
		if err := os.Chdir(begun); err != nil {
			fmt.Fprintf(os.Stderr, "warning: relative paths in the matrix file now refer to this directory, "+
				"not to the one where the matrix was begun: %v\n", err)
		} else {
			fmt.Fprintf(os.Stderr, "resuming in %s, where the matrix was begun: "+
				"relative paths in its file refer to that directory\n", begun)
		}
	}
}

// coresPerCell is the number of cores that a cell keeps busy. The system under test uses one. The load generator and
// the links use the other, and must never wait for the system.
const coresPerCell = 2

// drawFigures draws the figures that the file lists, or else those that suit the finished runs. A matrix in which nothing
// varies, or whose runs are inconclusive, has none.
func drawFigures(dir *campaign.Dir) []string {
	dir.Index.Undrawn, dir.Index.Hidden = 0, nil
	if len(dir.File().Figures()) == 0 && drilldir.IsDrill(dir.Index) { // they would show reckon's own light load
		return nil
	}
	listed := dir.File().Figures()
	side, err := compare.LoadLean([]string{dir.Path(index.CellsDir)}, plotspec.SliceLabels(listed...))
	if err != nil {
		return nil
	}
	specs := listed
	if len(listed) == 0 {
		specs = plots.Defaults(side.Runs)
	}
	cells := matrixtable.FigureCells(dir.Index, dir.Path())
	for i := range specs {
		specs[i].Cells = cells
	}
	draw := plots.DrawFigures
	if dir.Index.SafeCells {
		draw = plots.DrawSafeFigures
	}
	drawn, err := draw(side.Runs, specs, dir.Path(results.PlotsDir))
	if err != nil && (len(listed) > 0 || !errors.Is(err, plots.ErrNothing)) {
		fmt.Fprintln(os.Stderr, "note:", history.Printable(err.Error()))
	}
	if len(listed) > 0 {
		drawn.Report(os.Stderr)
	}
	dir.Index.Undrawn, dir.Index.Hidden = drawn.Undrawn, figureNames(drawn.Hidden)
	return figureNames(drawn.Paths)
}

// figureNames returns the paths of figures below the matrix's directory.
func figureNames(paths []string) (names []string) {
	for _, p := range paths {
		names = append(names, results.PlotsDir+"/"+filepath.Base(p))
	}
	return names
}

// Run runs the unfinished cells with the runner, and prints the result. The caller must hold the directory's Lock.
func Run(dir *campaign.Dir, o campaign.Options, runner Runner) error {
	measuresLatency := !dir.Index.Simulated && !drilldir.IsDrill(dir.Index)
	if cores := runtime.NumCPU(); o.Jobs > 1 && o.Jobs*coresPerCell > cores && measuresLatency {
		fmt.Fprintf(os.Stderr, "warning: --jobs %d on %d cores: cells share cores, "+
			"and what one does shows in the latencies of another (a cell keeps %d busy; at most --jobs %d here)\n",
			o.Jobs, cores, coresPerCell, max(1, cores/coresPerCell))
	}
	if runner.KeepData {
		dir.Index.KeepData = true
		if err := dir.Write(); err != nil { // now, because reckon may be killed during its first cell
			return exit.Harness(err)
		}
	}
	ctx, stop := series.Interruptible()
	defer stop()
	watch := NewScreen(os.Stderr, dir, o.Jobs)
	runner.tag = dir.Index.Tag
	if dir.Index.Simulated {
		runner.drafts = new(batch.Pool)
		defer runner.drafts.Close()
	}
	o.Start = func(ctx context.Context, c *index.Cell, dir, log string) campaign.Exit {
		return runner.Run(ctx, c.Cell, dir, log, func(line string) { watch.Line(c, line) })
	}
	o.Watch = watch.Turn
	o.Draw = func() []string { return drawFigures(dir) }
	err := dir.Run(ctx, o)
	watch.Close()
	userdata.PrintKept(os.Stderr, dir.Path())
	if err != nil {
		return exit.Harness(err)
	}
	if err := compareWithBaseline(dir); err != nil {
		return err
	}
	return Print(os.Stdout, dir)
}
