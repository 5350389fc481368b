package plot

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// timePanels adds the panels that have time on x.
type timePanels struct {
	*frame
	traces      map[string]trace // by the run's directory
	window      time.Duration
	xEnd        float64 // the end of the longest load, in seconds
	hasWindows  bool    // a panel has a value for each window
	hasNodeKeys bool    // a panel's legend names the nodes
}

// A trace is what figures over time read of one run. Times are in seconds since the load started.
type trace struct {
	edges      numbers.WindowEdges
	onsets     numbers.Onsets
	values     map[traceKey][]windowValue // in each window after the warm-up
	faults     []canvas.Span
	faultNames []string // of each of faults
	leaders    []leaderSpan
	traffic    link.Traffic

	measured canvas.Span                           // the load after its warm-up
	nodes    map[plotspec.Kind]map[string]nodeLine // for the figure's panels, by node
	// These tell why a metric of the nodes is missing.
	simulated, hasEtcdMetrics bool
}

// A traceKey names a measure of a slice.
type traceKey struct {
	slice   measure.Selector
	measure string
}

// A windowValue is a measure in one window.
type windowValue struct {
	value float64 // NaN if there is none, and +Inf for "no answer"
	omits bool    // it is a latency that leaves out a notable share of operations
	isMax bool    // too few operations were due for the quantile, so it is the slowest of them
}

// ReadTraces reads the record of each run once, for all panels.
func (tp *timePanels) ReadTraces() error {
	defer tp.narrowTo(tp.Panels[slices.IndexFunc(tp.Panels, tp.ShowsTime)])()
	tp.window = cmp.Or(tp.Window, tp.windowWidth())
	tp.traces = map[string]trace{}
	divide := tp.sharedWindows()
	var reading *numbers.Reading
	for _, r := range tp.group.runs {
		t, isRead := tp.traces[r.Dir] // the slices of a run follow each other
		if !isRead {
			var err error
			if reading, err = readRun(r.Dir); err != nil {
				return fmt.Errorf("plot: %w", err)
			}
			if t, err = tp.newTrace(r, reading, divide); err != nil {
				return fmt.Errorf("plot: %w", err)
			}
			tp.traces[r.Dir], tp.xEnd = t, max(tp.xEnd, reading.Since(reading.LoadEnd))
		}
		for _, m := range tp.timeMeasures() {
			key := traceKey{selectorFor(r, m), m.Name}
			if slice, ok := findSlice(r, key.slice); ok {
				slo := time.Duration(tp.sloOf(r) * float64(time.Millisecond))
				t.values[key] = windowValues(m, reading.WindowsBetween(slice, t.edges, t.onsets, slo), t.edges)
			}
		}
	}
	return nil
}

// newTrace returns the trace of a run, without values.
func (tp *timePanels) newTrace(r compare.Run, reading *numbers.Reading, divide divideFunc) (trace, error) {
	load := reading.Since(reading.LoadEnd) - reading.Info.Warmup.Seconds()
	if n := load / tp.Window.Seconds(); tp.Window > 0 && (n < 1 || n > maxGivenWindows) {
		return trace{}, fmt.Errorf("window %v: want 1 to %d windows in the load of %s",
			tp.Window, maxGivenWindows, human.Length(1e3*load))
	}
	record, err := archive.Read(r.Dir)
	if err != nil {
		return trace{}, err
	}
	t := trace{
		edges: divide(reading), values: map[traceKey][]windowValue{}, traffic: link.ReadTraffic(reading.H),
		onsets:  numbers.NewOnsets(faultStarts(r), 0, record.Summary.Unavailability),
		leaders: leaderSpans(reading.Leaders().List, reading.Since(reading.LoadEnd)),
	}
	t.measured = canvas.Span{From: reading.Info.Warmup.Seconds(), To: reading.Since(reading.LoadEnd)}
	t.nodes = map[plotspec.Kind]map[string]nodeLine{}
	for _, p := range tp.Panels {
		if p.Kind.OfNodes() {
			t.nodes[p.Kind] = nodeMetrics[p.Kind].read(reading.H.Events, reading.Since)
		}
	}
	t.simulated = record.Plan.Versions["system"] == results.Simulated
	t.hasEtcdMetrics = slices.ContainsFunc(reading.H.Events, func(e history.Event) bool {
		return e.Kind == history.Metrics && e.Sample()[nodeMetrics[plotspec.Database].key] > 0
	})
	t.faultNames = reading.FaultNames()
	for _, span := range reading.FaultSpans() {
		t.faults = append(t.faults, canvas.Span{From: span[0], To: span[1]})
	}
	return t, nil
}

// valuesOverTime returns the run's measure in each window.
func (tp *timePanels) valuesOverTime(r compare.Run, m measure.Measure) []windowValue {
	return tp.traces[r.Dir].values[traceKey{selectorFor(r, m), m.Name}]
}

// windowValues returns the measure in each window, or nil if no operation was due in any.
func windowValues(m measure.Measure, windows []numbers.Window, edges numbers.WindowEdges) (values []windowValue) {
	if !slices.ContainsFunc(windows, func(w numbers.Window) bool { return w.Due > 0 }) {
		return nil
	}
	for i, w := range windows {
		v := windowValue{isMax: w.Due < opsForQuantile(m)}
		switch m.Whole().Name {
		case plotspec.Goodput:
			v.value = float64(w.WithinSLO) / edges.Length(i)
		case plotspec.Throughput:
			v.value = float64(w.Acknowledged) / edges.Length(i)
		case plotspec.Errors:
			v.value = 100 * float64(w.Unanswered) / float64(w.Due)
		case measure.MissedSLO:
			v.value = 100 * float64(w.MissedSLO) / float64(w.Due)
		default:
			v.value = windowLatency(m, w)
			v.omits = m.OmitsUnanswered && !math.IsInf(v.value, 1) &&
				float64(w.Unanswered) > measure.NotableShare*float64(w.Due)
		}
		values = append(values, v)
	}
	return values
}

