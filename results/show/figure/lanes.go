package figure

import (
	"cmp"
	"fmt"
	"image/color"
	"maps"
	"slices"
	"sort"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/outage"
	"github.com/reckon-bench/reckon/results/judge/replay"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// lanes draws a lane for each node: when it led and which term, and when it was
// dead, paused, cut off or answered no client.
func (v *view) lanes() *canvas.Figure {
	nodes := v.Info.NodesIn(v.H)
	if len(nodes) == 0 {
		return nil
	}
	bars := v.laneBars()
	chart := canvas.Part{Plotter: laneChart{nodes, bars}, Read: laneReadouts(nodes, bars)}
	return &canvas.Figure{
		Name: "lanes", Title: "Nodes and leadership",
		Caption: "Who led which term, as the nodes reported, while clients were answered through them, " +
			"and which faults acted on them. Not answering: " +
			"for longer than an election timeout, that node left most requests unanswered. A strip below a lane: " +
			"a link of that node was cut or degraded.",
		Faults: v.faults, Leaders: v.leaderLabels,
		Panels: []canvas.Panel{{
			Plot: v.lanePlot(nodes, chart), Height: 30 + 15*vg.Length(len(nodes)), Legend: laneLegend(bars),
		}},
	}
}

// lanePlot returns a plot over time with a lane for each node.
func (v *view) lanePlot(nodes []string, chart plot.Plotter) *plot.Plot {
	p := v.timePlot(chart)
	p.Y.Min = -0.5
	p.Y.Max = float64(len(nodes)) - 0.5
	p.Y.Tick.Length = 0
	p.Y.Tick.Marker = canvas.LaneTicks(nodes)
	return p
}

// condition is a node's state during a span of time.
type condition int

const (
	leading condition = iota
	dead
	paused
	silent
	cut
	degraded
)

var conditions = [...]struct {
	name  string
	color color.RGBA
}{

	leading:  {"leads", canvas.Blue},
	dead:     {"dead", canvas.Dark},
	paused:   {"paused", canvas.Orange},
	silent:   {"not answering", canvas.Silver},
	cut:      {"a link cut", canvas.Vermilion},
	degraded: {"a link degraded", canvas.Purple},
}

// A bar is a condition of a node over a time.
type bar struct {
	node       string
	condition  condition
	from, to   float64
	term       uint64 // of a leader
	onlyWrites bool   // a silent node still answered reads
	beyondAxis bool   // a silent node may have been so for longer than the axis shows
}

func (b bar) name() string {
	if b.onlyWrites {
		return b.condition.String() + " writes"
	}
	return b.condition.String()
}

func laneLegend(bars []bar) []canvas.Entry {
	var legend []canvas.Entry
	for c := range conditions {
		if slices.ContainsFunc(bars, func(b bar) bool { return b.condition == condition(c) }) {
			legend = append(legend, canvas.Entry{
				Text: conditions[c].name, Mark: canvas.MarkBlock, Color: conditions[c].color,
			})
		}
	}
	return append(legend, canvas.Entry{Text: "answers", Mark: canvas.MarkLine, Color: canvas.Grey})
}

// laneBars returns the conditions of all nodes that overlap the time axis.
func (v *view) laneBars() []bar {
	t := timelineOf(v.Reading)
	bars := v.leaderBars(t)
	for _, node := range v.Info.NodesIn(v.H) {
		for _, c := range []condition{dead, paused, cut, degraded} { // other node faults appear in the lane of faults
			for _, s := range t.Spans(func(s *replay.State) bool { return c.holds(s, node) }) {
				b := bar{node: node, condition: c, from: v.Since(s.From), to: v.end}
				if s.To != outage.Never {
					b.to = v.Since(s.To)
				}
				bars = append(bars, b)
			}
		}
	}
	unanswered := v.Unanswered()
	for _, node := range slices.Sorted(maps.Keys(unanswered)) { // the same run gives the same drawing
		for _, s := range unanswered[node] {
			b := bar{node: node, condition: silent, from: v.Since(s.From), to: v.Since(s.To)}
			b.beyondAxis = b.from < 0 || b.to >= min(v.end, v.s.LoadEnd)
			b.onlyWrites = v.keptAnsweringReads(b)
			bars = append(bars, b)
		}
	}
	return slices.DeleteFunc(trimLeadership(bars), func(b bar) bool {
		return b.to <= 0 || b.from >= v.end || slices.Contains(v.Info.Clients, b.node) // clients have no lane
	})
}

// keptAnsweringReads reports whether the node answered reads from its own state for most of its outage in the bar.
func (v *view) keptAnsweringReads(b bar) bool {
	for _, node := range v.s.Outages.Members {
		if !v.s.Outages.LocalReads || node.Name != b.node || node.Reads == nil || node.Writes == nil {
			continue
		}
		for _, a := range node.Absences {
			if middle := (b.from + b.to) / 2; a.From <= middle && middle < a.To {
				return 2*a.NoReads < 1e3*(a.To-a.From)
			}
		}
	}
	return false
}

func timelineOf(r *numbers.Reading) *replay.Timeline {
	return replay.New(r.H.Events, r.Info.Links, r.Info.Leaderless)
}

// leaderBars returns a bar for each time that a node led.
func (v *view) leaderBars(t *replay.Timeline) (bars []bar) {
	for _, s := range t.Changes() {
		if s.Event.Kind != history.Leads {
			continue
		}
		at := v.Since(s.Event.At)
		if len(bars) > 0 {
			bars[len(bars)-1].to = at
		}
		bars = append(bars, bar{node: s.Leader, condition: leading, from: at, to: v.end, term: s.Term})
	}
	return slices.DeleteFunc(bars, func(b bar) bool { return b.node == "" })
}

// sortedBars holds bars of one node in the order of their starts. latestEnd[i] is the latest end among bars[:i+1].
type sortedBars struct {
	bars      []bar
	latestEnd []float64
}

// barsByNode returns each node's bars of the given conditions.
func barsByNode(bars []bar, wanted ...condition) map[string]sortedBars {
	bars = slices.DeleteFunc(slices.Clone(bars), func(b bar) bool { return !slices.Contains(wanted, b.condition) })
	slices.SortFunc(bars, func(a, b bar) int { return cmp.Compare(a.from, b.from) })
	byNode := map[string]sortedBars{}
	for _, b := range bars {
		s := byNode[b.node]
		end := b.to
		if n := len(s.bars); n > 0 {
			end = max(end, s.latestEnd[n-1])
		}
		byNode[b.node] = sortedBars{append(s.bars, b), append(s.latestEnd, end)}
	}
	return byNode
}

// subtractFrom returns the pieces of b that none of the bars covers, in the order of time.
func (s sortedBars) subtractFrom(b bar) (pieces []bar) {
	first := sort.Search(len(s.bars), func(i int) bool { return s.latestEnd[i] > b.from })
	for _, cover := range s.bars[first:] {
		if cover.from >= b.to {
			break
		}
		if cover.from > b.from {
			before := b
			before.to = cover.from
			pieces = append(pieces, before)
		}
		b.from = max(b.from, cover.from, cover.to)
	}
	if b.from < b.to {
		pieces = append(pieces, b)
	}
	return pieces
}

// coveredUntil returns the latest end of the bars that begin no later than b ends, or the start of b if that is later.
func (s sortedBars) coveredUntil(b bar) float64 {
	if n := sort.Search(len(s.bars), func(i int) bool { return s.bars[i].from > b.to }); n > 0 {
		return max(b.from, s.latestEnd[n-1])
	}
	return b.from
}

// trimLeadership removes from the leadership bars the time in which the node was silent, dead or paused. It is unknown
// whether the node led then.
func trimLeadership(bars []bar) []bar {
	unresponsive := barsByNode(bars, silent, dead, paused)
	out := slices.DeleteFunc(slices.Clone(bars), func(b bar) bool { return b.condition == leading })
	for _, b := range bars {
		if b.condition == leading {
			out = append(out, unresponsive[b.node].subtractFrom(b)...)
		}
	}
	return out
}

// holds reports whether faults put the node into the condition, which is dead, paused, cut or degraded.
func (c condition) holds(s *replay.State, node string) bool {
	switch c {
	case dead:
		return s.Holds(node, history.Dead) > 0
	case paused:
		return s.Holds(node, history.Paused) > 0
	}
	return slices.ContainsFunc(s.Overlays, func(o *replay.Overlay) bool {
		affects, cuts := o.Affects(node)
		return affects && cuts == (c == cut)
	})
}

func (c condition) String() string { return conditions[c].name }

// drawLanes draws the line of each node, width points wide, and says where each is.
func drawLanes(c draw.Canvas, nodes []string, y func(float64) vg.Length, width vg.Length) map[string]vg.Length {
	at := map[string]vg.Length{}
	for i, n := range nodes {
		at[n] = y(float64(len(nodes) - 1 - i))
		c.StrokeLine2(draw.LineStyle{Color: canvas.Grey, Width: width}, c.Min.X, at[n], c.Max.X, at[n])
	}
	return at
}

// laneChart draws the bars: leadership fills the lane, what happens to the links lies along its
// lower edge.
type laneChart struct {
	nodes []string
	bars  []bar
}

func (l laneChart) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	lane := y(1) - y(0)
	at := drawLanes(c, l.nodes, y, 0.8)
	stopped := barsByNode(l.bars, dead, paused)
	// What is drawn later lies on top: a dead node cannot lead, whatever was last heard of it.
	for _, k := range []condition{silent, leading, paused, dead, degraded, cut} {
		canvas.Within(c, k.String(), func() {
			for _, b := range l.bars {
				at, ok := at[b.node]
				if b.condition != k || !ok {
					continue
				}
				x0 := x(max(b.from, p.X.Min))
				x1 := x(min(b.to, p.X.Max))
				low := at - 0.36*lane
				high := at + 0.36*lane
				if k == cut || k == degraded {
					low = at - 0.48*lane
					high = at - 0.30*lane
				}
				canvas.FillRect(c, conditions[k].color, x0, low, max(x1, x0+0.5), high)
				if k == silent { // label only the part that no dead or paused bar covers
					b.from = max(p.X.Min, stopped[b.node].coveredUntil(b))
					b.to = min(b.to, p.X.Max)
					x0 = x(b.from)
				}
				b.label(c, x0, x1, at)
			}
		})
	}
}

