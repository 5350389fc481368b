package figure

import (
	"cmp"
	"fmt"
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/internal/run/passoutcome"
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

// passes draws the overview's lanes of workers as a figure of their own.
func (v *view) passes() *canvas.Figure {
	p := v.workerPanel()
	if p == nil {
		return nil
	}
	p.Y, p.Height = "", 1.5*p.Height+axisHeight
	return &canvas.Figure{
		Name: "passes", Title: "Passes over time", Caption: "The outcomes of the workers' passes." + passCaption +
			v.shadingCaption(),
		Faults: v.faults, Leaders: v.leaderLabels, Panels: []canvas.Panel{*p},
	}
}

const passCaption = " A worker's bar lasts from the call of a pass to its result. The box at the right is its final" +
	" verify, after the load. The legend counts all passes, also those after the load, by their worst worker."

// A passResult is how a pass, or one worker's part in it, is shown.
type passResult struct {
	name   string
	color  color.RGBA
	mark   canvas.Mark
	height vg.Length // as a share of the lane
}

// passResults lists the results from the best to the worst. They differ in shape as well as in colour.
var passResults = []passResult{
	{"generated", canvas.Green, canvas.MarkLine, 0.2},
	{"verified", canvas.Green, canvas.MarkBlock, 0.6},
	{"incomplete", canvas.Dark, canvas.MarkHollow, 0.8},
	{"failed", canvas.Orange, canvas.MarkBlock, 0.8},
	{"damaged", canvas.Red, canvas.MarkCrossed, 0.8},
}

// resultOf returns how an outcome of the pass is shown.
func resultOf(p *history.Pass, outcome passoutcome.Outcome) passResult {
	if outcome == passoutcome.Passed && p.Command != "verify" {
		return passResults[0]
	}
	return passResults[1+outcome]
}

// A passPart is one worker's part in one pass, in seconds.
type passPart struct {
	node, command string
	outcome       passoutcome.Outcome
	result        passResult
	from, to      float64
}

// passReadouts returns the readouts of each worker's passes for the HTML page.
func passReadouts(workers []string, parts []passPart) []canvas.Readout {
	spans := map[string][]canvas.Said{}
	for _, p := range parts {
		text := p.command + ", " + p.outcome.String()
		spans[p.node] = append(spans[p.node], canvas.Said{From: p.from, To: p.to, Text: text})
	}
	read := make([]canvas.Readout, len(workers))
	for i, w := range workers {
		read[i] = canvas.Readout{Name: w, Spans: spans[w]}
	}
	return read
}

func isFinalVerify(p passoutcome.Pass) bool {
	return p.Record.Command == "verify" && p.Record.Stage == history.Final.String()
}

// partOutcomes returns the outcome of each worker's part. The worst is that of the pass, which the legend counts.
func partOutcomes(pass passoutcome.Pass, workers []string) []passoutcome.Outcome {
	all := slices.Repeat([]passoutcome.Outcome{passoutcome.Incomplete}, len(workers)) // unless it took part
	for i, n := range pass.Record.Nodes {
		if !pass.NeededHeal || pass.Parts[i] > passoutcome.Incomplete {
			all[slices.Index(workers, n.Node)] = pass.Parts[i]
		}
	}
	if !slices.Contains(all, pass.Outcome) { // no worker is to blame, as when the end of the pass was not observed
		return slices.Repeat([]passoutcome.Outcome{pass.Outcome}, len(workers))
	}
	return all
}

// passParts returns each worker's parts in the passes, and apart from them those in the final verify. Of the other
// passes after the load, it has only the parts that did not pass.
func (v *view) passParts(passes []passoutcome.Pass, workers []string) (parts, final []passPart) {
	for _, pass := range passes {
		p := pass.Record
		for i, outcome := range partOutcomes(pass, workers) {
			part := passPart{workers[i], p.Command, outcome, resultOf(p, outcome), v.Since(p.Call), v.Since(p.Return)}
			if isFinalVerify(pass) {
				final = append(final, part)
			} else if part.to > 0 && (part.from < v.end || outcome != passoutcome.Passed) {
				parts = append(parts, part)
			}
		}
	}
	return parts, final
}

// passLegend counts the passes by their result, as the summary does, and names that of the final verify.
func passLegend(passes []passoutcome.Pass) (legend []canvas.Entry) {
	counts := map[string]int{}
	for _, p := range passes {
		counts[resultOf(p.Record, p.Outcome).name]++
	}
	for _, r := range passResults {
		text := fmt.Sprintf("%s (%d)", r.name, counts[r.name])
		legend = append(legend, canvas.Entry{Text: text, Mark: r.mark, Color: r.color})
	}
	if i := slices.IndexFunc(passes, isFinalVerify); i >= 0 {
		r := resultOf(passes[i].Record, passes[i].Outcome)
		legend = append(legend, canvas.Entry{Text: "final verify (right): " + r.name, Mark: r.mark, Color: r.color})
	}
	return legend
}

// passChart draws the parts. Worse ones lie on top.
type passChart struct {
	nodes []string
	parts []passPart
}

// A part has a minimum width, so that it stays visible. That of a failed or damaged one is larger.
const (
	minFailureWidth = vg.Length(4)
	minPassWidth    = vg.Length(0.5)
)

func (k passChart) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	at := drawLanes(c, k.nodes, y, 0.3)
	for _, r := range passResults {
		half := r.height * (y(1) - y(0)) / 2
		for _, part := range k.parts {
			if part.result != r {
				continue
			}
			width := minPassWidth
			if part.outcome > passoutcome.Incomplete {
				width = minFailureWidth
			}
			from := min(x(max(part.from, p.X.Min)), c.Max.X-width)
			to := max(x(min(part.to, p.X.Max)), from+width)
			r.mark.Box(c, r.color, from, at[part.node]-half, to, at[part.node]+half)
		}
	}
}

// finalVerify draws a box for each worker in the margin right of the time axis, which ends with the load.
type finalVerify passChart

func (k finalVerify) Plot(c draw.Canvas, p *plot.Plot) {
	const gap, size = 2, 6
	_, y := p.Transforms(&c)
	for _, part := range k.parts {
		at := y(float64(len(k.nodes) - 1 - slices.Index(k.nodes, part.node)))
		part.result.mark.Box(c, part.result.color, c.Max.X+gap, at-size/2, c.Max.X+gap+size, at+size/2)
	}
}
