package figure

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/replay"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func (v *view) bottlenecks() replay.Bottlenecks {
	return replay.ReadBottlenecks(v.H, timelineOf(v.Reading), v.Info.HostRate)
}

// traffic draws what the links delivered between each pair of hosts, the rate limits, and a backlog of TCP.
func (v *view) traffic() *canvas.Figure {
	run := v.bottlenecks()
	line := run.Traffic
	var panels []canvas.Panel
	for _, g := range []link.TrafficGroup{link.TrafficBetweenNodes, link.TrafficWithClients} {
		if pairs := line.Pairs(g, len(memberColors)); len(pairs) > 0 {
			var all []sampleLine
			for k, pair := range pairs {
				e := canvas.Entry{Text: pair.Name, Mark: memberLines[k%len(memberLines)], Color: memberColors[k]}
				all = append(all, sampleLine{e, pair.Rates})
			}
			panels = append(panels, v.samplePanel(line, all, string(g), "kB/s", link.TrafficAxisTop(pairs)))
		}
	}
	if len(panels) == 0 {
		return nil
	}
	caption := "What the links delivered between two nodes, and between a client and a node. " +
		"Each line adds up both directions, with IP headers and reckon's probes. " +
		"A line that touches the top is a burst that is cut off."
	if all, top := limitLines(run.LimitedLinks()); len(all) > 0 {
		panels = append(panels, v.samplePanel(line, all, "limits (kB/s)", "kB/s", top))
		caption += " Each rate limit is dashed, beside what its busiest path or host sent."
	}
	if b := v.s.Bottlenecks.Backlog; b != nil && b.Full {
		panels = append(panels, v.backlogPanel(run, b.Path))
		caption += " The backlog is what waited in the path's TCP sockets."
	}
	for i := range len(panels) - 1 {
		canvas.Upper(panels[i].Plot)
		panels[i].Height = 64
	}
	return &canvas.Figure{
		Name: "traffic", Title: "Traffic between hosts", Caption: caption + v.shadingCaption(),
		Faults: v.faults, Leaders: v.leaderLabels, Panels: panels,
	}
}

// A sampleLine has a value for each sample of the traffic. NaN is a gap.
type sampleLine struct {
	canvas.Entry
	values []float64
}

// limitLines returns two lines for each distinct limit: that limit, and the rate of the busiest link that has it. top
// is the highest limit.
func limitLines(links []replay.LimitedLink) (all []sampleLine, top float64) {
	slices.SortStableFunc(links, func(a, b replay.LimitedLink) int { return cmp.Compare(b.Usage(), a.Usage()) })
	var drawn [][]float64
	for _, l := range links {
		isSame := func(limits []float64) bool { return slices.Equal(limits, l.Limits) }
		if len(drawn) == len(memberColors) || slices.ContainsFunc(drawn, isSame) {
			continue
		}
		limits := slices.Clone(l.Limits)
		color := memberColors[len(drawn)]
		for i, limit := range limits {
			limits[i] = cmp.Or(limit, math.NaN())
		}
		all = append(all, sampleLine{canvas.Entry{Text: l.Name, Mark: canvas.MarkLine, Color: color}, l.Rates},
			sampleLine{canvas.Entry{Text: "limit of " + l.Name, Mark: canvas.MarkDashes, Color: color}, limits})
		drawn = append(drawn, l.Limits)
		top = max(top, slices.Max(l.Limits))
	}
	return all, 1.1 * top
}

func (v *view) backlogPanel(run replay.Bottlenecks, name string) canvas.Panel {
	var path link.Path
	_ = path.UnmarshalText([]byte(name)) // the summary has it from a path
	unsent, counts := run.Unsent(path)
	top := 0.0
	for i := range unsent {
		if unsent[i] /= 1000; counts[i] {
			top = max(top, unsent[i])
		} else {
			unsent[i] = math.NaN()
		}
	}
	e := canvas.Entry{Text: "unsent on " + name, Mark: canvas.MarkLine, Color: canvas.Vermilion}
	return v.samplePanel(run.Traffic, []sampleLine{{e, unsent}}, "backlog (kB)", "kB", top)
}

// samplePanel draws the lines, and cuts them off just above top.
func (v *view) samplePanel(line link.Traffic, all []sampleLine, label, unit string, top float64) canvas.Panel {
	var data []plot.Plotter
	var legend []canvas.Entry
	top = max(1, 1.05*top)
	for _, l := range all {
		var points, drawn plotter.XYs
		for i, y := range l.values {
			points = append(points, plotter.XY{X: min((line.From[i]+line.To[i])/2, v.end), Y: y})
			drawn = append(drawn, plotter.XY{X: points[i].X, Y: min(y, top)})
		}
		legend = append(legend, l.Entry)
		data = append(data, canvas.Part{
			Name: l.Text, Plotter: canvas.Polyline{Pts: drawn, Style: canvas.LineStyle(l.Entry)},
			Read: []canvas.Readout{canvas.Samples(points, l.Text, unit)},
		})
	}
	p := v.timePlot(data...)
	canvas.LinearAxis(&p.Y, 0, top, 4)
	return canvas.Panel{Plot: p, Y: label, Height: 84, Legend: legend}
}
