package canvas

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Sizes of a chart's parts, in points before the text is enlarged.
const (
	lineHeight     = vg.Length(9)
	topPadding     = vg.Length(5) // above the data, for half of a tick's label
	yLabelPadding  = vg.Length(4) // around a y label, most of it towards the labels of the ticks
	minColumnGap   = vg.Length(8)
	minColumnWidth = vg.Length(20)
	minDataHeight  = vg.Length(24)
)

// A grid is the layout of a chart. Its panels stand in cells of one width and with the same margins, which are wide
// enough for all text.
type grid struct {
	Chart
	width   vg.Length
	cell    format // its stretch applies to the height of the data
	gap     vg.Length
	fitted  []fittedPanel
	dropped []string // the names on axes for which there is no room
}

// A fittedPanel is a panel with its text wrapped and its ticks thinned.
type fittedPanel struct {
	ChartPanel
	plots    []*plot.Plot
	x, y     []string // the lines of the axes' labels
	headings [][]string
	// height is that of the data, and axis that of the x axis without its label.
	height, axis vg.Length
}

// maxStretch bounds how much higher panels get for long labels.
const maxStretch = 4

func newGrid(c Chart, in format) *grid {
	g := &grid{Chart: c, width: in.width, cell: in, gap: minColumnGap}
	g.cell.width /= vg.Length(max(1, c.Across))
	least := g.leastStretch()
	if g.cell.stretch = max(1, least); c.Height > 0 {
		g.cell.stretch = maxStretch * maxStretch
	}
	// Margins depend on the size of the data, and the other way round. They only grow, so this settles.
	for range 12 {
		cell := g.cell
		gap := g.gap
		g.fitPanels()
		if c.Height > 0 {
			data := vg.Length(0)
			for row := range g.rows() {
				data += highest(row, func(p fittedPanel) vg.Length { return p.height })
			}
			room := vg.Length(c.Height)/setting.enlarged - (g.height() - data)
			if stretch := max(least, g.cell.stretch*room/data); math.Abs(float64(stretch-g.cell.stretch)) > 1e-6 {
				g.cell.stretch = stretch
			}
		}
		if g.cell == cell && g.gap == gap {
			break
		}
	}
	return g
}

// leastStretch returns how far the panels can shrink, or must grow, for their y labels to fit.
func (g *grid) leastStretch() (stretch vg.Length) {
	if g.Across == 0 {
		return 1
	}
	maxLines := 2
	if g.Height > 0 {
		maxLines = 3
	}
	for _, p := range g.Panels {
		stretch = max(stretch, minDataHeight/vg.Length(p.Height))
		for ; stretch < maxStretch; stretch *= 1.05 {
			if lines, whole := wrapY(p.Y, stretch*vg.Length(p.Height)); whole && len(lines) <= maxLines {
				break
			}
		}
	}
	return stretch
}

func wrapY(label string, height vg.Length) (lines []string, whole bool) {
	return wrapToWidth(label, TextSize, height+topPadding)
}

// columnWidth returns the width of the data of each of n columns.
func (g *grid) columnWidth(n int) vg.Length {
	room := g.cell.width - g.cell.left - g.cell.right - g.gap*vg.Length(n-1)
	return max(room/vg.Length(n), minColumnWidth/2)
}

// fitPanels fits the panels to the present margins, and then widens the margins that are too narrow for them.
func (g *grid) fitPanels() {
	g.fitted = nil
	g.dropped = nil
	for i := range g.Panels {
		g.fitted = append(g.fitted, g.fitPanel(i))
	}
	for _, p := range g.fitted {
		first := p.plots[0]
		g.cell.left = max(g.cell.left, yLabelPadding+lineHeight*vg.Length(len(p.y))+axisSizes(first).X)
		left, right := overhang(&first.X, g.columnWidth(len(p.plots)))
		g.cell.left = max(g.cell.left, left+2)
		g.cell.right = max(g.cell.right, right+2)
		if first.X.Tick.Label.Rotation != 0 {
			g.gap = max(g.gap, slantedSpacing)
		} else {
			g.gap = max(g.gap, left+right+3)
		}
	}
}

