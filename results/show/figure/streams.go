package figure

import (
	"cmp"
	"fmt"
	"image/color"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// maxStreamLanes is how many watch streams, and how many leases, the figure shows.
const maxStreamLanes = 15

// streams draws a lane for each watch stream and each lease.
func (v *view) streams() *canvas.Figure {
	lanes, hiddenStreams := v.watchLanes()
	leases, hiddenLeases := v.leaseLanes()
	lanes = append(lanes, leases...)
	if len(lanes) == 0 {
		return nil
	}
	caption := "When each watch stream was open, and through which member; " +
		"and from when to when each lease, named by its ID, was known to live: " +
		"from its grant to its revocation, or to the deletion of its key. " +
		"A mark is a renewal that was not acknowledged."
	if hiddenStreams+hiddenLeases > 0 {
		caption += fmt.Sprintf(" %d more are not shown.", hiddenStreams+hiddenLeases)
	}
	names := make([]string, len(lanes))
	for i, l := range lanes {
		names[i] = l.name
	}
	p := v.timePlot(spanLanes(lanes))
	p.Y.Min = -0.5
	p.Y.Max = float64(len(lanes)) - 0.5
	p.Y.Tick.Length = 0
	p.Y.Tick.Marker = canvas.LaneTicks(names)
	return &canvas.Figure{
		Name: "streams", Title: "Watch streams and leases", Caption: caption, Faults: v.faults, Leaders: v.leaderLabels,
		Panels: []canvas.Panel{{Plot: p, Height: 30 + 11*vg.Length(len(lanes)), Legend: []canvas.Entry{
			{Text: "watch stream", Mark: canvas.MarkBlock, Color: canvas.Blue},
			{Text: "lease", Mark: canvas.MarkBlock, Color: canvas.Orange},
			{Text: "renewal not acknowledged", Mark: canvas.MarkBlock, Color: canvas.Vermilion},
		}}},
	}
}

// A spanLane is a named lane with spans of time, and marks.
type spanLane struct {
	name  string
	color color.RGBA
	spans []labelledSpan
	over  []labelledSpan // drawn over those, in blue
	marks []float64
}

type labelledSpan struct {
	from, to float64
	text     string
}

// watchLanes returns the lanes of the first watch streams, and how many more there are.
func (v *view) watchLanes() (lanes []spanLane, hidden int) {
	indexes := map[string]int{}
	for i := range v.H.Notices {
		n := &v.H.Notices[i]
		k, ok := indexes[n.Stream]
		if !ok {
			k = len(lanes)
			indexes[n.Stream] = k
			lanes = append(lanes, spanLane{name: n.Stream, color: canvas.Blue})
		}
		l := &lanes[k]
		last := len(l.spans) - 1
		switch n.Kind {
		case history.WatchCreated:
			l.spans = append(l.spans, labelledSpan{from: v.Since(n.At), to: v.end, text: n.Member})
		case history.WatchLost, history.WatchCanceled, history.WatchClosed:
			if last >= 0 && l.spans[last].to == v.end {
				l.spans[last].to = min(v.end, v.Since(n.At))
			}
		}
	}
	slices.SortFunc(lanes, func(a, b spanLane) int { // c1/2 before c1/10
		return cmp.Or(cmp.Compare(len(a.name), len(b.name)), strings.Compare(a.name, b.name))
	})
	shown := min(len(lanes), maxStreamLanes)
	return lanes[:shown], len(lanes) - shown
}

// leaseLanes returns the lanes of the first leases, and how many more there are.
func (v *view) leaseLanes() (lanes []spanLane, hidden int) {
	deleted := firstDeletions(v.H.Notices)
	indexes := map[int64]int{}
	for i, row := range v.H.Rows() {
		if row.Plain() {
			continue
		}
		o := v.H.At(i)
		if o.Lease == 0 {
			continue
		}
		k, ok := indexes[o.Lease]
		if !ok {
			k = len(lanes)
			indexes[o.Lease] = k
			lanes = append(lanes, spanLane{name: fmt.Sprintf("%x", o.Lease), color: canvas.Orange})
		}
		v.addLeaseOp(&lanes[k], &o, deleted)
	}
	shown := min(len(lanes), maxStreamLanes)
	return lanes[:shown], len(lanes) - shown
}

// firstDeletions returns when a watch stream first saw each key deleted.
func firstDeletions(notices []history.Notice) map[string]time.Duration {
	deleted := map[string]time.Duration{}
	for _, n := range notices {
		for _, c := range n.Changes {
			if !c.Deleted {
				continue
			}
			if at, known := deleted[c.Key]; !known || n.At < at {
				deleted[c.Key] = n.At
			}
		}
	}
	return deleted
}

// addLeaseOp adds an operation to the lane of its lease. deleted is the result of firstDeletions.
func (v *view) addLeaseOp(l *spanLane, o *history.Op, deleted map[string]time.Duration) {
	isAcknowledged := o.Outcome == history.OK
	isGranted := len(l.spans) > 0
	switch o.Verb {
	case history.Grant:
		if isAcknowledged {
			l.spans = append(l.spans, labelledSpan{from: v.Since(o.Return), to: v.end})
		}
	case history.KeepAlive:
		if !isAcknowledged {
			l.marks = append(l.marks, v.Since(o.Call))
		}
	case history.Data:
		if at, isDeleted := deleted[o.Key]; isGranted && isDeleted {
			l.spans[0].to = min(v.end, v.Since(at))
		}
	case history.Revoke:
		if isGranted && isAcknowledged {
			l.spans[0].to = min(l.spans[0].to, v.Since(o.Return))
		}
	}
}

// spanLanes draws the lanes from top to bottom.
type spanLanes []spanLane

func (s spanLanes) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	lane := y(1) - y(0)
	sty := canvas.Text(canvas.SmallSize, canvas.White)
	sty.YAlign = draw.YCenter
	for i, l := range s {
		at := y(float64(len(s) - 1 - i))
		c.StrokeLine2(draw.LineStyle{Color: canvas.Faint, Width: 0.4}, c.Min.X, at, c.Max.X, at)
		for i, span := range slices.Concat(l.spans, l.over) {
			color := l.color
			if i >= len(l.spans) {
				color = canvas.Blue
			}
			x0 := x(max(span.from, p.X.Min))
			x1 := x(min(span.to, p.X.Max))
			if x1 <= x0 {
				continue
			}
			canvas.FillRect(c, color, x0, at-0.3*lane, x1, at+0.3*lane)
			if sty.Width(span.text) < x1-x0-4 {
				c.FillText(sty, vg.Point{X: x0 + 2, Y: at}, span.text)
			}
		}
		for _, m := range l.marks {
			if m <= p.X.Max {
				canvas.FillRect(c, canvas.Vermilion, x(m), at-0.45*lane, x(m)+1.2, at+0.45*lane)
			}
		}
	}
}
