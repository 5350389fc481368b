package plot

import (
	"fmt"
	"image/color"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// recordedRelease has a real run with its record.
const recordedRelease = "a9537b3"

// plantedSheet returns the figure over time of runs with those windows, each a second long.
func plantedSheet(t *testing.T, runs []compare.Run, panel string, windows [][]numbers.Window) *sheet {
	t.Helper()
	l, err := newLayout(runs, specOf(t, plotspec.Spec{X: plotspec.Time}, panel))
	require.NoError(t, err)
	s := newEmptySheet(l, l.groups[0])
	s.traces = map[string]trace{}
	s.setRuns(runs)
	s.window = time.Second
	s.xEnd = float64(len(windows[0]))
	edges := numbers.EvenWindows(0, s.xEnd, 1)
	for i, r := range runs {
		s.traces[r.Dir] = trace{edges: edges, values: map[traceKey][]windowValue{}}
		for _, m := range s.measures() {
			s.traces[r.Dir].values[traceKey{measure: m.Name}] = windowValues(m, windows[i], edges)
		}
	}
	require.NoError(t, s.addShownPanels())
	return s
}

// windowOf returns a window in which 100 operations were due, and so many were answered after the latency.
func windowOf(answered int, latency time.Duration) numbers.Window {
	return numbers.Window{
		Due: 100, Unanswered: 100 - answered, Acknowledged: answered, WithinSLO: answered,
		Latencies: slices.Repeat([]time.Duration{latency}, answered),
	}
}

// A shape is a filled area or a line of a panel, with its corners in the units of the axes.
type shape struct {
	color   color.Color
	corners []vg.Point
	isLine  bool
}

// covers reports whether the shape reaches from one time to the other.
func (s shape) covers(from, to float64) bool {
	isBefore := func(p vg.Point) bool { return float64(p.X) <= from+1e-6 }
	isAfter := func(p vg.Point) bool { return float64(p.X) >= to-1e-6 }
	return slices.ContainsFunc(s.corners, isBefore) && slices.ContainsFunc(s.corners, isAfter)
}

// shapesOf returns the filled areas and the lines of the first panel.
func shapesOf(s *sheet) (all []shape) {
	p := s.chart.Panels[0].Plot
	var drawn recorder.Canvas
	c := draw.NewCanvas(&drawn, 240, 120)
	p.Draw(c)
	area := p.DataCanvas(c)
	var current color.Color
	add := func(path vg.Path, isLine bool) {
		one := shape{color: current, isLine: isLine}
		for _, part := range path {
			if at := part.Pos.Sub(area.Min); part.Type != vg.CloseComp {
				one.corners = append(one.corners, vg.Point{
					X: at.X / area.Size().X * vg.Length(p.X.Max), Y: at.Y / area.Size().Y * vg.Length(p.Y.Max),
				})
			}
		}
		all = append(all, one)
	}
	for _, action := range drawn.Actions {
		switch action := action.(type) {
		case *recorder.SetColor:
			current = action.Color
		case *recorder.Fill:
			add(action.Path, false)
		case *recorder.Stroke:
			add(action.Path, true)
		}
	}
	return all
}

func TestNoRunsOutageIsInvisible(t *testing.T) {
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 0))
		lines := slices.Repeat([]string{"leader", "pause"}[:1+rng.IntN(2)], 2+rng.IntN(6))
		runs := sweepRuns(lines...)
		windows := make([][]numbers.Window, len(runs))
		for i := range runs {
			from := 1 + rng.Float64()*25
			length := 0.2 + rng.Float64()*3
			runs[i].Findings.Outages = []results.Downtime{{Scope: results.OfAll, From: from, Length: 1e3 * length}}
			for at := range 30 {
				down := max(0, min(from+length, float64(at+1))-max(from, float64(at)))
				windows[i] = append(windows[i], windowOf(int(100*(1-down)), time.Millisecond))
			}
		}
		panel := []string{"goodput", "throughput", "unanswered", "p50", "p50,p99"}[seed%5]
		s := plantedSheet(t, runs, panel, windows)
		drawn := shapesOf(s)
		for i, r := range runs {
			outage := r.Findings.Outages[0]
			own := colours[i%len(s.valuesOr(s.Color))]
			isBar := func(one shape) bool {
				return !one.isLine && (one.color == own || one.color == canvas.Dark) && one.covers(outage.From, outage.To())
			}
			if !slices.ContainsFunc(drawn, isBar) {
				t.Errorf("seed %d, %s: no bar marks the outage of run %d from %.1f s", seed, panel, i, outage.From)
			}
			for at, w := range windows[i] {
				reaches := func(p vg.Point) bool {
					return math.Abs(float64(p.X)-float64(at)) < 1e-6 && float64(p.Y) <= float64(w.WithinSLO)+1e-6
				}
				isBand := func(one shape) bool {
					return one.color == bandInk(own) && slices.ContainsFunc(one.corners, reaches)
				}
				if panel == "goodput" && !slices.ContainsFunc(drawn, isBand) {
					t.Errorf("seed %d: no band reaches the %d ops/s of run %d at %d s", seed, w.WithinSLO, i, at)
				}
			}
		}
	}
}

