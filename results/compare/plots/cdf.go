package plots

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/measure"
	"github.com/reckon-bench/reckon/results/numbers"
	"github.com/reckon-bench/reckon/results/summary"
)

// cdfSteps is how many quantiles a curve has.
const cdfSteps = 1000

// A distribution is what a CDF shows.
type distribution struct {
	of         measure.Measure // only its Quantity is set for the latencies of operations
	population string          // what is counted: "runs"
	label      string          // of the x axis
	column     string          // of the table
	missing    string          // what the runs lack if there are no values
	// values returns the values of the runs, and how many of their operations were unanswered and so have none.
	values func([]compare.Run) (values []float64, unanswered int, err error)
}

// distributionOf returns the distribution of the panel's measure over runs, or else that of the operations' latencies.
func (s *sheet) distributionOf(p plotspec.Panel) distribution {
	if len(p.Measures) == 0 {
		return distribution{
			population: "operations", label: "latency (ms)", column: "latency_ms",
			missing: "acknowledged operations", values: readLatencies, of: measure.Measure{Quantity: latencyQuantity},
		}
	}
	m := p.Measures[0]
	omits := func(r compare.Run) bool { return r.Unanswered[m.Name] > measure.NotableShare }
	if m.OmitsUnanswered && slices.ContainsFunc(s.group.runs, omits) {
		s.chart.Notes = append(s.chart.Notes, "A curve "+omissionKey+".")
	}
	isGap := func(r compare.Run) bool {
		v, ok := r.Values[m.Name]
		return ok && m.IsGap(r.Findings, v)
	}
	if slices.ContainsFunc(s.group.runs, isGap) {
		s.chart.Notes = append(s.chart.Notes, "A run without such an outage counts with its longest gap.")
	}
	d := distribution{
		of: m, population: "runs", label: s.yLabel(p.Measures), column: m.Column(), missing: m.Called(),
		values: func(runs []compare.Run) ([]float64, int, error) { return measuredValues(runs, m), 0, nil },
	}
	if m.Short == measure.EachRecovery {
		d.population = "injections"
		d.values = eachRecovery
	}
	return d
}

func eachRecovery(runs []compare.Run) (ms []float64, _ int, _ error) {
	for _, r := range runs {
		if _, isCurrent := r.Values[measure.TimeToRecover]; isCurrent {
			ms = append(ms, r.Recoveries...)
		}
	}
	return ms, 0, nil
}

// addCDF adds a panel with the distribution of each configuration, over all its runs. Colours stand for the values of
// x, and dashes for those of the second axis.
func (s *sheet) addCDF(d distribution) error {
	plots := s.newPlots()
	var keys []canvas.Key
	var all plotter.XYs
	for i, x := range s.valuesOr(s.X) {
		before := len(all)
		for k, second := range s.valuesOr(s.Color) {
			for c, column := range s.columns {
				values, unanswered, err := d.values(runsWith(runsWith(column.runs, s.X, x), s.Color, second))
				if err != nil {
					return err
				}
				if unanswered > 0 {
					s.explain("A curve ends below 100% by the share of operations that were unanswered.")
				}
				if points := cdfPoints(values, unanswered); len(points) > 0 {
					all = append(all, points...)
					s.addLatency(d.of, points[len(points)-1].X)
					plots[c].Add(curve{points, s.curveStyle(i, k)})
					s.addCDFRows(column, x, second, d.column, points)
				}
			}
		}
		if s.X != "" && len(all) > before {
			keys = append(keys, s.curveStyle(i, 0).key(s.seriesLabel(s.X, x)))
		}
	}
	if len(all) == 0 {
		s.missing = append(s.missing, d.missing)
		return nil
	}
	for k, second := range s.varying[s.Color] {
		keys = append(keys, style{color: canvas.Dark, dash: k}.lineKey(s.seriesLabel(s.Color, second)))
	}
	s.setCDFAxes(plots, all, d.label)
	if slices.ContainsFunc(all, func(p plotter.XY) bool { return math.IsInf(p.X, 1) }) {
		s.explain("A curve that ends below 100% has unbounded " + d.population + ".")
	}
	s.addPanel(plots, d.population+" (%)", keys)
	return nil
}

