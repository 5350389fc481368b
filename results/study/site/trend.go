package site

import (
	"cmp"
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// A panel shows one configuration over time.
type panel struct {
	Title, Said   string
	Configuration string   // in full
	Latest        gateTest // of the latest point
	Changes       []change
	Edits         []change // of the flags
	SVG           template.HTML
}

// A change is a change point in words.
type change struct {
	Day, Text string
	Worse     bool
}

// panel draws a series: a dot for each point that links to its run, a line at the median between
// changes, and a vertical one where something changed.
func (s *sheet) panel(one *archive.Series) panel {
	p := panel{Title: one.Configuration.String(), Configuration: one.Configuration.String()}
	n := len(one.Points)
	most := 0.0
	never := false
	p.Latest, _ = s.tests.at(one.Points[n-1])
	for _, pt := range one.Points {
		if math.IsInf(pt.Median.Rank(), 0) {
			never = true
		} else {
			most = max(most, pt.Median.Rank())
		}
	}
	limits := limitsOf(one.Points[n-1].Runs[0], s.Measure)
	for _, t := range limits {
		most = max(most, min(t.Limit, maxLimitRatio*most))
	}
	most = cmp.Or(most, 1) // an axis needs a length
	unit, scale := s.Measure.Axis(most)
	chart := canvas.NewPlot()
	margin := max(0.5, 0.1*float64(n)) // for half of the last label
	chart.X.Min = -0.5
	chart.X.Max = float64(n-1) + margin
	chart.X.Tick.Marker = dateTicks(one.Points)
	canvas.LinearAxis(&chart.Y, 0, most*scale*1.05, 4)
	top := chart.Y.Max
	if never {
		top = canvas.Never(&chart.Y)
	}
	y := func(v float64) float64 { return min(v*scale, top) }

	line := canvas.Polyline{Style: draw.LineStyle{Color: canvas.Sky, Width: 0.5}}
	changes := canvas.Polyline{Style: draw.LineStyle{Color: canvas.Vermilion, Width: 1, Dashes: canvas.Dashes}}
	levels := canvas.Polyline{Style: draw.LineStyle{Color: canvas.Black, Width: 1}}
	for i, c := range one.Changes {
		at := float64(c.At) - 0.5
		to := n
		if i+1 < len(one.Changes) {
			to = one.Changes[i+1].At
		}
		if i == 0 {
			levels.Add(-0.5, y(c.Before.Rank()), at, y(c.Before.Rank()))
		}
		levels.Add(at, y(c.After.Rank()), float64(to)-0.5, y(c.After.Rank()))
		changes.Add(at, 0, at, chart.Y.Max)
		p.Changes = append(p.Changes, s.change(one, c))
	}
	for _, t := range limits {
		if t.Limit <= most {
			changes.Add(chart.X.Min, y(t.Limit), chart.X.Max, y(t.Limit))
		}
	}
	var dots canvas.DotPlot
	for i, pt := range one.Points {
		d := s.dot(pt, float64(i), y(pt.Median.Rank()))
		d.Hollow = s.hadNone(pt)
		if dots = append(dots, d); d.Shape == canvas.Wedge {
			d.Y = math.NaN() // the line ends, and begins again behind it
		}
		line.Pts = append(line.Pts, plotter.XY{X: d.X, Y: d.Y})
	}
	chart.Add(canvas.Grid(), line, changes, levels, dots)
	figure := canvas.Chart{
		Title:  s.Measure.Title() + " of " + one.Configuration.String() + hitTexts[one.Hit],
		Panels: []canvas.ChartPanel{{Plot: chart, Y: unit, Height: 115}},
	}
	if slices.ContainsFunc(one.Points, s.hadNone) {
		figure.Notes = []string{"Hollow: none; the longest gap is drawn."}
	}
	figure.Notes = append(figure.Notes, unclearNotes(one.Points)...)
	p.SVG = template.HTML(figure.Inline())
	p.Said = fmt.Sprintf("%d results, the latest %s", n, s.valueText(one.Points[n-1]))
	if one.Points[0].Runs[0].Simulated() {
		p.Said = "Simulated, " + p.Said
	}
	for _, t := range limits {
		p.Said += "; threshold " + t.Text
	}
	return p
}

// unclearNotes counts the points whose dots stand at an unclear value.
func unclearNotes(points []archive.Point) []string {
	n := 0
	for _, pt := range points {
		if pt.Median.State == measure.Unclear {
			n++
		}
	}
	if n == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The record does not settle %d of %d results.", n, len(points))}
}

// hadNone reports whether the trend is of the longest outage, and most runs of the point had none.
func (s *sheet) hadNone(pt archive.Point) bool {
	none := 0
	for _, r := range pt.Runs {
		if r.HadNoOutage {
			none++
		}
	}
	return (s.Measure.Name == measure.Outage || s.Measure.Name == measure.Unavailability) && 2*none > len(pt.Runs)
}

// valueText returns the point's value for people: "1.20 s" or "none (gap 210 ms)".
func (s *sheet) valueText(pt archive.Point) string {
	text := pt.Median.Text(s.Measure.Unit)
	if s.hadNone(pt) {
		return results.NoOutageText + " (gap " + text + ")"
	}
	return text
}

// dateTicks marks each point, and labels up to three with their date and tag. The last one always has a label.
func dateTicks(points []archive.Point) (ticks plot.ConstantTicks) {
	last := len(points) - 1
	form := "2 Jan"
	if local(points[0].Started, time.DateOnly) == local(points[last].Started, time.DateOnly) {
		form = "2 Jan 15:04"
	}
	for i, pt := range points {
		tick := plot.Tick{Value: float64(i)}
		if (last-i)%(last/3+1) == 0 {
			tick.Label = strings.TrimSpace(fmt.Sprintf("%s\n%.10s", local(pt.Started, form), pt.Runs[0].Tag))
		}
		ticks = append(ticks, tick)
	}
	return ticks
}

// dot returns a point's dot.
func (s *sheet) dot(pt archive.Point, x, y float64) canvas.Dot {
	r := pt.Runs[0]
	for _, other := range pt.Runs {
		if r.Outcome.Worst(other.Outcome) != r.Outcome {
			r = other
		}
	}
	if test, linked := s.tests.at(pt); test.isOpen() && linked.Outcome == r.Outcome {
		r = linked // it has its figures
	}
	text := fmt.Sprintf("%s: %s, %s", local(pt.Started, "2 January 2006 15:04"), s.valueText(pt), r.Status())
	if r.Tag != "" {
		text += ", " + r.Tag
	}
	if len(pt.Runs) > 1 {
		text += fmt.Sprintf(", median of %d", len(pt.Runs))
	}
	if r.Version != "" {
		text += ", " + r.Version
	}
	d := canvas.Dot{X: x, Y: y, Link: s.Links.To(r.Path, results.ReportFile), Text: text}
	switch {
	case math.IsInf(pt.Median.Rank(), 0):
		d.Shape = canvas.Wedge
	case r.Outcome == results.StatusInvalid:
		d.Shape = canvas.Diamond
	case r.Outcome == results.StatusUnknown:
		d.Shape = canvas.Square
	}
	return d
}

// change returns a change point in words: the medians before and after it, and whether the results became
// better, for which their ranks count, not the medians.
func (s *sheet) change(one *archive.Series, c archive.Change) change {
	unit := s.Measure.Unit
	before := c.Before.Rank()
	after := c.After.Rank()
	beside := func(r, other measure.Reading) string {
		return r.Format(func(v float64) string { return human.FormatApartFrom(unit, v, other.Shown()) })
	}
	text := fmt.Sprintf("from %s to %s", beside(c.Before, c.After), beside(c.After, c.Before))
	switch {
	case before == after && math.IsInf(after, 0):
		text = "at least half are still unbounded"
	case before == after:
		text = "the median is still " + c.After.Text(unit)
	case c.Before.IsMarked() || c.After.IsMarked():
	case unit == "%":
		text += " (" + compare.DifferenceText(unit, after-before) + ")"
	case before > 0:
		text += fmt.Sprintf(" (%+.0f %%)", 100*(after/before-1))
	}
	word := "better"
	if c.Worse {
		word = "worse"
	}
	switch medians := after - before; {
	case !c.Worse && !c.Better:
		text += ", but the spread of the results changed"
	case c.Worse && s.Measure.Worse(medians), c.Better && s.Measure.Worse(-medians):
		text += ", " + word
	default:
		text += ", but the results tend to be " + word
	}
	if c.Versions[0] != "" && c.Versions[1] != "" {
		text += fmt.Sprintf("; %s, then %s", c.Versions[0], c.Versions[1])
	}
	if before, after := one.Points[c.At-1].Runs[0].Tag, one.Points[c.At].Runs[0].Tag; before != after {
		text += fmt.Sprintf("; tag %s, then %s", cmp.Or(before, "none"), cmp.Or(after, "none"))
	}
	return change{local(one.Points[c.At].Started, "2 January 2006"), text, c.Worse}
}
