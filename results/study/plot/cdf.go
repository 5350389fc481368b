package plot

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// cdfPanels adds the panels that show a distribution.
type cdfPanels struct{ *frame }

const (
	cdfSteps  = 1000 // how many quantiles a curve has
	tailSteps = 300  // how many a tail has in each decade
)

// A distribution is what a CDF shows.
type distribution struct {
	of         measure.Measure // only its Quantity is set for the latencies of operations
	population string          // what is counted: "runs"
	label      string          // of the x axis
	column     string          // of the table
	missing    string          // what the runs lack if there are no values
	// samples returns a sample for each run if each has a distribution of its own, or else one for all.
	samples func([]compare.Run) ([]sample, error)
}

// A sample is the values of a distribution. Unanswered operations have none, and count as larger than all.
type sample struct {
	values     []float64
	unanswered int
	unclear    []float64 // those of the values that the record does not settle
}

// distributionOf returns the distribution of the panel's measure over runs, or else that of the operations' latencies.
func (cp *cdfPanels) distributionOf(p plotspec.Panel) distribution {
	if len(p.Measures) == 0 {
		return distribution{
			population: "operations", label: "latency (ms)", column: "latency_ms",
			missing: "acknowledged operations", samples: readLatencies,
			of: measure.Measure{Quantity: latencyQuantity, Unit: "ms"},
		}
	}
	m := p.Measures[0]
	omits := func(r compare.Run) bool { return r.Unanswered[m.Name] > measure.NotableShare }
	if m.OmitsUnanswered && slices.ContainsFunc(cp.group.runs, omits) {
		cp.omitsUnmarked = true
		cp.note("A curve " + omissionKey + ".")
	}
	isGap := func(r compare.Run) bool {
		reading := r.Reading(m)
		return reading.HasValue() && m.IsGap(r.Findings, reading.Rank())
	}
	if slices.ContainsFunc(cp.group.runs, isGap) {
		cp.explain("A run without such an outage counts with its longest gap.")
	}
	d := distribution{
		of: m, population: "runs", label: cp.yLabel(p.Measures), column: m.Column(), missing: m.Called(),
		samples: func(runs []compare.Run) ([]sample, error) {
			readings := readingsOf(runs, m)
			one := sample{values: ranks(readings)}
			for _, r := range readings {
				if r.State == measure.Unclear {
					one.unclear = append(one.unclear, r.Rank())
				}
			}
			return []sample{one}, nil
		},
	}
	if m.Short == measure.EachRecovery {
		d.population = "injections"
		d.samples = eachRecovery
	}
	return d
}

func eachRecovery(runs []compare.Run) ([]sample, error) {
	var ms []float64
	for _, r := range runs {
		if _, isCurrent := r.Values[measure.TimeToRecover]; isCurrent {
			ms = append(ms, r.Recoveries...)
		}
	}
	return []sample{{values: ms}}, nil
}

// curveAxes returns what the colours and the dashes of a CDF stand for. Alone, it has colours for x, unless the user
// chose them.
func (l *layout) curveAxes() (colour, dash string) {
	switch {
	case l.OnlyCDF() && !l.isColorGiven:
		return l.X, l.Color
	case l.X == plotspec.Time || l.X == l.Color:
		return l.Color, ""
	}
	return l.Color, l.X
}

// dashedValues returns the values that the dashes of a CDF tell apart. The runs without a fault need no dash if they
// have a colour of their own, and one value alone needs none either.
func (cp *cdfPanels) dashedValues() []string {
	colourAxis, dashAxis := cp.curveAxes()
	isColouredBaseline := func(value string) bool {
		runs := runsWith(cp.group.runs, dashAxis, value)
		if len(runs) == 0 || hasFaults(runs) || !hasFaults(cp.group.runs) {
			return false
		}
		colour := valueOf(runs[0], colourAxis)
		return len(runsWith(runs, colourAxis, colour)) == len(runs) &&
			len(runsWith(cp.group.runs, colourAxis, colour)) == len(runs)
	}
	values := slices.DeleteFunc(slices.Clone(cp.varying[dashAxis]), isColouredBaseline)
	if len(values) < 2 {
		return nil
	}
	return values
}

