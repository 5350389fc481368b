package matrix

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/internal/result/drilldir"
	"github.com/reckon-bench/reckon/internal/result/matrixtable"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/compare/plots"
	"github.com/reckon-bench/reckon/results/matrix/campaign"
	"github.com/reckon-bench/reckon/results/matrix/index"
)

// drawFigures draws the figures that the file lists, or else the default ones, and then the overview. It returns their
// paths below the matrix's directory.
func drawFigures(dir *campaign.Dir) []string {
	x, listed := dir.Index, dir.File().Figures()
	x.Undrawn, x.Hidden = 0, nil
	isDrill := drilldir.IsDrill(x) // the default figures would show reckon's own light load
	if isDrill && len(listed) == 0 {
		return nil
	}
	var paths []string
	drawn := plotspec.WithPanels("p50,p99").Measures() // the latencies of the default figures
	for _, s := range listed {
		for _, m := range s.Measures() {
			ofControl, _ := plotspec.WholeRun(m, "none")
			drawn = append(drawn, m, ofControl)
		}
	}
	side, err := compare.LoadForFigures([]string{dir.Path(index.CellsDir)}, plotspec.SliceLabels(listed...), drawn)
	if err == nil { // else no run is conclusive
		paths = drawSpecs(dir, side.Runs)
	}
	if !isDrill && !slices.ContainsFunc(listed, func(s plotspec.Spec) bool { return s.Name == plotspec.Overview }) {
		parts, err := plots.DrawOverview(matrixtable.New(x, nil, ""), side.Runs, dir.Path(results.PlotsDir), x.SafeCells)
		if paths = append(paths, parts...); err != nil {
			fmt.Fprintln(os.Stderr, "note:", history.Printable(err.Error()))
		}
	}
	return figureNames(paths)
}

// drawSpecs draws all figures but the overview. Of the default ones, the page shows only the curves of a sweep.
func drawSpecs(dir *campaign.Dir, runs []compare.Run) []string {
	x, cells := dir.Index, matrixtable.FigureCells(dir.Index, dir.Path())
	listed, drawAll := dir.File().Figures(), plots.DrawFigures
	if x.SafeCells {
		drawAll = plots.DrawSafeFigures
	}
	draw := func(specs ...plotspec.Spec) plots.Drawn {
		for i := range specs {
			specs[i].Cells = cells
		}
		drawn, err := drawAll(runs, specs, dir.Path(results.PlotsDir))
		if err != nil && (len(listed) > 0 || !errors.Is(err, plots.ErrNothing)) {
			fmt.Fprintln(os.Stderr, "note:", history.Printable(err.Error()))
		}
		x.Undrawn, x.Hidden = max(x.Undrawn, drawn.Undrawn), append(x.Hidden, figureNames(drawn.Hidden)...)
		return drawn
	}
	if len(listed) > 0 {
		drawn := draw(listed...)
		drawn.Report(os.Stderr)
		return drawn.Paths
	}
	paths := draw(plots.Defaults(runs)...).Paths
	x.Hidden = figureNames(paths)
	if flag := matrixtable.SweptFlag(x); flag != "" {
		curves := plotspec.WithPanels("p50,p99", "outage")
		if slices.ContainsFunc(runs, func(r compare.Run) bool { return r.Conditions().ClosedLoop }) {
			curves = plotspec.WithPanels("p50,p99", plotspec.Throughput) // such a load cannot measure outages
		}
		curves.X, curves.PanelsPerRow, curves.Width, curves.OnlyCurves = flag, 2, plotspec.FullWidth, true
		paths = append(paths, draw(curves).Paths...)
	}
	return paths
}

// figureNames returns the paths of figures below the matrix's directory.
func figureNames(paths []string) (names []string) {
	for _, p := range paths {
		names = append(names, results.PlotsDir+"/"+filepath.Base(p))
	}
	return names
}
