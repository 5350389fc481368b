package plot

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// addMeasures adds a panel of measures, unless no run has any of them.
func (s *sheet) addMeasures(measures []measure.Measure) {
	if s.xMeasure != nil && len(readingsOf(s.group.runs, *s.xMeasure)) == 0 {
		s.missing = append(s.missing, s.xMeasure.Called())
		return
	}
	var all []*figure
	table := ""
	if s.isBesideTime { // the usual table has the windows
		table = "-measures"
	}
	plots := s.newPlots()
	for i, column := range s.columns {
		for k, m := range measures {
			f := newFigure(column, s.X, s.Color, m, s.varying)
			if f == nil {
				continue
			}
			all = append(all, f)
			head, rows := f.table()
			head = s.placeSeries(f, column, head, rows)
			s.addRows(table, column, len(head), slices.Concat(head, markColumns), f.withMarks(rows)...)
			for _, one := range f.series {
				colour := max(0, slices.Index(s.varying[s.Color], one.value))
				d := dots{series: one, style: s.style(colour, m, measures), row: colour*len(measures) + k}
				d.latencies = &s.latencies
				if len(groups(column.runs, []string{s.X, s.Color})) == len(groups(column.runs, []string{s.X})) {
					s.separate(&d, k, len(measures)) // no two colours share a value of x
				} else {
					s.separate(&d, colour, len(s.varying[s.Color]))
				}
				plots[i].Add(d)
			}
		}
	}
	for _, m := range measures {
		if !slices.ContainsFunc(all, func(f *figure) bool { return f.measure.Name == m.Name }) {
			s.missing = append(s.missing, m.Called())
		}
	}
	if len(all) == 0 {
		return
	}
	for _, p := range plots {
		s.setY(&p.Y, all)
		if !slices.ContainsFunc(all, (*figure).hasFiniteValue) {
			p.Y.Tick.Marker = plot.ConstantTicks{}
		}
	}
	if !s.anyWithinLimits(all) {
		s.emptyPanels++
	}
	s.noteMarks(all, plots[0], s.yLabel(measures))
	s.addToTable(measures, plots[0].Y.Max)
	s.markTimeouts(plots, &plots[0].Y, measures...)
	s.addPanel(plots, s.yLabel(measures), s.measureKeys(measures))
}

// separate moves the i-th of n series along x, so that their intervals do not hide each other. On a numeric axis it
// moves them by a few points, and only if there are repeats.
func (s *sheet) separate(d *dots, i, n int) {
	steps := float64(i) - float64(n-1)/2
	isRepeated := len(groups(s.group.runs, []string{s.X, s.Color, s.Columns})) < len(s.group.runs)
	switch {
	case !d.x.numeric:
		d.shift = steps * min(0.25, 0.7/float64(n))
		if n > 1 && s.Color != "" && len(s.legendMeasures()) > 0 { // shapes then stand for measures, and not for colours
			s.explain("At each value of x, the series stand in the order of the legend.")
		}
	case n > 1 && isRepeated && d.x.measured == nil:
		d.offset = vg.Length(steps * min(4, 12/float64(n)))
		s.explain("Series are shifted slightly along x, so that their intervals do not overlap.")
	}
}

