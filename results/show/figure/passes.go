package figure

import (
	"cmp"
	"fmt"
	"image/color"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/canvas"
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

// passes draws a lane for every worker.
func (v *view) passes() *canvas.Figure {
	p := v.workerLanes(math.MaxInt)
	if p == nil {
		return nil
	}
	p.Y = ""
	p.Height = 1.5*p.Height + axisHeight
	return &canvas.Figure{
		Name: "passes", Title: "Passes over time", Caption: "The outcomes of the workers' passes." + passCaption +
			v.shadingCaption(),
		Faults: v.faults, Leaders: v.leaderLabels, Panels: []canvas.Panel{*p},
	}
}

const passCaption = " A worker's bar lasts from the call of a pass until that worker finished. An unusually long" +
	" wait for etcd is dashed. The box at the right is the worker's final verify, or any damage that it found." +
	" The legend counts all passes by their worst worker."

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
func resultOf(p *history.Pass, outcome check.PassOutcome) passResult {
	if outcome == check.Passed && p.Command != "verify" {
		return passResults[0]
	}
	return passResults[1+outcome]
}

// A passPart is one worker's part in one pass, in seconds.
type passPart struct {
	node, command string
	outcome       check.PassOutcome
	result        passResult
	from, to      float64
	afterDamage   bool          // it passed, but only on a tree that was written over damage
	waits         []canvas.Span // its long waits for the store, if it passed
}

// How a long wait for the store is shown.
const waitName = "worker or caller waits for etcd"

var waitLine = draw.LineStyle{Color: canvas.Vermilion, Width: 1.4, Dashes: canvas.Dashes}

// active returns the part without its long waits, which lie at its ends.
func (p passPart) active() canvas.Span {
	span := canvas.Span{From: p.from, To: p.to}
	for _, w := range p.waits {
		if w.From == p.from {
			span.From = w.To
		} else {
			span.To = w.From
		}
	}
	return span
}

func hasLongWait(p passPart) bool { return len(p.waits) > 0 }

// passReadouts returns the readouts of each worker's passes for the HTML page.
func passReadouts(workers []string, parts []passPart) []canvas.Readout {
	spans := map[string][]canvas.TimedText{}
	for _, p := range parts {
		text := p.command + ", " + p.outcome.String()
		active := p.active()
		spans[p.node] = append(spans[p.node], canvas.TimedText{From: active.From, To: active.To, Text: text})
		for _, w := range p.waits {
			spans[p.node] = append(spans[p.node], canvas.TimedText{From: w.From, To: w.To, Text: p.command + ", " + waitName})
		}
	}
	read := make([]canvas.Readout, len(workers))
	for i, w := range workers {
		read[i] = canvas.Readout{Name: w, Spans: spans[w]}
	}
	return read
}

func isFinalVerify(p check.JudgedPass) bool {
	return p.Record.Command == "verify" && p.Record.Stage == history.Final.String()
}

// partOutcomes returns the outcome of each worker's part. The worst is that of the pass, which the legend counts.
func partOutcomes(pass check.JudgedPass, workers []string) []check.PassOutcome {
	all := slices.Repeat([]check.PassOutcome{check.Incomplete}, len(workers)) // unless it took part
	for i, n := range pass.Record.Nodes {
		if !pass.NeededHeal || pass.Parts[i] > check.Incomplete {
			all[slices.Index(workers, n.Node)] = pass.Parts[i]
		}
	}
	if !slices.Contains(all, pass.Outcome) { // no worker is to blame, as when the end of the pass was not observed
		return slices.Repeat([]check.PassOutcome{pass.Outcome}, len(workers))
	}
	return all
}

// passParts returns each worker's parts in the passes, and apart from them its first damage or its final verify.
// Of the other passes after the load, it has only the parts that did not pass.
func (v *view) passParts(passes []check.JudgedPass, workers []string) (parts, final []passPart) {
	damaged := map[string]bool{}
	waitLimit := check.UsualWaitLimit(passes)
	for _, pass := range passes {
		p := pass.Record
		nodes := map[string]history.PassNode{}
		for _, n := range p.Nodes {
			nodes[n.Node] = n
		}
		for i, outcome := range partOutcomes(pass, workers) {
			worker := workers[i]
			n := nodes[worker]
			part := passPart{
				node: worker, command: p.Command, outcome: outcome, result: resultOf(p, outcome),
				from: v.Since(p.Call), to: v.Since(cmp.Or(n.Completed, p.Return)),
				afterDamage: damaged[worker] && outcome == check.Passed,
			}
			if outcome == check.Passed { // the other bars do not look like work
				for _, w := range check.LongWaits(p, &n, waitLimit) {
					part.waits = append(part.waits, canvas.Span{From: v.Since(w.From), To: v.Since(w.To)})
				}
			}
			if !damaged[worker] && (isFinalVerify(pass) || outcome == check.Damaged) {
				final = append(final, part)
				damaged[worker] = outcome == check.Damaged
			}
			if !isFinalVerify(pass) && part.to > 0 && (part.from < v.end || outcome != check.Passed) {
				parts = append(parts, part)
			}
		}
	}
	return parts, final
}

// worstWorkers returns the n workers with the worst outcome, and among equals those with the longest bars in total.
func worstWorkers(workers []string, parts []passPart, n int) []string {
	worst := map[string]check.PassOutcome{}
	busy := map[string]float64{}
	for _, p := range parts {
		worst[p.node] = max(worst[p.node], p.outcome)
		busy[p.node] += p.to - p.from
	}
	return keepFirst(workers, n, func(a, b string) int {
		return cmp.Or(cmp.Compare(worst[b], worst[a]), cmp.Compare(busy[b], busy[a]))
	})
}

// keepFirst returns the n names that rank first, in their original order.
func keepFirst(names []string, n int, rank func(a, b string) int) []string {
	first := slices.SortedStableFunc(slices.Values(names), rank)[:min(n, len(names))]
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !slices.Contains(first, name) })
}