// addCDF adds a panel with the distribution of each configuration over all its runs.
func (cp *cdfPanels) addCDF(d distribution) error {
	plots := cp.newPlots()
	colourAxis, dashAxis := cp.curveAxes()
	dashed := cp.dashedValues()
	var all plotter.XYs
	curves := make([][]plot.Plotter, len(plots))
	for i, colour := range cp.valuesOr(colourAxis) {
		for _, dash := range cp.valuesOr(dashAxis) {
			look := cp.curveStyle(i, max(0, slices.Index(dashed, dash)))
			for c, column := range cp.columns {
				samples, err := d.samples(runsWith(runsWith(column.runs, colourAxis, colour), dashAxis, dash))
				if err != nil {
					return err
				}
				pooled := poolSamples(samples)
				if pooled.unanswered > 0 {
					cp.explainCurveEnd("operations that were unanswered")
				}
				points := cdfPoints(pooled, cp.y.Log)
				if len(points) == 0 {
					continue
				}
				all = append(all, points...)
				curves[c] = append(curves[c], curve{points, look, cp.y.Log})
				steps := rangeOfSamples(samples, points)
				if cp.y.Log {
					points, steps = tailOf(points, steps)
				}
				if len(samples) > 1 {
					plots[c].Add(band{steps, look})
					cp.explainCDFBand()
				}
				cp.addCDFRows(column, colour, dash, d.column, pooled.xCells(points), points, steps)
			}
		}
	}
	if len(all) == 0 {
		cp.missing = append(cp.missing, d.missing)
		return nil
	}
	for c, p := range plots {
		p.Add(curves[c]...) // above all bands
	}
	cp.setCDFAxes(plots, all, d)
	cp.markTimeouts(plots, &plots[0].X, d.of)
	if slices.ContainsFunc(all, func(p plotter.XY) bool { return math.IsInf(p.X, 1) }) {
		cp.explainCurveEnd(d.population + " that are unbounded")
	}
	label := d.population + " (%)"
	if cp.y.Log {
		label = "slower " + label
		if d.of.Unit != "ms" {
			label = d.population + " above x (%)"
		}
	}
	cp.addPanel(plots, label, cp.cdfKeys())
	return nil
}

// explainCurveEnd says why a curve does not cover all of its population.
func (cp *cdfPanels) explainCurveEnd(rest string) {
	if cp.y.Log {
		cp.explain("A curve levels off at the share of " + rest + ".")
	} else {
		cp.explain("A curve ends below 100% by the share of " + rest + ".")
	}
}

// tailOf returns a curve and its band with the percentage that is above x, in place of that which is at most x.
func tailOf(points plotter.XYs, steps []rangeStep) (plotter.XYs, []rangeStep) {
	points = slices.Clone(points)
	steps = slices.Clone(steps)
	for i, step := range steps {
		points[i].Y = 100 - points[i].Y
		steps[i].lowest, steps[i].highest = 100-step.highest, 100-step.lowest
	}
	return points, steps
}

func (cp *cdfPanels) explainCDFBand() {
	cp.hasBands = true
	cp.explain("A curve pools the operations of its runs, and its band covers the curves of the single runs.")
	if !cp.isBesideTime { // else the key of the lines has a band
		cp.addKey("range of the runs", style{color: canvas.Dark}.drawBandKey)
	}
}

// curveKeys explains the colours of a CDF.
func (cp *cdfPanels) curveKeys() []canvas.Key {
	axis, _ := cp.curveAxes()
	return cp.keysOf(axis, func(i int) style { return cp.curveStyle(i, 0) })
}