// anyWithinLimits reports whether the limits of the axes include a value of the figures in the next panel.
func (s *sheet) anyWithinLimits(all []*figure) bool {
	withinY := func(v float64) bool { return math.IsInf(v, 0) || s.y.Limits.Overlap(v, v) }
	for _, f := range all {
		for _, one := range f.series {
			for _, p := range one.points {
				if at := one.x.place(p.x); slices.ContainsFunc(p.values, withinY) && s.XLimits.Overlap(at, at) {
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

// measureKeys explains the measures of a panel, if it has several.
func (s *sheet) measureKeys(measures []measure.Measure) (keys []canvas.Key) {
	if len(measures) == 1 {
		return nil
	}
	for _, m := range measures {
		st := s.style(0, m, measures)
		text := s.measureKey(m)
		switch {
		case s.Color == "":
			keys = append(keys, st.key(text))
		case st.line:
			st.color = canvas.Dark
			keys = append(keys, st.lineKey(text))
		default:
			st.color = canvas.Dark
			keys = append(keys, st.key(text))
		}
	}
	return keys
}

// measureKey returns what the legend calls the measure. It leaves out the quantity, which the y axis names, unless
// another measure would then have the same name.
func (s *sheet) measureKey(m measure.Measure) string {
	short := func(m measure.Measure) string { return strings.Replace(s.measureLabel(m), " "+m.Quantity, "", 1) }
	isAlike := func(other measure.Measure) bool { return other.Name != m.Name && short(other) == short(m) }
	if _, own := s.labels[labelKey{measureAxis, m.Called()}]; own || slices.ContainsFunc(s.measures(), isAlike) {
		return s.measureLabel(m)
	}
	return short(m)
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
func (s *sheet) noteMarks(all []*figure, in *plot.Plot, label string) {
	grey := style{color: canvas.Dark}
	arrow := func(c draw.Canvas, at vg.Point) { drawArrow(c, grey.color, at) }
	for _, f := range all {
		for p := range f.points() {
			n := len(p.values)
			if f.series[0].x.lacksPlace(p.x) {
				s.addKey("horizontal line: "+s.blankLabel(s.group.runs, s.X), func(c draw.Canvas, at vg.Point) {
					c.StrokeLine2(grey.levelStyle(), at.X-6, at.Y, at.X+6, at.Y)
				})
			}
			s.fewRuns = s.fewRuns || !p.hasInterval()
			if n > 1 {
				text := "median and range"
				sentence := rangeSentence
				if p.hasInterval() {
					text = "median and 95% interval"
					sentence = intervalSentence
				}
				s.explain("A symbol is the median of its runs.")
				s.explain(sentence)
				s.addKey(text, func(c draw.Canvas, at vg.Point) {
					drawBar(c, grey.color, at.X, at.Y-4.5, at.Y+4.5, p.hasInterval())
					grey.mark(c, at, false)
				})
			}
			if n > 1 && s.xMeasure == nil {
				s.addKey("one run", func(c draw.Canvas, at vg.Point) { drawRun(c, grey.color, at) })
			}
			if p.hasWarning {
				s.addKey("has a warning", func(c draw.Canvas, at vg.Point) { grey.mark(c, at, true) })
			}
			if p.isGap() {
				s.explain("A ring marks the longest gap, where most runs had no such outage.")
				s.addKey(gapKey, func(c draw.Canvas, at vg.Point) { drawRing(c, grey.color, at) })
			}
			if f.measure.OmitsUnanswered {
				s.latencies.add(p)
			}
			if p.reading.State == measure.Unclear {
				s.explain("A frame marks a median that the record does not settle.")
				s.addKey("unclear", func(c draw.Canvas, at vg.Point) { drawFrame(c, grey.color, at) })
			}
			if most := p.values[n-1]; p.readings[n-1].State == measure.NoAnswer {
				s.latencies.anyNoAnswer = true
				s.latencies.anyOwnLabel = s.latencies.anyOwnLabel || !p.omits()
			} else if math.IsInf(most, 1) {
				s.explain("A triangle at the top marks a value that is only a lower bound.")
				s.addKey(human.Unbounded, arrow)
			} else if most > in.Y.Max {
				s.addKey(s.aboveKey(label, in.Y.Max), arrow)
			}
		}
	}
}

// addKey explains a mark below the figure, once.
func (s *sheet) addKey(text string, mark swatch) {
	if !slices.ContainsFunc(s.chart.Keys, func(k canvas.Key) bool { return k.Text == text }) {
		s.chart.Keys = append(s.chart.Keys, canvas.Key{Text: text, Swatch: mark})
	}
}