// windowLatency returns a latency measure in milliseconds, or NaN if the window has none. It returns +Inf if the
// quantile of all operations falls on an unanswered one, because the answered ones would make a failing store look
// fast. The mean follows the median in that.
func windowLatency(m measure.Measure, w numbers.Window) float64 {
	const unanswered = time.Duration(math.MaxInt64)
	quantile := plotspec.Quantile(m)
	all := stats.Ordered(slices.Concat(w.Latencies, w.Refusals))
	all = append(all, slices.Repeat([]time.Duration{unanswered}, w.Unanswered)...)
	if len(all) == 0 {
		return math.NaN()
	}
	switch ofAll := stats.Quantile(all, cmp.Or(quantile, 0.5)); {
	case ofAll == unanswered:
		return math.Inf(1)
	case !m.OmitsUnanswered:
		return human.Millis(ofAll)
	case len(w.Latencies) == 0:
		return math.NaN()
	case quantile > 0:
		return human.Millis(stats.Quantile(stats.Ordered(w.Latencies), quantile))
	}
	var sum time.Duration
	for _, latency := range w.Latencies {
		sum += latency
	}
	return human.Millis(sum / time.Duration(len(w.Latencies)))
}

// A timeLine draws values over time as steps, within the limits of the axes. A line through the centres of the windows
// would begin to change a window too early. It has a gap where a value is NaN.
type timeLine struct {
	windows []canvas.Span
	points  plotter.XYs // the centre and the value of each window
	style   style
	omits   []canvas.Span // the windows in which a latency leaves out unanswered operations
	row     int           // of the strips that mark those windows, so that one series does not hide another's
}

// add appends the value of a window.
func (l *timeLine) add(from, to, value float64) {
	l.windows = append(l.windows, canvas.Span{From: from, To: to})
	l.points = append(l.points, plotter.XY{X: (from + to) / 2, Y: value})
}

func (l timeLine) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	lines := [][]vg.Point{nil}
	for i, pt := range l.points {
		from := max(l.windows[i].From, p.X.Min)
		to := min(l.windows[i].To, p.X.Max)
		if math.IsNaN(pt.Y) || from >= to {
			lines = append(lines, nil)
			continue
		}
		level := y(clampY(p, pt.Y))
		last := len(lines) - 1
		lines[last] = append(lines[last], vg.Point{X: x(from), Y: level}, vg.Point{X: x(to), Y: level})
		if pt.Y > clampY(p, pt.Y) {
			drawArrow(c, l.style.color, vg.Point{X: x((from + to) / 2), Y: level - 1.5})
		}
	}
	const radius = 0.8
	for _, line := range lines {
		if len(line) == 2 && line[1].X-line[0].X < 2*radius { // a lone window that is too narrow to see
			canvas.Disc(c, l.style.color, line[0], radius, false)
		}
	}
	l.style.stroke(c, lines, alongX)
	for _, span := range l.omits {
		if from, to := max(span.From, p.X.Min), min(span.To, p.X.Max); from < to {
			drawStrip(c, l.style.color, x(from), x(to), c.Max.Y-stripPitch*(vg.Length(l.row)+0.5))
		}
	}
}

// stripPitch is the distance between rows of strips. Those of six colours fit above the highest value of a panel.
const stripPitch = 1.5

// drawStrip marks the windows in which a latency leaves out unanswered operations.
func drawStrip(c draw.Canvas, col color.Color, from, to, y vg.Length) {
	canvas.FillRect(c, canvas.Mix(col, 0.55), from, y-0.4*stripPitch, to, y+0.4*stripPitch)
}

// addTimePanel adds the plots as a panel whose y axis covers the points within the limits of x, up to top.
// Points at +Inf get the level "no answer".
func (tp *timePanels) addTimePanel(plots []*plot.Plot, points plotter.XYs, top float64, label string, keys []canvas.Key) {
	least := math.Inf(1)
	low := math.Inf(1)
	high := 0.0
	for _, pt := range points {
		if math.IsNaN(pt.Y) || math.IsInf(pt.Y, 1) || !tp.XLimits.Overlap(pt.X, pt.X) {
			continue
		}
		if least = min(least, pt.Y); pt.Y > 0 {
			low = min(low, pt.Y)
			high = max(high, pt.Y)
		}
	}
	hasNoAnswer := slices.ContainsFunc(points, func(pt plotter.XY) bool { return math.IsInf(pt.Y, 1) })
	for _, p := range plots {
		tp.scaleY(&p.Y, least, min(low, top), min(high, top))
		if hasNoAnswer {
			addNoAnswerLevel(p)
		}
	}
	if hasNoAnswer {
		tp.explain(`At "no answer", the window's quantile falls on an unanswered operation.`)
		tp.explainTimeout()
	}
	if high > plots[0].Y.Max {
		tp.addKey("above the axis", func(c draw.Canvas, at vg.Point) { drawArrow(c, canvas.Dark, at) })
	}
	if !tp.XLimits.Overlap(0, tp.xEnd) {
		tp.emptyPanels++
	}
	tp.addPanel(plots, label, keys)
}
