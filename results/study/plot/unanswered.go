package plot

import (
	"fmt"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// omissionKey describes a latency that leaves out more than measure.NotableShare of the operations.
const omissionKey = "leaves out unanswered operations (over 1%)"

// omissionNotice stands in the picture if no crosses mark such latencies.
const omissionNotice = "Unanswered operations left out."

// latencyPoints counts the points of a figure's latencies, and those that leave out unanswered operations.
type latencyPoints struct {
	points, omitting int
	largestShare     float64
	anyNoAnswer      bool // some point has a run whose latency is "no answer"
	anyOwnLabel      bool // such a point leaves out nothing, so no note replaces its label
}

func (l *latencyPoints) add(p point) {
	l.points++
	if p.omits() {
		l.omitting++
		l.largestShare = max(l.largestShare, p.omitted)
	}
}

// areCommon reports whether most points leave out operations. One note then replaces their crosses and labels.
func (l *latencyPoints) areCommon() bool { return 2*l.omitting > l.points }

// explainUnanswered adds the keys or the note for the unanswered operations of all panels.
func (mp *measurePanels) explainUnanswered() {
	o := mp.latencies
	if o.areCommon() {
		mp.omitsUnmarked = true
		mp.notes = append(mp.notes, fmt.Sprintf(
			"Latency leaves out unanswered operations at %d of %d points, up to %s of a run.",
			o.omitting, o.points, human.Share(o.largestShare)))
	} else if o.omitting > 0 {
		mp.explain("A cross marks a latency that " + omissionKey + ".")
		mp.addKey(omissionKey, func(c draw.Canvas, at vg.Point) { drawCross(c, canvas.Dark, at) })
	}
	if !o.anyNoAnswer {
		return
	}
	mp.explain("A triangle at the top marks a quantile that falls on an unanswered operation.")
	mp.explainTimeout()
	key := measure.NoAnswer
	if o.anyOwnLabel || !o.areCommon() {
		key += " (% unanswered)"
	}
	mp.addKey(key, func(c draw.Canvas, at vg.Point) { drawArrow(c, canvas.Dark, at) })
}
