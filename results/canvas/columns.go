package canvas

import (
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

const columnGap = vg.Length(8)

// columnWidth returns the width of the data of each of n columns.
func (in format) columnWidth(n int) vg.Length {
	return (in.width - in.left - in.right - columnGap*vg.Length(n-1)) / vg.Length(n)
}

// column returns the format whose margins leave the ith of n columns.
func (in format) column(i, n int) format {
	step := in.columnWidth(n) + columnGap
	in.left += step * vg.Length(i)
	in.right += step * vg.Length(n-1-i)
	return in
}

// HideLabels takes the text from an axis that another plot labels. Its range must be set. Grid lines stay.
func HideLabels(a *plot.Axis) {
	ticks := slices.Clone(a.Tick.Marker.Ticks(a.Min, a.Max))
	for i := range ticks {
		if ticks[i].Label != "" { // a tick without a label is a minor one, which has no grid line
			ticks[i].Label = " "
		}
	}
	a.Label.Text, a.Tick.Marker, a.Tick.Label.Font.Size = "", plot.ConstantTicks(ticks), 1
}

// drawBeside draws the panel's further columns, without labels on y.
func (p Panel) drawBeside(area draw.Canvas, in format) {
	first := p.Plot
	for i, q := range p.beside {
		own, shared := *q, first.DataCanvas(area)
		HideLabels(&own.Y)
		at := aligned(&own, area, in.column(i+1, 1+len(p.beside)))
		data := own.DataCanvas(at) // without labels it has more room, and its values would not line up
		at.Min.Y += shared.Min.Y - data.Min.Y
		at.Max.Y += shared.Max.Y - data.Max.Y
		own.Draw(at)
	}
}

func (p Panel) headingsHeight() vg.Length { return legendHeight * vg.Length(min(1, len(p.headings))) }

func (p Panel) drawHeadings(c draw.Canvas, top vg.Length, in format) {
	n := len(p.headings)
	for i, text := range p.headings {
		drawCentered(c, text, top, in.column(i, n).left, in.columnWidth(n))
	}
}

// drawCentered draws a line of text below top, in the middle of the width that begins at left.
func drawCentered(c draw.Canvas, text string, top, left, width vg.Length) {
	sty := Text(TextSize, Black)
	sty.XAlign = draw.XCenter
	c.FillText(sty, vg.Point{X: c.Min.X + left + width/2, Y: top - legendHeight/2}, Fit(text, width*SmallSize/TextSize))
}

func (f *Figure) headingHeight() vg.Length {
	if f.heading == "" {
		return 0
	}
	return legendHeight + 2
}

func (f *Figure) drawHeading(c draw.Canvas, in format) {
	if f.heading != "" {
		drawCentered(c, f.heading, c.Max.Y-2, 0, in.width)
	}
}

func (f *Figure) footerHeight(in format) vg.Length {
	return legendHeight * vg.Length(len(Panel{Legend: f.keys}.rows(in))+len(f.notes))
}

// drawFooter draws the figure's keys and notes below top.
func (f *Figure) drawFooter(c draw.Canvas, top vg.Length, in format) {
	for _, row := range (Panel{Legend: f.keys}).rows(in) {
		drawLegend(c, top-legendHeight/2, row, in)
		top -= legendHeight
	}
	for _, note := range f.notes {
		at := vg.Point{X: c.Min.X + in.left, Y: top - legendHeight/2}
		c.FillText(Text(SmallSize, Dark), at, Fit(note, in.width-in.left))
		top -= legendHeight
	}
}