func TestFewFastAnswersAreNoRecovery(t *testing.T) {
	usual := windowOf(100, 2*time.Second)
	fast := windowOf(10, time.Second)
	slow := windowOf(10, 3*time.Second)
	varied := numbers.Window{
		Due: 5, Unanswered: 2, Latencies: []time.Duration{2e9, 1e9}, Refusals: []time.Duration{3e9},
	}
	for _, tc := range []struct {
		name, panel string
		last        []numbers.Window // of each run, after a usual one
		want        string           // the median, the lowest and the highest value
	}{
		{"fast tail", "p99", []numbers.Window{fast}, "inf inf inf"},
		{"slow tail", "p99", []numbers.Window{slow}, "inf inf inf"},
		{"slow median", "p50", []numbers.Window{slow}, "inf inf inf"},
		{"slow mean", "mean", []numbers.Window{slow}, "inf inf inf"},
		{"a third is lost", "p99", []numbers.Window{windowOf(67, time.Second)}, "inf inf inf"},
		{"two are lost", "p99", []numbers.Window{windowOf(98, time.Second)}, "inf inf inf"},
		{"one is lost", "p99", []numbers.Window{windowOf(99, time.Second)}, "1000 1000 1000"},
		{"one is lost", "max", []numbers.Window{windowOf(99, time.Second)}, "inf inf inf"},
		{"half are answered", "p50", []numbers.Window{windowOf(50, time.Second)}, "1000 1000 1000"},
		{"of the answered", "p50", []numbers.Window{varied}, "1000 1000 1000"},
		{"of all", "p50 all", []numbers.Window{varied}, "3000 3000 3000"},
		{"of all", "p90 all", []numbers.Window{varied}, "inf inf inf"},
		{"a rate", "goodput", []numbers.Window{fast}, "10 10 10"},
		{"one run of three", "p99", []numbers.Window{fast, usual, usual}, "2000 2000 inf"},
		{"two runs of three", "p99", []numbers.Window{fast, usual, fast}, "inf 2000 inf"},
	} {
		var windows [][]numbers.Window
		for _, w := range tc.last {
			windows = append(windows, []numbers.Window{usual, w})
		}
		runs := sweepRuns(slices.Repeat([]string{"leader"}, len(windows))...)
		table := plantedSheet(t, runs, tc.panel, windows).tables[""]
		got := strings.Join([]string{cells(table, "median")[1], cells(table, "min")[1], cells(table, "max")[1]}, " ")
		if got != tc.want {
			t.Errorf("%s, %s: got %q, want %q", tc.name, tc.panel, got, tc.want)
		}
	}
}

