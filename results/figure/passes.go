package figure

import (
	"cmp"
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/canvas"
)

// passNodes returns the workers' names in natural order.
func passNodes(passes []history.Pass) (nodes []string) {
	for _, p := range passes {
		for _, n := range p.Nodes {
			if !slices.Contains(nodes, n.Node) {
				nodes = append(nodes, n.Node)
			}
		}
	}
	slices.SortFunc(nodes, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return nodes
}

// passes draws a lane for each worker: generating in its upper half, verifying in its lower half,
// and how each ended.
func (v *view) passes() *canvas.Figure {
	nodes := passNodes(v.H.Passes)
	if len(nodes) == 0 {
		return nil
	}
	parts := v.passParts()
	return &canvas.Figure{
		Name: "passes", Title: "Passes over time",
		Caption: "Each worker's part in each pass: generating its tree above the line, verifying it below. " +
			"A part lasts from the command to the worker's result, or, where there was none, to the end of the pass. " +
			"Shaded: a fault is active." +
			finalPassCaption,
		Faults: v.faults, Leaders: v.leaderLabels,
		Panels: []canvas.Panel{{
			Plot: v.lanePlot(nodes, passChart{nodes, parts}), Height: 30 + 24*vg.Length(len(nodes)),
			Legend: passLegend(parts),
		}},
	}
}

const finalPassCaption = " A pass that fails after the load is drawn at the right edge."

// red marks a failed pass. It differs from the colour of outages, and has enough contrast on light and dark pages.
var red = color.RGBA{R: 0xE0, G: 0x20, B: 0x28, A: 255}

// A passOutcome is the outcome of one worker's part in a pass.
type passOutcome int

const (
	passSucceeded passOutcome = iota
	passFailed
	passLeaseLost
	passUnfinished
)

// outcomeStyles holds the style of each outcome. They differ in shape as well as colour: a failure is taller, and
// crossed, filled or hollow.
var outcomeStyles = [...]struct {
	name  string
	color color.RGBA
	mark  canvas.Mark
}{

	passSucceeded:  {"success", canvas.Green, canvas.MarkBlock},
	passFailed:     {"failed", red, canvas.MarkCrossed},
	passLeaseLost:  {"lost its lease", canvas.Dark, canvas.MarkBlock},
	passUnfinished: {"not completed", canvas.Orange, canvas.MarkHollow},
}

// A passPart is one worker's part in one pass, in seconds.
type passPart struct {
	node     string
	verify   bool
	outcome  passOutcome
	from, to float64
}

// command returns what the worker did.
func (p passPart) command() string {
	if p.verify {
		return "verify"
	}
	return "generate"
}

// color tells the commands apart where they succeeded.
func (p passPart) color() color.RGBA {
	if p.outcome == passSucceeded && !p.verify {
		return canvas.Sky
	}
	return outcomeStyles[p.outcome].color
}

// passReadouts returns the readouts of each worker's passes for the HTML page.
func passReadouts(workers []string, parts []passPart) []canvas.Readout {
	spans := map[string][]canvas.Said{}
	for _, p := range parts {
		text := p.command() + ", " + outcomeStyles[p.outcome].name
		spans[p.node] = append(spans[p.node], canvas.Said{From: p.from, To: p.to, Text: text})
	}
	read := make([]canvas.Readout, len(workers))
	for i, w := range workers {
		read[i] = canvas.Readout{Name: w, Spans: spans[w]}
	}
	return read
}

// passParts returns each worker's part in the passes of the load, and in later passes if it did not succeed.
func (v *view) passParts() (parts []passPart) {
	for i := range v.H.Passes {
		p := &v.H.Passes[i]
		for _, n := range p.Nodes {
			part := passPart{
				node:    n.Node,
				verify:  p.Command == "verify",
				outcome: passOutcomeOf(n.State),
				from:    v.Since(p.Call),
				to:      v.Since(p.Return),
			}
			if n.Completed > 0 {
				part.to = v.Since(n.Completed)
			}
			if part.to > 0 && (part.from < v.end || part.outcome != passSucceeded) {
				parts = append(parts, part)
			}
		}
	}
	return parts
}

func passOutcomeOf(state string) passOutcome {
	switch state {
	case "success":
		return passSucceeded
	case "failed":
		return passFailed
	case "lost":
		return passLeaseLost
	}
	return passUnfinished
}

func passLegend(parts []passPart) (legend []canvas.Entry) {
	for _, p := range []passPart{{verify: false}, {verify: true}} {
		legend = append(legend, canvas.Entry{Text: p.command(), Mark: canvas.MarkBlock, Color: p.color()})
	}
	for outcome, style := range outcomeStyles {
		occurs := slices.ContainsFunc(parts, func(p passPart) bool { return p.outcome == passOutcome(outcome) })
		if occurs && passOutcome(outcome) != passSucceeded {
			legend = append(legend, canvas.Entry{Text: style.name, Mark: style.mark, Color: style.color})
		}
	}
	return legend
}

// passChart draws the parts. Failed ones lie on top and have a minimum width, so they stay visible.
type passChart struct {
	nodes []string
	parts []passPart
}

func (k passChart) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	lane := y(1) - y(0)
	at := drawLanes(c, k.nodes, y, 0.5)
	for f := range outcomeStyles {
		for _, part := range k.parts {
			at, ok := at[part.node]
			if part.outcome != passOutcome(f) || !ok {
				continue
			}
			height := 0.32 * lane
			if part.outcome != passSucceeded {
				height = 0.48 * lane
			}
			if part.verify {
				height = -height
			}
			x0, x1 := x(min(max(part.from, p.X.Min), p.X.Max)), x(min(part.to, p.X.Max))
			part.draw(c, x0, at, x1, at+height)
		}
	}
}

// minFailureWidth and minSuccessWidth are the minimum widths of a failed and a successful part.
const (
	minFailureWidth = vg.Length(4)
	minSuccessWidth = vg.Length(0.5)
)

func (p passPart) draw(c draw.Canvas, x0, y0, x1, y1 vg.Length) {
	minWidth := minFailureWidth
	if p.outcome == passSucceeded {
		minWidth = minSuccessWidth
		x1 -= min(0.4, (x1-x0)/4) // so that passes that follow each other are told apart
	}
	x1 = max(x1, x0+minWidth)
	outcomeStyles[p.outcome].mark.Box(c, p.color(), x0, y0, x1, y1)
}