func (g *grid) fitPanel(i int) fittedPanel {
	p := fittedPanel{ChartPanel: g.Panels[i]}
	p.height = vg.Length(p.Height) * g.cell.stretch
	width := g.columnWidth(1 + len(p.Beside))
	isLabelledBelow := g.Across > 0 && i+g.Across < len(g.Panels) && !p.OwnX
	for column, shared := range append([]*plot.Plot{p.Plot}, p.Beside...) {
		own := *shared
		own.X.Label.Text = ""
		axisSizes(&own) // gonum gives an axis without a range one
		if g.Across > 0 {
			g.dropped = slices.Concat(g.dropped, fitX(&own.X, width, g.cell.left), fitY(&own.Y, p.height))
		}
		if isLabelledBelow {
			hideLabels(&own.X)
		}
		if column > 0 {
			hideLabels(&own.Y)
		}
		p.plots = append(p.plots, &own)
	}
	if !isLabelledBelow {
		p.x, _ = wrapToWidth(p.Plot.X.Label.Text, TextSize, g.cell.width-4)
	}
	p.axis = axisSizes(p.plots[0]).Y
	if g.Across > 0 {
		p.y, _ = wrapY(p.Y, p.height)
	} else {
		p.y, _ = wrapToWidth(p.Y, TextSize, vg.Length(math.Inf(1)))
		p.height -= topPadding + p.below()
		g.dropped = append(g.dropped, fitY(&p.plots[0].Y, p.height)...)
	}
	for _, heading := range p.Headings {
		lines, _ := wrapToWidth(heading, TextSize, width+minColumnGap-3)
		p.headings = append(p.headings, lines)
	}
	return p
}

// below returns the height of all that is below the panel's data.
func (p fittedPanel) below() vg.Length { return p.axis + textHeight(p.x) }

// above returns the height of the columns' headings.
func (p fittedPanel) above() vg.Length { return highest(p.headings, textHeight) }

func highest[T any](all []T, height func(T) vg.Length) (most vg.Length) {
	for _, one := range all {
		most = max(most, height(one))
	}
	return most
}

// axisSizes returns the width of the plot's y axis, and the height of its x axis.
func axisSizes(p *plot.Plot) vg.Point {
	return p.DataCanvas(draw.Canvas{Max: vg.Point{X: 1000, Y: 1000}}).Min
}

func (g *grid) rows() func(yield func([]fittedPanel) bool) {
	return slices.Chunk(g.fitted, max(1, g.Across))
}

// A band is a part of the chart across its whole width.
type band struct {
	height vg.Length
	draw   func(c draw.Canvas, top vg.Length)
}

// bands returns the chart from top to bottom.
func (g *grid) bands() (all []band) {
	heading, _ := wrapToWidth(g.Heading, TextSize, g.width-4)
	all = append(all, band{textHeight(heading) + 2, func(c draw.Canvas, top vg.Length) {
		drawLines(c, centeredStyle(), vg.Point{X: c.Center().X, Y: top - 1}, heading)
	}})
	for row := range g.rows() {
		var keys []Key
		for _, p := range row {
			earlier := keys
			for _, k := range p.Legend {
				if !slices.ContainsFunc(earlier, func(other Key) bool { return other.Text == k.Text }) {
					keys = append(keys, k)
				}
			}
		}
		all = append(append(all, g.legendBands(keys)...), g.rowBand(row))
	}
	all = append(all, g.legendBands(g.Keys)...)
	for _, note := range g.Notes {
		lines, _ := wrapToWidth(note, SmallSize, g.width-g.cell.left-2)
		all = append(all, band{textHeight(lines), func(c draw.Canvas, top vg.Length) {
			drawLines(c, Text(SmallSize, Dark), vg.Point{X: c.Min.X + g.cell.left, Y: top}, lines)
		}})
	}
	return all
}

func (g *grid) legendBands(keys []Key) (all []band) {
	in := format{width: g.width, left: g.cell.left}
	legend := entries(keys)
	for i, e := range legend {
		lines, _ := wrapToWidth(e.Text, SmallSize, g.width-4-Entry{}.width())
		legend[i].Text = strings.Join(lines, "\n")
	}
	for _, row := range (Panel{Legend: legend}).rows(in) {
		height := highest(row, func(e Entry) vg.Length { return textHeight(strings.Split(e.Text, "\n")) })
		all = append(all, band{height, func(c draw.Canvas, top vg.Length) { drawLegend(c, top-height/2, row, in) }})
	}
	return all
}