func TestNoAnswerIsDrawnAboveEveryLatency(t *testing.T) {
	for answered, wantLevel := range map[int]bool{100: false, 67: true} {
		windows := [][]numbers.Window{{windowOf(100, 5*time.Second), windowOf(answered, time.Second)}}
		s := plantedSheet(t, sweepRuns("leader"), "p99", windows)
		y := s.chart.Panels[0].Plot.Y
		ticks := y.Tick.Marker.Ticks(y.Min, y.Max)
		last := ticks[len(ticks)-1]
		if got := last.Label == "no answer"; got != wantLevel {
			t.Errorf("%d answers: has the level: got %t, want %t", answered, got, wantLevel)
		}
		drawn := shapesOf(s)
		line := drawn[slices.IndexFunc(drawn, func(one shape) bool { return one.isLine && one.color == colours[0] })]
		end := float64(line.corners[3].Y) / y.Max
		if got := end > y.Norm(y.Max) && math.Abs(end-y.Norm(last.Value)) < 1e-6; got != wantLevel {
			t.Errorf("%d answers: the line ends at the level: got %t, want %t", answered, got, wantLevel)
		}
	}
}

func TestWindowHoldsWhatItsQuantileNeeds(t *testing.T) {
	for _, tc := range []struct {
		panel, rate, duration string
		want                  time.Duration
	}{
		{"p99", "100", "30s", time.Second},
		{"p99.9", "100", "30s", 10 * time.Second},
		{"p99.9", "1000", "30s", time.Second},
		{"p99", "30", "18s", 5 * time.Second},
		{"p50", "30", "18s", 2 * time.Second},
		{"max", "100", "30s", time.Second},
		{"p99.9", "100", "20s", time.Second}, // two windows would show nothing
	} {
		runs := sweepRuns("none --rate=" + tc.rate + " --duration=" + tc.duration)
		s := newEmptySheet(&layout{Spec: plotspec.WithPanels(tc.panel)}, &group{})
		s.setRuns(runs)
		s.chart.Across = 1
		if got := s.windowWidth(); got != tc.want {
			t.Errorf("%s at %s ops/s for %s: got %v, want %v", tc.panel, tc.rate, tc.duration, got, tc.want)
		}
	}
}

func TestNoteSaysThatAQuantileIsTheMaximum(t *testing.T) {
	full := windowOf(100, time.Second)
	sparse := numbers.Window{Due: 99}
	for _, tc := range []struct {
		panel   string
		windows []numbers.Window
		want    bool
	}{
		{"p99.9", []numbers.Window{full, full}, true},
		{"p99", []numbers.Window{full, sparse, sparse}, true},
		{"p99", []numbers.Window{full, full, sparse}, false},
		{"max", []numbers.Window{sparse}, false},
	} {
		s := plantedSheet(t, sweepRuns("none"), tc.panel, [][]numbers.Window{tc.windows})
		if got := strings.Contains(fmt.Sprint(s.notes), "it is their maximum"); got != tc.want {
			t.Errorf("%s in %d windows: has a note: got %t, want %t", tc.panel, len(tc.windows), got, tc.want)
		}
	}
}

func TestNoteSaysThatFaultsDifferInTime(t *testing.T) {
	for second, want := range map[canvas.Span]bool{
		{From: 5, To: 8}: false, {From: 5.1, To: 8.1}: false, {From: 6, To: 8}: true, {From: 5, To: 9}: true, {}: true,
	} {
		runs := editedRuns(t, []string{"random", "random"}, func(i int, s *results.Summary) {
			if at := []canvas.Span{{From: 5, To: 8}, second}[i]; at.To > 0 {
				s.Injections = []results.Injection{{
					Planned: [2]float64{at.From, at.To}, Acted: &at.From, InEffect: &at.From,
				}}
			}
		})
		windows := []numbers.Window{windowOf(100, time.Second)}
		caption := plantedSheet(t, runs, "goodput", [][]numbers.Window{windows, windows}).caption()
		if got := strings.Contains(caption, "faults differ in time"); got != want {
			t.Errorf("%v: has a note: got %t, want %t", second, got, want)
		}
		if !strings.Contains(caption, "A line is the median") {
			t.Errorf("got the caption %q, want it to explain the line", caption)
		}
	}
}

