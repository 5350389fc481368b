package plot

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
)

const (
	maxFaultLanes = 8  // the last one takes all further faults
	maxFaultName  = 40 // characters

	// The heights of a lane's name, and of each row of bars below it, in points.
	faultNameHeight = 10
	faultRowHeight  = 3.5
)

// faultNames returns the faults that the runs injected, each once.
func (tp *timePanels) faultNames(runs []compare.Run) (names []string) {
	for _, r := range runs {
		for _, name := range tp.traces[r.Dir].faultNames {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// addFaultLanes adds a panel that names the shaded bands, with a lane for each fault. It is left out if the key, the
// legend or the headings name them already.
func (tp *timePanels) addFaultLanes() {
	names := tp.faultNames(tp.group.runs)
	hasUnnamed := func(r compare.Run) bool {
		isOther := func(name string) bool { return name != valueOf(r, "fault") }
		return slices.ContainsFunc(tp.traces[r.Dir].faultNames, isOther)
	}
	if len(names) < 2 || !slices.ContainsFunc(tp.group.runs, hasUnnamed) {
		return
	}
	if len(names) > maxFaultLanes {
		names = append(names[:maxFaultLanes-1], "other faults")
	}
	plots := tp.newTimePlots()
	rows := len(tp.valuesOr(tp.leaderColor()))
	for c, column := range tp.columns {
		plots[c].Add(faultLanes{names, rows, tp.faultBars(column, names)})
		y := &plots[c].Y
		y.Min = 0
		y.Max = 1
		y.Tick.Marker = plot.ConstantTicks{}
	}
	tp.addPanel(plots, "faults", nil)
	tp.chart.Panels[len(tp.chart.Panels)-1].Height = float64(len(names)) * laneHeight(rows)
}

func laneHeight(rows int) float64 { return faultNameHeight + faultRowHeight*float64(rows) }

// A faultBar is one injection. Each lane has one row for each colour.
type faultBar struct {
	canvas.Span
	lane, row int
	style     style
}

// faultBars returns the injections of the column's runs.
func (tp *timePanels) faultBars(column *group, lanes []string) (bars []faultBar) {
	series := tp.valuesOr(tp.leaderColor())
	for _, r := range compare.WholeRuns(column.runs) {
		t := tp.traces[r.Dir]
		for i, span := range t.faults {
			bar := faultBar{Span: span, lane: slices.Index(lanes, t.faultNames[i]), style: style{color: canvas.Grey}}
			if bar.lane < 0 {
				bar.lane = len(lanes) - 1
			}
			if tp.leaderColor() != "" {
				bar.row = max(0, slices.Index(series, valueOf(r, tp.Color)))
				bar.style = barStyle(bar.row)
			}
			bars = append(bars, bar)
		}
	}
	return bars
}

// faultLanes draws the injections, with each fault's name above its first one.
type faultLanes struct {
	names []string // from the top down
	rows  int
	bars  []faultBar
}

func (l faultLanes) Plot(c draw.Canvas, p *plot.Plot) {
	x, _ := p.Transforms(&c)
	scale := c.Size().Y / vg.Length(float64(len(l.names))*laneHeight(l.rows))
	y := func(lane int, below float64) vg.Length {
		return c.Max.Y - scale*vg.Length(float64(lane)*laneHeight(l.rows)+below)
	}
	first := slices.Repeat([]float64{math.Inf(1)}, len(l.names))
	for _, b := range l.bars {
		from := max(b.From, p.X.Min)
		to := min(b.To, p.X.Max)
		if from > to {
			continue
		}
		top := faultNameHeight + faultRowHeight*float64(b.row)
		bottom := top + 0.7*faultRowHeight
		b.style.fillBar(c, rectangle(x(from), y(b.lane, bottom), max(x(to), x(from)+0.8), y(b.lane, top)))
		first[b.lane] = min(first[b.lane], from)
	}
	style := canvas.TextStyle(canvas.Black)
	for lane, name := range l.names {
		if !math.IsInf(first[lane], 1) {
			name = canvas.Fit(canvas.OneLine(trait.KindName(name), maxFaultName), c.Size().X)
			left := min(x(first[lane]), c.Max.X-style.Width(name))
			c.FillText(style, vg.Point{X: left, Y: y(lane, faultNameHeight/2)}, name)
		}
	}
}
