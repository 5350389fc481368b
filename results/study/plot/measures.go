package plot

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// measurePanels adds the panels that have a point for each configuration, and collects their table.
type measurePanels struct {
	*frame
	medians   medianTable
	latencies latencyPoints
	fewRuns   bool // some point has too few runs for an interval
}

// addMeasures adds a panel of measures, unless no run has any of them.
func (mp *measurePanels) addMeasures(measures []measure.Measure) {
	if mp.xMeasure != nil && len(readingsOf(mp.group.runs, *mp.xMeasure)) == 0 {
		mp.missing = append(mp.missing, mp.xMeasure.Called())
		return
	}
	var all []*figure
	table := ""
	if mp.isBesideTime { // the usual table has the windows
		table = "-measures"
	}
	plots := mp.newPlots()
	for i, column := range mp.columns {
		for k, m := range measures {
			f := newFigure(column, mp.X, mp.Color, m, mp.varying)
			if f == nil {
				continue
			}
			all = append(all, f)
			head, rows := f.table()
			head = mp.placeSeries(f, column, head, rows)
			mp.addRows(table, column, len(head), slices.Concat(head, markColumns), f.withMarks(rows)...)
			for _, one := range f.series {
				colour := max(0, slices.Index(mp.varying[mp.Color], one.value))
				d := dots{series: one, style: mp.style(colour, m, measures), row: colour*len(measures) + k}
				d.latencies = &mp.latencies
				if len(groups(column.runs, []string{mp.X, mp.Color})) == len(groups(column.runs, []string{mp.X})) {
					mp.separate(&d, k, len(measures)) // no two colours share a value of x
				} else {
					mp.separate(&d, colour, len(mp.varying[mp.Color]))
				}
				plots[i].Add(d)
			}
		}
	}
	for _, m := range measures {
		if !slices.ContainsFunc(all, func(f *figure) bool { return f.measure.Name == m.Name }) {
			mp.missing = append(mp.missing, m.Called())
		}
	}
	if len(all) == 0 {
		return
	}
	for _, p := range plots {
		mp.setY(&p.Y, all)
		if !slices.ContainsFunc(all, (*figure).hasFiniteValue) {
			p.Y.Tick.Marker = plot.ConstantTicks{}
		}
	}
	if !mp.anyWithinLimits(all) {
		mp.emptyPanels++
	}
	mp.noteMarks(all, plots[0], mp.yLabel(measures))
	mp.addToTable(measures, plots[0].Y.Max)
	mp.markTimeouts(plots, &plots[0].Y, measures...)
	mp.addPanel(plots, mp.yLabel(measures), mp.measureKeys(measures))
}

// separate moves the i-th of n series along x, so that their intervals do not hide each other. On a numeric axis it
// moves them by a few points, and only if there are repeats.
func (mp *measurePanels) separate(d *dots, i, n int) {
	steps := float64(i) - float64(n-1)/2
	isRepeated := len(groups(mp.group.runs, []string{mp.X, mp.Color, mp.Columns})) < len(mp.group.runs)
	switch {
	case !d.x.numeric:
		d.shift = steps * min(0.25, 0.7/float64(n))
		if n > 1 && mp.Color != "" && len(mp.legendMeasures()) > 0 { // shapes then stand for measures, and not for colours
			mp.explain("At each value of x, the series stand in the order of the legend.")
		}
	case n > 1 && isRepeated && d.x.measured == nil:
		d.offset = vg.Length(steps * min(4, 12/float64(n)))
		mp.explain("Series are shifted slightly along x, so that their intervals do not overlap.")
	}
}

// anyWithinLimits reports whether the limits of the axes include a value of the figures in the next panel.
func (mp *measurePanels) anyWithinLimits(all []*figure) bool {
	withinY := func(v float64) bool { return math.IsInf(v, 0) || mp.y.Limits.Overlap(v, v) }
	for _, f := range all {
		for _, one := range f.series {
			for _, p := range one.points {
				if at := one.x.place(p.x); slices.ContainsFunc(p.values, withinY) && mp.XLimits.Overlap(at, at) {
					return true
				}
			}
		}
	}
	return false
}

// legendMeasures returns the names of the measures that share a panel with others, and so have a key in a legend.
func (l *layout) legendMeasures() (names []string) {
	for _, p := range l.Panels {
		for _, m := range p.Measures {
			if len(p.Measures) > 1 && !slices.Contains(names, m.Name) {
				names = append(names, m.Name)
			}
		}
	}
	return names
}

// styleIndex returns the number of the measure's style, which is the same in all panels. Each measure in a legend has
// its own. The others share one that no legend shows, because their y axes name them.
func (l *layout) styleIndex(m measure.Measure) int {
	names := l.legendMeasures()
	if k := slices.Index(names, m.Name); k >= 0 {
		return k
	}
	return len(names)
}