// cdfKeys explains what the legend of the figure does not: the dashes, and the colours if shapes stand for measures
// there.
func (cp *cdfPanels) cdfKeys() (keys []canvas.Key) {
	if len(cp.legendMeasures()) > 0 && !cp.numericX() && len(cp.chart.Panels) > 0 {
		keys = cp.curveKeys()
	}
	_, axis := cp.curveAxes()
	for k, value := range cp.dashedValues() {
		keys = append(keys, style{color: canvas.Dark, dash: k}.lineKey(cp.seriesLabel(axis, value)))
	}
	return keys
}

// setCDFAxes makes the axes cover the finite points.
func (cp *cdfPanels) setCDFAxes(plots []*plot.Plot, points plotter.XYs, d distribution) {
	least := math.Inf(1)
	leastPositive := math.Inf(1)
	high := 0.0
	rarest := 10.0 // the smallest percentage of a tail, but at least one decade is shown
	for _, p := range points {
		least = min(least, p.X)
		if p.Y < 100 {
			rarest = min(rarest, 100-p.Y)
		}
		if p.X > 0 && !math.IsInf(p.X, 1) {
			leastPositive = min(leastPositive, p.X)
			high = max(high, p.X)
		}
	}
	if !cp.XLimits.Overlap(least, high) {
		cp.emptyPanels++
	}
	for _, p := range plots {
		canvas.LinearAxis(&p.Y, 0, 102, 6)
		if cp.y.Log {
			canvas.LogAxis(&p.Y, rarest/1.5, 100)
			p.Y.Max *= 1.1 // keeps the curves' start off the frame
		}
		if cp.y.Limits.Given() {
			p.Y.Min = cp.y.Limits.Low
			p.Y.Max = cp.y.Limits.High
		}
		cp.setContinuousX(&p.X, leastPositive, 1.03*cp.upToTimeout(d.of, high), d.label)
	}
}

// curveStyle returns a style that differs from the others in black and white too. Dashes repeat the colours, or else
// symbols if the dashes stand for a second axis or the figure's legend has symbols.
func (cp *cdfPanels) curveStyle(colour, dash int) style {
	switch {
	case cp.X == plotspec.Time:
		return cp.seriesStyle(colour)
	case cp.OnlyCDF() && cp.dashedValues() == nil:
		return style{color: colours[colour], dash: colour, pattern: colour, plain: true}
	case cp.Color == "":
		return style{color: cp.seriesStyle(0).color, dash: dash, pattern: dash, plain: true}
	}
	return style{color: colours[colour], shape: colour, dash: dash, pattern: colour, line: true}
}

// xCells returns the points' values for a CSV file, which leaves an unclear one empty.
func (s sample) xCells(points plotter.XYs) []string {
	cells := make([]string, len(points))
	for i, p := range points {
		if !slices.Contains(s.unclear, p.X) {
			cells[i] = decimal(p.X)
		}
	}
	return cells
}

// addCDFRows adds a curve and its band to the table. It has a file of its own beside other panels.
func (cp *cdfPanels) addCDFRows(
	column *group, colour, dash, name string, xCells []string, points plotter.XYs, steps []rangeStep,
) {
	colourAxis, dashAxis := cp.curveAxes()
	var head, first []string
	if colourAxis != "" {
		head = []string{colourAxis}
		first = []string{colour}
	}
	if dashAxis != "" {
		head = append(head, dashAxis)
		first = append(first, dash)
	}
	if cp.OnlyCDF() && cp.isColorGiven { // x comes first, whatever the colours stand for
		slices.Reverse(head)
		slices.Reverse(first)
	}
	share := "percent"
	format := decimal
	if cp.y.Log {
		share = "percent_above"
		format = func(percent float64) string { return compare.Decimal(stats.Round(percent, 7)) }
	}
	var rows [][]string
	for i, p := range points {
		cells := []string{xCells[i], format(p.Y), format(steps[i].lowest), format(steps[i].highest)}
		rows = append(rows, slices.Concat(first, cells))
	}
	head = append(head, name, share)
	table := "-cdf"
	if cp.OnlyCDF() {
		table = ""
	}
	cp.addRows(table, column, len(head), append(head, "min", "max"), rows...)
}

