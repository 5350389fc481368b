package plot

import (
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// A placer returns where a value stands in a row. Values beyond the axis stand at its ends.
type placer func(value float64) vg.Point

func newPlacer(c draw.Canvas, p *plot.Plot, scale float64, y vg.Length) placer {
	toX, _ := p.Transforms(&c)
	return func(v float64) vg.Point { return vg.Point{X: toX(min(max(v*scale, p.X.Min), p.X.Max)), Y: y} }
}

// valueRange returns the range of the columns' positive and finite values. high is 0 if there are none.
func valueRange(columns ...report.Column) (low, high float64) {
	low = math.Inf(1)
	for _, column := range columns {
		for _, e := range column.Entries {
			for _, v := range ranks(e.Readings) {
				if v > 0 && !math.IsInf(v, 1) {
					low = min(low, v)
					high = max(high, v)
				}
			}
		}
	}
	return low, high
}

// addNumbers adds a column for a measure, or for the span between two. All parts of the overview share its axis.
func (o *overview) addNumbers(heading string, names ...string) {
	var columns []report.Column
	for _, name := range names {
		columns = append(columns, o.table.ColumnOf(name))
	}
	first := columns[0].Measure
	if first == nil {
		return
	}
	o.drawn = append(o.drawn, names...)
	low, high := valueRange(columns...)
	isLog := len(names) > 1 && high > 0
	unit, scale := first.Axis(2 * high) // in seconds from 1 s on, as four digits need too much room
	if high == 0 {                      // an axis of 1 s
		unit, scale = first.Axis(math.Inf(1))
		high = 1 / scale
	}
	entries := map[int][]report.Entry{}
	remarks := map[int]string{}
	for _, row := range o.rows {
		for i, column := range columns {
			if column.Measure == nil || column.Entries[row].MedianRun == nil {
				remarks[row] = "no " + names[i]
				break
			}
			e := column.Entries[row]
			entries[row] = append(entries[row], e)
			remarks[row] = remarkOn(e, column.Measure)
			if slices.Contains(ranks(e.Readings), math.Inf(1)) {
				o.addKey("unbounded", func(c draw.Canvas, at vg.Point) { drawArrowRight(c, canvas.Blue, at, 2.5) })
			}
		}
		o.remarks = append(o.remarks, remarks[row])
	}
	p := o.addPlot(withUnit(heading, unit), func(c draw.Canvas, p *plot.Plot, row int, y vg.Length) {
		if len(entries[row]) > 0 {
			drawEntries(c, entries[row], remarks[row], newPlacer(c, p, scale, y))
		}
	})
	if isLog {
		canvas.LogAxis(&p.X, low*scale/1.1, high*scale*1.5)
	} else {
		canvas.LinearAxis(&p.X, -0.06*high*scale, 1.15*high*scale, 5)
	}
}

// remarkOn returns what the table says beyond the number. It has no mark for unanswered operations, which have a bar.
func remarkOn(e report.Entry, m *report.Measure) string {
	remark := strings.Replace(e.Text, measure.OmissionMark(100), "", 1)
	if rank := e.Median.Rank(); !math.IsInf(rank, 1) {
		remark = strings.Replace(remark, m.Format(rank), "", 1)
	}
	return strings.TrimSpace(remark)
}

// drawArrowRight marks an unbounded value. Its tip lies beyond the point by r.
func drawArrowRight(c draw.Canvas, col color.Color, at vg.Point, r vg.Length) {
	c.FillPolygon(col, []vg.Point{{X: at.X - r, Y: at.Y - r}, {X: at.X + r, Y: at.Y}, {X: at.X - r, Y: at.Y + r}})
}

// drawSingleRuns draws the values of a row's runs below its median, if it has several.
func drawSingleRuns(c draw.Canvas, values []float64, at placer) {
	if len(values) < 2 {
		return
	}
	drawn := map[int]bool{} // by their place, as thousands of runs would make the file large
	for _, v := range values {
		place := at(v).Sub(vg.Point{Y: 4.8})
		switch {
		case drawn[int(place.X)]:
		case math.IsInf(v, 1):
			drawArrowRight(c, canvas.Mix(canvas.Blue, 0.45), place, 1.6)
		default:
			drawRun(c, canvas.Blue, place)
		}
		drawn[int(place.X)] = true
	}
}

// drawEntries draws the median of the first entry as a dot, with a line to that of a second, and the remark.
func drawEntries(c draw.Canvas, entries []report.Entry, remark string, at placer) {
	for _, e := range entries {
		drawSingleRuns(c, ranks(e.Readings), at)
	}
	first := entries[0].Median.Rank()
	last := entries[len(entries)-1].Median.Rank()
	from := at(first)
	to := at(last)
	dot := style{color: canvas.Blue}
	c.StrokeLine2(dot.lineStyle(), from.X, from.Y, to.X, to.Y)
	if math.IsInf(last, 1) {
		drawArrowRight(c, canvas.Blue, to, 2.5)
	} else if len(entries) > 1 {
		c.StrokeLine2(dot.lineStyle(), to.X, to.Y-2.5, to.X, to.Y+2.5)
	}
	if !math.IsInf(first, 1) {
		dot.mark(c, from, false)
	}
	const padding = 3.5
	font := canvas.TextStyle(canvas.Dark)
	width := font.Width(remark) + padding
	start := vg.Point{X: to.X + padding, Y: to.Y}
	switch {
	case to.X+width <= c.Max.X+6: // the gap to the next column is free too
	case from.X-width >= c.Min.X:
		start.X = from.X - width
	default: // above the line
		start = vg.Point{X: max(c.Min.X, to.X-width), Y: to.Y + 5}
	}
	c.FillText(font, start, remark)
}

// addMissedSLO adds a column with a bar of the operations that missed the SLO: the unanswered, and then the late ones.
func (o *overview) addMissedSLO() {
	missed := o.table.ColumnOf(measure.MissedSLO)
	unanswered := o.table.ColumnOf(measure.Errors)
	if missed.Measure == nil || unanswered.Measure == nil {
		return
	}
	o.drawn = append(o.drawn, measure.Errors, measure.MissedSLO)
	heading := "Missed the SLO\nof " + human.Length(o.table.SLO.Common())
	if o.table.SLO.Common() == 0 {
		heading = "Missed the run's\nown SLO"
		o.explanations = append(slices.Clone(o.explanations), o.table.SLO.String())
	}
	late := canvas.Mix(canvas.Vermilion, 0.35)
	o.chart.Keys = append(o.chart.Keys,
		canvas.Key{Text: "unanswered", Color: canvas.Vermilion, Block: true},
		canvas.Key{Text: "late", Color: late, Block: true})
	p := o.addPlot(withUnit(heading, "%"), func(c draw.Canvas, p *plot.Plot, row int, y vg.Length) {
		e := missed.Entries[row]
		if e.MedianRun == nil {
			return
		}
		at := newPlacer(c, p, 1, y)
		canvas.FillRect(c, late, at(0).X, y-3, at(e.Median.Rank()).X, y+3)
		if share := unanswered.Entries[row].Median; share.HasValue() {
			canvas.FillRect(c, canvas.Vermilion, at(0).X, y-3, at(share.Rank()).X, y+3)
		}
		drawSingleRuns(c, ranks(e.Readings), at)
		number := strings.Replace(e.Text, " %", "", 1)
		c.FillText(canvas.TextStyle(canvas.Dark), at(e.Median.Rank()).Add(vg.Point{X: 2, Y: 1}), number)
	})
	_, high := valueRange(missed)
	high = max(high, 1)
	canvas.LinearAxis(&p.X, -0.03*high, 1.19*high, 4)
}

// countVerdicts counts a configuration's runs in the colours of passOutcomes. A run that missed a threshold has failed.
func countVerdicts(g *index.Group) (n passCounts) {
	for _, c := range g.Cells {
		switch {
		case wasInvalid(c):
			n[damaged]++
		case c.Missed():
			n[failed]++
		case c.Passed():
			n[passed]++
		default:
			n[incomplete]++
		}
	}
	return n
}

// countChecks is countVerdicts by the checks alone, without the thresholds.
func countChecks(g *index.Group) (n passCounts) {
	for _, c := range g.Cells {
		switch {
		case wasInvalid(c):
			n[damaged]++
		case c.Verdict() == results.StatusValid:
			n[passed]++
		default:
			n[incomplete]++
		}
	}
	return n
}

func wasInvalid(c *index.Cell) bool {
	return c.State == index.Finished && (c.Outcome.Run == results.StatusInvalid || c.Verdict() == results.StatusInvalid)
}

// A tally counts the passes of some runs. Without workers, it counts the runs.
type tally struct {
	passCounts
	things string
	names  []string // of the counts
}

func newTally(g *index.Group) tally {
	passes := newPassCounts(report.Passes(g))
	if passes.total() > 0 {
		return tally{passes, "passes", []string{"passed", "failed", "damaged", "incomplete"}}
	}
	return tally{countChecks(g), "runs", []string{"valid", "failed", "invalid", "undecided"}}
}

func (t tally) String() string {
	return human.Count(t.passCounts[passed]) + " of " + human.Count(t.total()) + " " + t.things
}

// addOutcomes adds a column with a bar of each row's tally.
func (o *overview) addOutcomes() {
	tallies := map[int]tally{}
	font := canvas.TextStyle(canvas.Black)
	var room vg.Length
	for _, row := range o.rows {
		t := newTally(o.table.Rows[row].Group)
		tallies[row] = t
		room = max(room, font.Width(t.String())+3)
		for k, name := range t.names {
			if t.passCounts[k] > 0 {
				o.addKey(name, outcomeSwatch(k, style{}))
			}
		}
	}
	p := o.addPlot("Verification", func(c draw.Canvas, _ *plot.Plot, row int, y vg.Length) {
		t := tallies[row]
		right := c.Max.X - room
		width := c.Size().X - room
		for k, n := range slices.Backward(t.passCounts[:]) {
			if n > 0 {
				share := vg.Length(n) / vg.Length(t.total())
				left := max(c.Min.X, right-max(share*width, 1.5)) // one pass among thousands stays visible
				drawOutcome(c, k, style{}, rectangle(left, y-3, right, y+3))
				right = left
			}
		}
		c.FillText(font, vg.Point{X: c.Max.X - room + 3, Y: y}, t.String())
	})
	p.X.Min = 0
	p.X.Max = 1
	p.X.Tick.Marker = plot.ConstantTicks{}
	p.X.Width = 0
}