// style returns the style of a colour's series of a measure in a panel. Dashes tell the panel's measures apart, or
// shapes where there are no lines. A measure that is alone in its panel has solid lines, and shapes repeat its colours
// for print in black and white. Over time, dashes do that if they mean nothing else, and the lines need no shapes.
func (l *layout) style(colour int, m measure.Measure, panel []measure.Measure) style {
	k := l.styleIndex(m)
	alone := len(panel) == 1
	s := style{color: colours[colour], shape: colour, pattern: colour}
	switch {
	case l.Color == "" && alone:
		s.color = nthStyle(k).color
	case l.Color == "":
		s = nthStyle(k)
	case len(l.legendMeasures()) == 0 && l.X == plotspec.Time:
		s.dash = colour
	case len(l.legendMeasures()) > 0 && !l.numericX():
		s.shape = 0
		if !alone {
			s.shape = k % len(shapes)
		}
	case !alone:
		s.dash = k % len(dashes)
	}
	s.line = l.numericX()
	s.plain = l.X == plotspec.Time && (l.Color == "" || len(l.legendMeasures()) == 0)
	return s
}

// nthStyle returns one of 36 styles that differ in colour, or else in dash and shape.
func nthStyle(k int) style {
	second := (k + k/mostColours) % mostColours
	return style{color: colours[k%mostColours], dash: second, shape: second, pattern: k % mostColours, plain: true}
}

func (s style) lineKey(text string) canvas.Key {
	return canvas.Key{Text: text, Swatch: swatch(func(c draw.Canvas, at vg.Point) {
		c.StrokeLine2(s.lineStyle(), at.X-6, at.Y, at.X+6, at.Y)
	})}
}

// What a caption says about the two kinds of bars.
const (
	intervalSentence = "A bar with caps is the median's 95% interval."
	rangeSentence    = "A bar without caps is the range of the runs, and no confidence interval."
)

const gapKey = "no outage: the longest gap"

// noteMarks adds a key for each kind of mark that the figures have in the plot, whose y axis has the usual label.
func (mp *measurePanels) noteMarks(all []*figure, in *plot.Plot, label string) {
	grey := style{color: canvas.Dark}
	arrow := func(c draw.Canvas, at vg.Point) { drawArrow(c, grey.color, at) }
	for _, f := range all {
		for p := range f.points() {
			n := len(p.values)
			if f.series[0].x.lacksPlace(p.x) {
				mp.addKey("horizontal line: "+mp.blankLabel(mp.group.runs, mp.X), func(c draw.Canvas, at vg.Point) {
					c.StrokeLine2(grey.levelStyle(), at.X-6, at.Y, at.X+6, at.Y)
				})
			}
			mp.fewRuns = mp.fewRuns || !p.hasInterval()
			if n > 1 {
				text := "median and range"
				sentence := rangeSentence
				if p.hasInterval() {
					text = "median and 95% interval"
					sentence = intervalSentence
				}
				mp.explain("A symbol is the median of its runs.")
				mp.explain(sentence)
				mp.addKey(text, func(c draw.Canvas, at vg.Point) {
					drawBar(c, grey.color, at.X, at.Y-4.5, at.Y+4.5, p.hasInterval())
					grey.mark(c, at, false)
				})
			}
			if n > 1 && mp.xMeasure == nil {
				mp.addKey("one run", func(c draw.Canvas, at vg.Point) { drawRun(c, grey.color, at) })
			}
			if p.hasWarning {
				mp.addKey("has a warning", func(c draw.Canvas, at vg.Point) { grey.mark(c, at, true) })
			}
			if p.isGap() {
				mp.explain("A ring marks the longest gap, where most runs had no such outage.")
				mp.addKey(gapKey, func(c draw.Canvas, at vg.Point) { drawRing(c, grey.color, at) })
			}
			if f.measure.OmitsUnanswered {
				mp.latencies.add(p)
			}
			if p.reading.State == measure.Unclear {
				mp.explain("A frame marks a median that the record does not settle.")
				mp.addKey("unclear", func(c draw.Canvas, at vg.Point) { drawFrame(c, grey.color, at) })
			}
			if most := p.values[n-1]; p.readings[n-1].State == measure.NoAnswer {
				mp.latencies.anyNoAnswer = true
				mp.latencies.anyOwnLabel = mp.latencies.anyOwnLabel || !p.omits()
			} else if math.IsInf(most, 1) {
				mp.explain("A triangle at the top marks a value that is only a lower bound.")
				mp.addKey(human.Unbounded, arrow)
			} else if most > in.Y.Max {
				mp.addKey(mp.aboveKey(label, in.Y.Max), arrow)
			}
		}
	}
}