// poolSamples sorts the samples, and returns their union.
func poolSamples(samples []sample) (all sample) {
	for _, one := range samples {
		slices.Sort(one.values)
		all.values = append(all.values, one.values...)
		all.unanswered += one.unanswered
		all.unclear = append(all.unclear, one.unclear...)
	}
	slices.Sort(all.values)
	return all
}

// percent returns the share of n values in the sample.
func (s sample) percent(n int) float64 { return 100 * float64(n) / float64(len(s.values)+s.unanswered) }

// cdfPoints returns the percentage of a sorted sample, on y, that is at most x. For a tail, the points get denser
// towards the largest value.
func cdfPoints(s sample, isTail bool) (points plotter.XYs) {
	n := len(s.values)
	step := func(count int) int { return count * cdfSteps / n }
	if isTail {
		step = func(count int) int { return int(tailSteps * math.Log10(float64(n-count+1))) }
	}
	for i, v := range s.values {
		if i == 0 || step(i+1) != step(i) {
			points = append(points, plotter.XY{X: v, Y: s.percent(i + 1)})
		}
	}
	return points
}

// rangeOfSamples returns the lowest and the highest percentage of any sorted sample, from each point to the next.
func rangeOfSamples(samples []sample, points plotter.XYs) []rangeStep {
	steps := make([]rangeStep, len(points))
	for i, p := range points {
		step := rangeStep{From: p.X, To: math.Inf(1), runs: len(samples)}
		step.lowest = p.Y // equal values give several points at one x, which the range must include
		if i+1 < len(points) {
			step.To = points[i+1].X
		}
		for _, s := range samples {
			percent := s.percent(sort.Search(len(s.values), func(k int) bool { return s.values[k] > p.X }))
			step.lowest = min(step.lowest, percent)
			step.highest = max(step.highest, percent)
		}
		steps[i] = step
	}
	return steps
}

// readLatencies returns the operations that the summary counts for each run that has any. Latencies are in
// milliseconds.
func readLatencies(runs []compare.Run) (all []sample, err error) {
	for _, r := range runs {
		reading, err := readRun(r.Dir)
		if err != nil {
			return nil, fmt.Errorf("plot: read latencies: %w", err)
		}
		slice, _ := findSlice(r, r.Slice) // the run was divided by its own slices
		byPhase, _ := reading.LatenciesOf(slice)
		var one sample
		for _, d := range slices.Concat(byPhase[:]...) {
			one.values = append(one.values, max(human.Millis(d), 0.001))
		}
		for _, part := range r.Slices() { // the whole load has only the slices of its kinds
			if part.Label == slice.Label && part.Name == slice.Name && part.Kind != "" && part.Answers.All != nil {
				one.unanswered += part.Answers.All.Unanswered
			}
		}
		if len(one.values)+one.unanswered > 0 {
			all = append(all, one)
		}
	}
	return all, nil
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
	isTail bool // it shows the percentage that is above x
}

func (cv curve) Plot(c draw.Canvas, p *plot.Plot) {
	// Values below the axis, such as 0 on a logarithmic one, stand at its start.
	steps := plotter.XYs{{X: p.X.Min}}
	for _, pt := range cv.points {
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
	x, toY := p.Transforms(&c)
	y := func(percent float64) vg.Length {
		if cv.isTail {
			percent = 100 - percent
		}
		return toY(clampY(p, percent))
	}
	var line []vg.Point
	for i, pt := range steps {
		if i > 0 {
			line = append(line, vg.Point{X: x(pt.X), Y: y(steps[i-1].Y)})
		}
		line = append(line, vg.Point{X: x(pt.X), Y: y(pt.Y)})
	}
	cv.style.stroke(c, [][]vg.Point{line}, alongSteps)
}