func (g *grid) rowBand(row []fittedPanel) band {
	above := highest(row, fittedPanel.above) + topPadding
	height := highest(row, func(p fittedPanel) vg.Length { return p.height })
	return band{above + height + highest(row, fittedPanel.below), func(c draw.Canvas, top vg.Length) {
		for i, p := range row {
			cell := c
			cell.Min = vg.Point{X: c.Min.X + g.cell.width*vg.Length(i), Y: top - above - height}
			cell.Max = vg.Point{X: cell.Min.X + g.cell.width, Y: top - above}
			g.drawPanel(cell, p)
		}
	}}
}

// drawPanel draws a panel whose data fill the height of the cell.
func (g *grid) drawPanel(cell draw.Canvas, p fittedPanel) {
	width := g.columnWidth(len(p.plots))
	for i, q := range p.plots {
		data := cell.Rectangle
		data.Min.X += g.cell.left + (width+g.gap)*vg.Length(i)
		data.Max.X = data.Min.X + width
		if l := liveIn(cell); l != nil && i == 0 {
			l.panel(data)
		}
		if i < len(p.headings) {
			top := data.Max.Y + topPadding + textHeight(p.headings[i]) - 1
			drawLines(cell, centeredStyle(), vg.Point{X: data.Min.X + width/2, Y: top}, p.headings[i])
		}
		q.Draw(areaAround(q, cell, data))
	}
	style := centeredStyle()
	half := highest(p.x, style.Width)/2 + 2
	middle := min(cell.Center().X+(g.cell.left-g.cell.right)/2, cell.Max.X-half)
	drawLines(cell, style, vg.Point{X: middle, Y: cell.Min.Y - p.axis}, p.x)
	style.Rotation = math.Pi / 2
	for i, line := range p.y {
		cell.FillText(style, vg.Point{X: cell.Min.X + 1 + lineHeight*(vg.Length(i)+0.5), Y: cell.Center().Y}, line)
	}
}

// areaAround returns the canvas on which the plot's data fill the rectangle.
func areaAround(p *plot.Plot, c draw.Canvas, data vg.Rectangle) draw.Canvas {
	c.Rectangle = vg.Rectangle{Min: data.Min.Sub(axisSizes(p)), Max: data.Max.Add(vg.Point{X: 100, Y: 100})}
	for range 4 { // gonum pads for tick labels, by an amount that depends on the size
		got := p.DataCanvas(c)
		c.Min = c.Min.Add(data.Min.Sub(got.Min))
		c.Max = c.Max.Add(data.Max.Sub(got.Max))
	}
	return c
}

func centeredStyle() text.Style {
	style := Text(TextSize, Black)
	style.XAlign = draw.XCenter
	return style
}

func textHeight(lines []string) vg.Length {
	if len(lines) == 0 {
		return 0
	}
	return lineHeight*vg.Length(len(lines)) + 2
}

// drawLines draws the lines below top.
func drawLines(c draw.Canvas, style text.Style, top vg.Point, lines []string) {
	for i, line := range lines {
		c.FillText(style, vg.Point{X: top.X, Y: top.Y - lineHeight*(vg.Length(i)+0.5)}, line)
	}
}

func (g *grid) height() (sum vg.Length) {
	for _, b := range g.bands() {
		sum += b.height
	}
	return sum
}

func (g *grid) draw(c draw.Canvas) {
	top := c.Max.Y
	for _, b := range g.bands() {
		b.draw(c, top)
		top -= b.height
	}
}

// warnings returns what does not fit.
func (g *grid) warnings() (all []string) {
	if needed := (g.height() * setting.enlarged).Points(); g.Height > 0 && needed > g.Height+0.5 {
		all = append(all, fmt.Sprintf("its text needs a height of %.2fin, so it has that", math.Ceil(needed/0.72)/100))
	}
	isNarrow := func(p fittedPanel) bool { return g.columnWidth(len(p.plots)) < minColumnWidth }
	if slices.ContainsFunc(g.fitted, isNarrow) {
		all = append(all, "its text leaves no room for the data; give a larger width")
	}
	slices.Sort(g.dropped)
	if len(g.dropped) > 0 {
		all = append(all, fmt.Sprintf("its axes have no room for %q; give a larger size", slices.Compact(g.dropped)))
	}
	return all
}