// setCDFAxes makes the axes cover the finite points.
func (s *sheet) setCDFAxes(plots []*plot.Plot, points plotter.XYs, label string) {
	least, leastPositive, high := math.Inf(1), math.Inf(1), 0.0
	for _, p := range points {
		least = min(least, p.X)
		if p.X > 0 && !math.IsInf(p.X, 1) {
			leastPositive, high = min(leastPositive, p.X), max(high, p.X)
		}
	}
	if !s.XLimits.Overlap(least, high) {
		s.emptyPanels++
	}
	for _, p := range plots {
		canvas.LinearAxis(&p.Y, 0, 102, 6)
		s.setContinuousX(&p.X, leastPositive, high*1.03, label)
	}
}

// curveStyle returns a style that differs from the others in black and white too. Dashes repeat the colours, or else
// symbols if the dashes stand for a second axis.
func (s *sheet) curveStyle(x, second int) style {
	if s.Color == "" {
		return style{color: colours[x], dash: x, plain: true}
	}
	return style{color: colours[x], shape: x, dash: second, line: true}
}

func (s *sheet) addCDFRows(column *group, x, second, name string, points plotter.XYs) {
	var head, first []string
	if s.X != "" {
		head, first = []string{s.X}, []string{x}
	}
	if s.Color != "" {
		head, first = append(head, s.Color), append(first, second)
	}
	var rows [][]string
	for _, p := range points {
		rows = append(rows, append(slices.Clone(first), decimal(p.X), decimal(p.Y)))
	}
	head = append(head, name, "percent")
	s.addRows("", column, len(head), head, rows...)
}

// cdfPoints returns the percentage of the values, on y, that are at most x. It sorts them. Unanswered operations
// count as larger than all.
func cdfPoints(values []float64, unanswered int) (points plotter.XYs) {
	slices.Sort(values)
	for i, v := range values {
		if i == 0 || (i+1)*cdfSteps/len(values) > i*cdfSteps/len(values) {
			points = append(points, plotter.XY{X: v, Y: 100 * float64(i+1) / float64(len(values)+unanswered)})
		}
	}
	return points
}

// readLatencies returns the latencies that the runs' summaries count, in milliseconds, and the number of unanswered
// operations.
func readLatencies(runs []compare.Run) (ms []float64, unanswered int, err error) {
	for _, r := range runs {
		reading, err := readRun(r.Dir)
		if err != nil {
			return nil, 0, fmt.Errorf("plot: read latencies: %w", err)
		}
		slice, _ := findSlice(r, r.Slice) // the run was divided by its own slices
		byPhase, _ := reading.LatenciesOf(slice)
		for _, d := range slices.Concat(byPhase[:]...) {
			ms = append(ms, max(amount.Millis(d), 0.001))
		}
		for _, part := range r.Slices() { // the whole load has only the slices of its kinds
			if part.Label == slice.Label && part.Name == slice.Name && part.Kind != "" && part.Answers.All != nil {
				unanswered += part.Answers.All.Unanswered
			}
		}
	}
	return ms, unanswered, nil
}

// readRun reads the whole record of a run.
func readRun(path string) (*numbers.Reading, error) {
	dir, err := results.Open(path)
	if err != nil {
		return nil, err
	}
	h, info, err := summary.Read(dir)
	if err != nil {
		return nil, err
	}
	return numbers.NewReading(h, info), nil
}

// A curve draws a distribution function as steps, within the limits of the axes.
type curve struct {
	points plotter.XYs
	style  style
}

func (v curve) Plot(c draw.Canvas, p *plot.Plot) {
	// Values below the axis, such as 0 on a logarithmic one, stand at its start.
	steps := plotter.XYs{{X: p.X.Min}}
	for _, pt := range v.points {
		if pt.X <= p.X.Max {
			steps = append(steps, plotter.XY{X: max(pt.X, p.X.Min), Y: pt.Y})
		}
	}
	if last := steps[len(steps)-1]; last.Y < 100 {
		steps = append(steps, plotter.XY{X: p.X.Max, Y: last.Y})
	}
	if steps[1].Y > 0 {
		steps[0].X = steps[1].X // it begins at its first value
	}
	x, y := p.Transforms(&c)
	var line []vg.Point
	for i, pt := range steps {
		if i > 0 {
			line = append(line, vg.Point{X: x(pt.X), Y: y(steps[i-1].Y)})
		}
		line = append(line, vg.Point{X: x(pt.X), Y: y(pt.Y)})
	}
	v.style.stroke(c, [][]vg.Point{line}, alongSteps)
}
