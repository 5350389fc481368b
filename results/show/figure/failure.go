package figure

import (
	"cmp"
	"fmt"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/verdict"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// failureOps is how many operations a drawing of a failure has; the check's own figure has more.
const failureOps = 16

// Failure draws a run that violates a check, on one time axis: the faults, the leader, the nodes' states, and the
// operations that prove the violation. It returns nil if no load was sent.
func Failure(h *history.History, s results.Summary, info summary.Info, c check.Result) *canvas.Figure {
	r := numbers.NewReading(h, info)
	if !r.Loaded {
		return nil
	}
	v := newView(r, s)
	f := v.lanes()
	if f == nil {
		return nil
	}
	f.Name = "failure"
	f.Title = "Violation of " + verdict.CheckTitle(c.Name)
	ops := slices.SortedStableFunc(slices.Values(c.Evidence), func(a, b history.Op) int {
		return cmp.Compare(a.Call, b.Call)
	})
	if len(ops) == 0 {
		return f
	}
	if left := len(ops) - failureOps; left > 0 {
		ops = ops[:failureOps]
		f.Caption += fmt.Sprintf(" The first %d operations of the proof; %d more are in the run's report.",
			failureOps, left)
	}
	f.Panels[0].Plot.X.Label.Text = ""
	p := v.timePlot(proof{v, ops})
	p.Y.Min = -0.5
	p.Y.Max = float64(len(ops)) - 0.5
	p.Y.Tick.Length = 0
	p.Y.Tick.Marker = processTicks(ops)
	f.Panels = append(f.Panels, canvas.Panel{Plot: p, Height: 34 + 11*vg.Length(len(ops)), Legend: evidenceLegend()})
	return f
}

// proof draws operations at their time, each in a row of its own. What was done before or after the load
// lies at the edge, and its label says so.
type proof struct {
	v   *view
	ops []history.Op
}

func (pr proof) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for i, o := range pr.ops {
		at := y(float64(len(pr.ops) - 1 - i))
		place := func(t float64) vg.Length { return x(min(max(t, p.X.Min), p.X.Max)) }
		x0 := place(pr.v.Since(o.Call))
		x1 := place(pr.v.Since(o.Return))
		if x0 > c.Max.X-2 {
			x0 = c.Max.X - 2
		}
		if o.Outcome == history.Unknown {
			c.StrokeLine2(draw.LineStyle{Color: opColor(o), Width: 1.5, Dashes: canvas.Dashes}, x0, at, c.Max.X, at)
			x1 = x0
		}
		x1 = max(x1, x0+2) // most are too short to be seen
		canvas.FillRect(c, opColor(o), x0, at-3, x1, at+3)
		labelOp(c, o, x0, x1, at)
	}
}