func TestSeriesOverTimeDifferInGreyAndHaveTheirOwnColumn(t *testing.T) {
	windows := slices.Repeat([][]numbers.Window{slices.Repeat([]numbers.Window{windowOf(100, time.Second)}, 9)}, 3)
	s := plantedSheet(t, sweepRuns("none", "leader", "pause"), "p50,p99", windows)
	const want = "from_s,to_s,measure,unit,n,median,fault,omits_unanswered,fault,min,max,series"
	if got := strings.Join(s.tables[""][0], ","); got != want {
		t.Errorf("got the columns %s, want %s", got, want)
	}
	if got, want := cells(s.tables[""], "series"), cells(s.tables[""], "fault"); !slices.Equal(got, want) {
		t.Errorf("got the series %v, want %v", got, want)
	}
	for _, own := range colours[:3] {
		if !slices.ContainsFunc(shapesOf(s), func(one shape) bool { return one.color == own && !one.isLine }) {
			t.Errorf("the line in %v has no symbols", own)
		}
	}
}

func TestLinesDifferInMoreThanColour(t *testing.T) {
	check := func(name string, styles []style) {
		seen := map[[2]int]bool{}
		for _, s := range styles {
			if s.plain {
				s.shape = -1
			}
			seen[[2]int{s.dash, s.shape}] = true
		}
		if len(seen) != len(styles) {
			t.Errorf("%s: got %d looks in grey, want %d", name, len(seen), len(styles))
		}
	}
	for _, panel := range []string{"goodput", "p50,p99"} {
		l := &layout{Spec: specOf(t, plotspec.Spec{X: plotspec.Time, Color: "fault"}, panel)}
		var styles []style
		for colour := range mostColours {
			for _, m := range l.measures() {
				styles = append(styles, l.style(colour, m, l.measures()))
			}
		}
		check(panel, styles)
	}
	for second, values := range map[string]int{"": 1, "topology": mostColours} {
		s := newEmptySheet(&layout{Spec: specOf(t, plotspec.Spec{X: "fault", Color: second}, "cdf")}, &group{})
		s.varying = map[string][]string{"topology": strings.Fields("a b c d e f")}
		var styles []style
		for i := range mostColours * values {
			styles = append(styles, s.curveStyle(i%mostColours, i/mostColours))
		}
		check("cdf by "+second, styles)
	}
}

func TestWindowFitsTheSliceAndHidesNoFault(t *testing.T) {
	for _, tc := range []struct {
		name, panel string
		faultsAt    []float64
		want        time.Duration
	}{
		{"all operations", "p99", nil, time.Second},
		{"a quarter of them", "p99 writes", nil, 5 * time.Second},
		{"frequent faults", "p99.9", []float64{4, 8}, time.Second},
	} {
		runs := editedRuns(t, []string{"leader"}, func(_ int, s *results.Summary) {
			s.Slices = []results.Slice{{Kind: "write"}}
			s.Slices[0].Answers.All = &results.AnswerStats{Sent: 750}
			for _, at := range tc.faultsAt {
				s.Injections = append(s.Injections,
					results.Injection{Planned: [2]float64{at, at + 1}, Acted: &at, InEffect: &at})
			}
		})
		runs[0].Axes["--rate"] = "100"
		runs[0].Axes["--duration"] = "30s"
		s := newEmptySheet(&layout{Spec: plotspec.WithPanels(tc.panel)}, &group{})
		s.setRuns(runs)
		if got := s.windowWidth(); got != tc.want {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}
