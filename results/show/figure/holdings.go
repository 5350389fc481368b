package figure

import (
	"cmp"
	"fmt"
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

const maxHoldingLanes = 24

// holdingStates are in the order of the legend.
var holdingStates = []struct {
	state apprecord.LaneState
	text  string
	color color.RGBA
}{
	{apprecord.Held, "held", canvas.Green},
	{apprecord.Behind, "a change has not arrived", canvas.Purple},
	{apprecord.Missing, "missing", canvas.Vermilion},
}

// holdings draws an application's leased keys and watches, until the end of the wait for them.
func (v *view) holdings() *canvas.Figure {
	lanes := apprecord.LanesIn(v.H.Events)
	if len(lanes) == 0 {
		return nil
	}
	whole := view{Reading: v.Reading, s: v.s, end: v.end, windows: mergeSpans(v.windows)}
	whole.s.Findings.Outages = nil // they are those of reckon's own load
	for _, l := range lanes {
		for _, s := range l.Spans {
			whole.end = max(whole.end, v.Since(s.To))
		}
	}
	f := &canvas.Figure{
		Name: "application", Title: "The application's keys and watches", Wide: true,
		Caption: "A lane is empty while etcd did not answer, or while another instance had the key or the watch." +
			whole.shadingCaption(),
	}
	if len(lanes) > maxHoldingLanes { // those that end badly come first
		lanes = lanes[:maxHoldingLanes]
		f.Caption += fmt.Sprintf(" Only %d lanes are shown.", maxHoldingLanes)
	}
	panels := []*canvas.Panel{whole.faultPanel(), whole.holdingPanel(lanes)}
	if v.hasInstanceEvents() {
		panels = append(panels, whole.appPanel())
	}
	f.Panels = stackPanels(panels)
	return f
}

// hasInstanceEvents reports whether appPanel would draw anything.
func (v *view) hasInstanceEvents() bool {
	if v.s.App == nil {
		return false
	}
	for _, s := range v.s.App.Services {
		for _, in := range s.Instances {
			if len(in.Failing)+len(in.Leading) > 0 {
				return true
			}
		}
	}
	return len(v.s.App.Exits) > 0
}

func (v *view) holdingPanel(lanes []apprecord.Lane) *canvas.Panel {
	slices.SortStableFunc(lanes, func(a, b apprecord.Lane) int {
		return cmp.Or(cmp.Compare(holdingName(a), holdingName(b)), cmp.Compare(a.Instance, b.Instance))
	})
	var hosts []string
	var read []canvas.Readout
	for _, l := range lanes {
		host := cmp.Or(apprecord.Host(l.Instance), "all")
		r := canvas.Readout{Name: host + " " + holdingName(l)}
		for _, s := range l.Spans {
			r.Spans = append(r.Spans, canvas.TimedText{From: v.Since(s.From), To: v.Since(s.To), Text: string(s.State)})
		}
		hosts = append(hosts, host)
		read = append(read, r)
	}
	var legend []canvas.Entry
	for _, s := range holdingStates {
		legend = append(legend, canvas.Entry{Text: s.text, Mark: canvas.MarkBlock, Color: s.color})
	}
	p := v.lanePanel("", hosts, canvas.Part{Plotter: holdingChart{v, lanes}, Read: read}, legend)
	p.Height += laneHeight * vg.Length(len(lanes)) // a lane has its name above its bar
	return p
}

func holdingName(l apprecord.Lane) string {
	if l.Watch {
		return "watch of " + l.Keys
	}
	return "key " + l.Keys
}

// holdingChart draws the lanes from top to bottom.
type holdingChart struct {
	*view
	lanes []apprecord.Lane
}

func (h holdingChart) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	height := y(1) - y(0)
	for i, l := range h.lanes {
		at := y(float64(len(h.lanes) - 1 - i))
		c.FillText(canvas.TextStyle(canvas.Black), vg.Point{X: c.Min.X + labelPadding, Y: at + 0.25*height},
			canvas.Fit(holdingName(l), c.Size().X-2*labelPadding))
		for _, style := range holdingStates {
			for _, s := range l.Spans {
				if from := x(max(0, h.Since(s.From))); s.State == style.state && h.Since(s.To) > 0 {
					canvas.FillRect(c, style.color, from, at-0.42*height, max(x(h.Since(s.To)), from+0.5), at-0.06*height)
				}
			}
		}
	}
}