// laneReadouts returns the readouts of each node's states for the HTML page.
func laneReadouts(nodes []string, bars []bar) (read []canvas.Readout) {
	for _, n := range nodes {
		r := canvas.Readout{Name: n}
		for _, b := range bars {
			text := b.name()
			if b.condition == leading && b.term > 0 {
				text += fmt.Sprintf(", term %d", b.term)
			}
			if b.node == n {
				r.Spans = append(r.Spans, canvas.TimedText{From: b.from, To: b.to, Text: text})
			}
		}
		read = append(read, r)
	}
	return read
}

// label writes the most detailed text that fits between x0 and x1.
func (b bar) label(c draw.Canvas, x0, x1, y vg.Length) {
	texts := []string{b.name()}
	sty := canvas.Text(canvas.SmallSize, canvas.White)
	switch b.condition {
	case leading:
		term := fmt.Sprint(b.term)
		texts = []string{"leads, term " + term, "term " + term, term}
	case silent:
		sty.Color = canvas.OnPale
		texts = []string{texts[0] + " for " + outageLength(1e3*(b.to-b.from), b.beyondAxis), texts[0]}
	case paused:
		sty.Color = canvas.OnPale
	case cut, degraded:
		return // the strip is too thin; the table of injections says what was done
	}
	sty.XAlign = draw.XCenter
	for _, text := range texts {
		if sty.Width(text) < x1-x0-3 {
			c.FillText(sty, vg.Point{X: (x0 + x1) / 2, Y: y}, text)
			return
		}
	}
}