// otherWorkers names the lane of the workers that have none of their own.
const otherWorkers = "others"

// mergeOthers replaces the parts of workers without a lane: a pass keeps the median of those with the worst outcome.
func mergeOthers(parts []passPart, lanes []string) (merged []passPart) {
	byPass := map[float64][]passPart{}
	for _, p := range parts {
		if slices.Contains(lanes, p.node) {
			merged = append(merged, p)
		} else {
			p.node = otherWorkers
			byPass[p.from] = append(byPass[p.from], p)
		}
	}
	for _, from := range slices.Sorted(maps.Keys(byPass)) {
		worst := slices.MaxFunc(byPass[from], byOutcome).outcome
		others := slices.DeleteFunc(byPass[from], func(p passPart) bool { return p.outcome < worst })
		slices.SortFunc(others, func(a, b passPart) int { return cmp.Compare(a.to, b.to) })
		merged = append(merged, others[len(others)/2])
	}
	return merged
}

func byOutcome(a, b passPart) int { return cmp.Compare(a.outcome, b.outcome) }

// passLegend counts the passes by their result, as the summary does, and explains the boxes at the right.
func passLegend(passes []check.JudgedPass) (legend []canvas.Entry) {
	counts := map[string]int{}
	for _, p := range passes {
		counts[resultOf(p.Record, p.Outcome).name]++
	}
	for _, r := range passResults {
		text := fmt.Sprintf("%s (%d)", r.name, counts[r.name])
		legend = append(legend, canvas.Entry{Text: text, Mark: r.mark, Color: r.color})
	}
	if damaged := passResults[1+check.Damaged]; counts[damaged.name] > 0 {
		return append(legend, canvas.Entry{Text: "passed after damage", Mark: canvas.MarkBlock, Color: canvas.Silver},
			canvas.Entry{Text: "result (right): damaged", Mark: damaged.mark, Color: damaged.color})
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

// A part has a minimum width, so that it stays visible. That of a failed or damaged one is larger, and so is that of
// the work beside a long wait.
const (
	minFailureWidth = vg.Length(4)
	minWorkWidth    = vg.Length(2)
	minPassWidth    = vg.Length(0.5)
)

func (pc passChart) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	at := drawLanes(c, pc.nodes, y, 0.3)
	for _, part := range pc.parts {
		for _, w := range part.waits {
			if from, to := max(w.From, p.X.Min), min(w.To, p.X.Max); from < to {
				c.StrokeLine2(waitLine, x(from), at[part.node], x(to), at[part.node])
			}
		}
	}
	for _, r := range passResults {
		half := r.height * (y(1) - y(0)) / 2
		for _, part := range pc.parts {
			active := part.active()
			if part.result != r || (hasLongWait(part) && active.From >= p.X.Max) {
				continue
			}
			width := minPassWidth
			switch {
			case part.outcome > check.Incomplete:
				width = minFailureWidth
			case hasLongWait(part):
				width = minWorkWidth
			}
			from := min(x(max(active.From, p.X.Min)), c.Max.X-width)
			to := max(x(min(active.To, p.X.Max)), from+width)
			fill := r.color
			if part.afterDamage {
				fill = canvas.Silver
			}
			r.mark.Box(c, fill, from, at[part.node]-half, to, at[part.node]+half)
		}
	}
}

// finalVerify draws a box for each worker in the margin right of the time axis, which ends with the load.
type finalVerify passChart

func (v finalVerify) Plot(c draw.Canvas, p *plot.Plot) {
	const gap, size = 2, 6
	_, y := p.Transforms(&c)
	for _, part := range slices.SortedStableFunc(slices.Values(v.parts), byOutcome) { // worse ones lie on top
		at := y(float64(len(v.nodes) - 1 - slices.Index(v.nodes, part.node)))
		part.result.mark.Box(c, part.result.color, c.Max.X+gap, at-size/2, c.Max.X+gap+size, at+size/2)
	}
}
