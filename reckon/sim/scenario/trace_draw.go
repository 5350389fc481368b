package scenario

import (
	"bytes"
	"cmp"
	"fmt"
	"html"
	"slices"
	"time"
)

// Sizes of a drawing in pixels.
const (
	laneWidth = 190
	rowHeight = 17
	leftSide  = 90 // for the time
	topSide   = 34
)

// drawing is what of a trace is shown: rows in the order of time, and not to its scale, since most
// happens in a few moments.
type drawing struct {
	bytes.Buffer
	trace    *Trace
	messages []TraceMessage
	marks    []TraceMark
	rows     []time.Duration
	zero     time.Duration // which the drawing counts from
}

// Draw returns what happened between the instants as SVG: a lane for each host, and an arrow for each
// of the last messages, so many at most. Heartbeats are left out. Times are counted from the first
// instant. What failed is shown in any case.
func (t *Trace) Draw(messages int, from, to time.Duration) []byte {
	d := &drawing{trace: t, zero: from}
	d.messages = slices.DeleteFunc(slices.Clone(t.Messages), func(m TraceMessage) bool { return m.Beat || m.Sent < from || m.Sent > to })
	slices.SortStableFunc(d.messages, func(a, b TraceMessage) int { return cmp.Compare(a.Sent, b.Sent) })
	d.messages = d.messages[max(0, len(d.messages)-messages):]
	begin := from
	if len(d.messages) > 0 && len(d.messages) == messages {
		begin = d.messages[0].Sent
	}
	for _, m := range t.Marks {
		if m.Failure || m.At >= begin && m.At <= to {
			d.marks = append(d.marks, m)
		}
	}
	d.place()
	d.frame()
	for _, m := range d.messages {
		d.arrow(m)
	}
	for _, m := range d.marks {
		d.mark(m)
	}
	d.WriteString("</svg>\n")
	return d.Bytes()
}

// place gives each instant a row.
func (d *drawing) place() {
	for _, m := range d.messages {
		d.rows = append(d.rows, m.Sent, m.Ended)
	}
	for _, m := range d.marks {
		d.rows = append(d.rows, m.At)
	}
	slices.Sort(d.rows)
	d.rows = slices.Compact(d.rows)
}

func (d *drawing) y(at time.Duration) int {
	i, _ := slices.BinarySearch(d.rows, at)
	return topSide + i*rowHeight + rowHeight/2
}

func (d *drawing) x(host string) int {
	return leftSide + laneWidth/2 + laneWidth*max(0, slices.Index(d.trace.Hosts, host))
}

func (d *drawing) frame() {
	width := leftSide + laneWidth*len(d.trace.Hosts)
	height := topSide + rowHeight*(len(d.rows)+1)
	fmt.Fprintf(d, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%d" font-family="sans-serif" font-size="11">`+"\n", width, height, width)
	fmt.Fprint(d, `<defs><marker id="tip" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0 8 4 0 8z" fill="#36c"/></marker></defs>`+"\n")
	fmt.Fprintf(d, `<rect width="%d" height="%d" fill="#fff"/>`+"\n", width, height)
	for _, h := range d.trace.Hosts {
		fmt.Fprintf(d, `<text x="%d" y="20" text-anchor="middle" font-weight="bold" fill="#222">%s</text>`, d.x(h), html.EscapeString(h))
		fmt.Fprintf(d, `<path d="M%d %dV%d" stroke="#bbb"/>`+"\n", d.x(h), topSide-6, height-4)
	}
	for _, at := range d.rows {
		fmt.Fprintf(d, `<text x="%d" y="%d" text-anchor="end" fill="#888">%.4f s</text>`+"\n", leftSide-12, d.y(at)+4, (at - d.zero).Seconds())
	}
}

func (d *drawing) arrow(m TraceMessage) {
	x1 := d.x(m.From)
	y1 := d.y(m.Sent)
	x2 := d.x(m.To)
	y2 := d.y(m.Ended)
	style := `stroke="#36c" marker-end="url(#tip)"`
	if m.Lost {
		x2 = (x1 + x2) / 2
		y2 = (y1 + y2) / 2
		style = `stroke="#c33" stroke-dasharray="4 3"`
		fmt.Fprintf(d, `<text x="%d" y="%d" text-anchor="middle" fill="#c33">✕</text>`, x2, y2+4)
	}
	fmt.Fprintf(d, `<path d="M%d %dL%d %d" %s/>`, x1, y1, x2, y2, style)
	anchor := "start"
	x := x1 + 8
	if m.To != m.From && x2 < x1 {
		anchor = "end"
		x = x1 - 8
	}
	fmt.Fprintf(d, `<text x="%d" y="%d" text-anchor="%s" fill="#235" stroke="#fff" stroke-width="3" paint-order="stroke">%s</text>`+"\n", x, y1-2, anchor, html.EscapeString(m.What))
}

func (d *drawing) mark(m TraceMark) {
	fill := "#283"
	if m.Bad {
		fill = "#c33"
	}
	x := d.x(m.Host)
	anchor := "middle"
	if !slices.Contains(d.trace.Hosts, m.Host) {
		x = leftSide + 4
		anchor = "start"
		fmt.Fprintf(d, `<path d="M%d %dH%d" stroke="%s" stroke-dasharray="2 4"/>`, leftSide, d.y(m.At), leftSide+laneWidth*len(d.trace.Hosts), fill)
	} else {
		fmt.Fprintf(d, `<circle cx="%d" cy="%d" r="4" fill="%s"/>`, x, d.y(m.At), fill)
	}
	fmt.Fprintf(d, `<text x="%d" y="%d" text-anchor="%s" font-weight="bold" fill="%s" stroke="#fff" stroke-width="3" paint-order="stroke">%s</text>`+"\n",
		x, d.y(m.At)-6, anchor, fill, html.EscapeString(m.What))
}
