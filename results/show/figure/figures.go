package figure

import (
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/plot"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// All draws every figure for which the history has data, in the order of the report.
func All(h *history.History, s results.Summary, info summary.Info) []*canvas.Figure {
	r := numbers.NewReading(h, info)
	if !r.Loaded {
		return nil
	}
	v := newView(r, s)
	network, laterStates := v.network()
	all := []*canvas.Figure{
		v.overview(), v.latency(), v.throughput(), v.lanes(), v.streams(), v.watchers(), v.kubernetes(), v.passes(),
		v.holdings(), v.wrongBytes(), network, laterStates, v.cdf(), v.traffic(), v.flushes(), v.hostNoise(),
	}
	for i, c := range s.Checks {
		all = append(all, v.evidence(i, c))
	}
	all = slices.DeleteFunc(all, func(f *canvas.Figure) bool { return f == nil })
	for _, f := range all {
		f.Note = v.note()
		if f.Narrow != nil {
			f.Narrow.Note = f.Note
		}
	}
	return all
}

// note returns what a figure must say even if it is shown without its report.
func (v *view) note() string {
	var sentences []string
	if v.Info.Backend == results.Simulated {
		sentences = append(sentences, "Simulated.")
	}
	if lasted := scorecard.EarlyEnd(v.s); lasted != "" {
		sentences = append(sentences, "The load ended after "+lasted+".")
	}
	return strings.Join(sentences, " ")
}

// A view holds what the figures of a run share. Its times are seconds since the load started.
type view struct {
	*numbers.Reading
	s            results.Summary
	end          float64       // of the axis
	windows      []canvas.Span // in which a fault was in effect
	down         []canvas.Span // outages
	warmup       []canvas.Span // one, or none
	faults       []canvas.Label
	leaderLabels []canvas.Label
	changes      []float64

	quantiles, rates windows
}

func newView(r *numbers.Reading, s results.Summary) *view {
	v := &view{Reading: r, s: s, end: numbers.AxisEnd(s.LoadEnd, r.Info.Duration.Seconds())}
	if v.end <= 0 {
		v.end = 1
	}
	v.quantiles = v.windowsOf(120, 100) // with under 100 operations, a p99 would be the maximum
	v.rates = v.windowsOf(60, 20)
	if s.Warmup > 0 {
		v.warmup = []canvas.Span{{To: s.Warmup}}
		v.faults = append(v.faults, canvas.Label{To: s.Warmup, Text: "warm-up"})
	}
	v.labelFaults()
	v.labelOutages()
	v.labelLeaders()
	return v
}

// labelFaults shades the injections and labels each fault once, so a flapping link has one label, not twenty.
func (v *view) labelFaults() {
	labels := map[string]*canvas.Label{}
	count := map[string]int{}
	var order []string
	for _, k := range v.s.Injections {
		if !k.TookEffect() {
			continue
		}
		to := v.end
		if k.Healed != nil {
			to = *k.Healed
		}
		v.windows = append(v.windows, canvas.Span{From: *k.Acted, To: to})
		l := labels[k.Fault]
		if l == nil {
			l = &canvas.Label{From: *k.Acted, Text: canvas.OneLine(headline.FaultLabels(&v.s, k)[0], 64)}
			labels[k.Fault] = l
			order = append(order, k.Fault)
		}
		l.To = max(l.To, to)
		count[k.Fault]++
		if count[k.Fault] > 1 {
			l.Text = fmt.Sprintf("%s, %d times", headline.FaultKind(k), count[k.Fault])
		}
	}
	for _, name := range order {
		v.faults = append(v.faults, *labels[name])
	}
	for _, t := range v.s.Typed {
		if t.At+t.Took >= 0 && t.At <= v.end {
			v.faults = append(v.faults, canvas.Label{
				From: max(0, t.At), To: min(t.At+t.Took, v.end), Text: t.Host + ": " + canvas.OneLine(t.Command, 48),
			})
		}
	}
}

// labelOutages labels each outage with its duration, and also the longest outage of the worst affected part.
func (v *view) labelOutages() {
	for _, o := range v.s.Unavailability.Outages {
		v.down = append(v.down, canvas.Span{From: o.At[0], To: o.At[1]})
		v.faults = append(v.faults, canvas.Label{
			From: o.At[0], To: o.At[1], Text: "down " + outageLength(1e3*(o.At[1]-o.At[0]), o.Lasted),
		})
	}
	if d := v.s.Findings.LongestOutage(); d != nil && headline.AffectedPart(v.s, *d) != "" {
		v.faults = append(v.faults, canvas.Label{
			From: d.From, To: d.To(), Text: headline.AffectedPart(v.s, *d) + " down " + outageLength(d.Length, d.Lasted),
		})
	}
}

// labelLeaders marks each change of leader during the load.
func (v *view) labelLeaders() {
	for _, l := range v.s.Leaders.List {
		if l.Node == "" || l.At <= 0 || l.At > v.end {
			continue
		}
		v.changes = append(v.changes, l.At)
		v.leaderLabels = append(v.leaderLabels, canvas.Label{From: l.At, To: l.At, Text: l.Node + " leads"})
	}
}

// shadingCaption returns the caption text for the shaded bands of a timePlot, if it has any.
func (v *view) shadingCaption() (caption string) {
	if len(v.warmup) > 0 {
		caption = " Green: the warm-up, which is not measured."
	}
	if len(v.windows) > 0 {
		caption += " Grey: a fault is active."
	}
	if len(v.down) > 0 {
		caption += " Orange: an outage, in which fewer than half of the operations were acknowledged."
	}
	return caption
}

var warmupShade = canvas.Pale(canvas.Green)

// timePlot returns a plot over the time of the load with its faults and leader changes behind the
// data.
func (v *view) timePlot(data ...plot.Plotter) *plot.Plot {
	p := canvas.NewPlot()
	// A fault's shade lies over the outage, which may outlast it.
	behind := []plot.Plotter{
		canvas.Bands{Spans: v.warmup, Color: warmupShade},
		canvas.Bands{Spans: v.down, Color: canvas.Pale(canvas.Vermilion)},
		canvas.Bands{Spans: v.windows},
	}
	p.Add(canvas.Timeline(slices.Concat(behind, data, []plot.Plotter{canvas.Verticals{At: v.changes}})))
	p.X.Min = 0
	p.X.Max = v.end
	p.X.Tick.Marker = canvas.LinearTicks{N: 6}
	p.X.Label.Text = "time since the load started (s)"
	return p
}
