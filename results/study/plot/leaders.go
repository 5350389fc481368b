package plot

import (
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A leaderSpan is a time in which one node led, in seconds since the load started.
type leaderSpan struct {
	canvas.Span
	node    string
	term    uint64
	elected bool // it began with an election during the load, which the former leader may have won
}

// leaderSpans returns who led from 0 to end.
func leaderSpans(list []results.Leadership, end float64) (spans []leaderSpan) {
	var last results.Leadership
	for i, l := range list {
		if l.Node == "" || l.At >= end {
			continue
		}
		span := leaderSpan{From: max(l.At, 0), To: end, node: l.Node, term: l.Term}
		if i+1 < len(list) {
			span.To = min(list[i+1].At, end)
		}
		span.elected = l.At > 0 && last.Node != "" && (l.Node != last.Node || l.Term != last.Term || l.Rebuilt)
		spans = append(spans, span)
		last = l
	}
	return spans
}

// leaderRowHeight is the height of one run's part of a lane, in points.
const leaderRowHeight = 9

// addLeaders adds a panel with a lane for each node that led. Repeats elect different leaders at different times, so
// the panel is left out unless each configuration has one run. Without an election, it adds only the table.
func (tp *timePanels) addLeaders() {
	var nodes []string
	elected := false
	for _, r := range tp.group.runs {
		for _, span := range tp.traces[r.Dir].leaders {
			nodes = append(nodes, span.node)
			elected = elected || span.elected
		}
	}
	repeated := len(groups(tp.group.runs, []string{tp.Color, tp.Columns})) < len(tp.group.runs)
	if repeated || len(nodes) == 0 {
		return
	}
	slices.SortFunc(nodes, compare.Natural)
	nodes = slices.Compact(nodes)
	plots := tp.newTimePlots()
	series := tp.valuesOr(tp.leaderColor())
	for c, column := range tp.columns {
		for _, r := range compare.WholeRuns(column.runs) {
			row := max(0, slices.Index(series, valueOf(r, tp.Color)))
			lanes := leaderLanes{tp.traces[r.Dir].leaders, nodes, barStyle(row), row, len(series)}
			if tp.leaderColor() == "" { // colours stand for measures, hosts or slices
				lanes.style = style{color: canvas.Grey}
			}
			plots[c].Add(lanes)
			tp.describeLeaders(column, series[row], lanes.spans)
		}
		y := &plots[c].Y
		y.Min = -0.5
		y.Max = float64(len(nodes)) - 0.5
		y.Tick.Marker = canvas.LaneTicks(nodes)
	}
	if !elected {
		return
	}
	tp.addPanel(plots, "leader", nil)
	tp.chart.Panels[len(tp.chart.Panels)-1].Height = float64(max(3, len(nodes)*len(series)) * leaderRowHeight)
}

// leaderColor returns the axis of colours, unless the colours are slices of the same runs.
func (tp *timePanels) leaderColor() string {
	if plotspec.IsSliceAxis(tp.Color) {
		return ""
	}
	return tp.Color
}

// describeLeaders adds a run's leaders to their table, and explains the mark of an election if it had one.
func (tp *timePanels) describeLeaders(column *group, series string, spans []leaderSpan) {
	for _, span := range spans {
		head := []string{"from_s", "to_s", "node", "term"}
		row := []string{decimal(span.From), decimal(span.To), span.node, strconv.FormatUint(span.term, 10)}
		if tp.leaderColor() != "" {
			head = append(head, tp.Color)
			row = append(row, series)
		}
		tp.addRows("-leaders", column, len(head), append(head, "elected"), append(row, strconv.FormatBool(span.elected)))
		if span.elected {
			tp.addKey("election won", drawElection)
		}
	}
}

func drawElection(c draw.Canvas, at vg.Point) {
	const diamond = 2
	style{color: canvas.Black, shape: diamond}.mark(c, at, false)
}

// leaderLanes draws the leaders of one run. Each lane has one row for each colour.
type leaderLanes struct {
	spans     []leaderSpan
	nodes     []string // from the top down
	style     style
	row, rows int
}

func (l leaderLanes) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for _, span := range l.spans {
		from := max(span.From, p.X.Min)
		to := min(span.To, p.X.Max)
		if from > to {
			continue
		}
		top := float64(len(l.nodes)-slices.Index(l.nodes, span.node)) - 0.5
		middle := y(top - (float64(l.row)+0.5)/float64(l.rows))
		l.style.fillBar(c, rectangle(x(from), middle-1.2, x(to), middle+1.2))
		if span.elected && from == span.From {
			defer drawElection(c, vg.Point{X: x(from), Y: middle}) // above all bars
		}
	}
}
