package plot

import (
	"fmt"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// omissionKey describes a latency that leaves out more than measure.NotableShare of the operations.
const omissionKey = "leaves out unanswered operations (over 1%)"

// latencyPoints counts the points of a figure's latencies, and those that leave out unanswered operations.
type latencyPoints struct {
	points, omitting int
	largestShare     float64
	anyNoAnswer      bool // some point has a run whose latency is "no answer"
	anyOwnLabel      bool // such a point leaves out nothing, so no note replaces its label
}

func (o *latencyPoints) add(p point) {
	o.points++
	if p.omits() {
		o.omitting++
		o.largestShare = max(o.largestShare, p.omitted)
	}
}

// areCommon reports whether most points leave out operations. One note then replaces their crosses and labels.
func (o *latencyPoints) areCommon() bool { return 2*o.omitting > o.points }

// explainUnanswered adds the keys or the note for the unanswered operations of all panels.
func (s *sheet) explainUnanswered() {
	o := s.latencies
	if o.areCommon() {
		s.notes = append(s.notes, fmt.Sprintf(
			"Latency leaves out unanswered operations at %d of %d points, up to %s of a run.",
			o.omitting, o.points, human.Share(o.largestShare)))
	} else if o.omitting > 0 {
		s.explain("A cross marks a latency that " + omissionKey + ".")
		s.addKey(omissionKey, func(c draw.Canvas, at vg.Point) { drawCross(c, canvas.Dark, at) })
	}
	if !o.anyNoAnswer {
		return
	}
	s.explain("A triangle at the top marks a quantile that falls on an unanswered operation.")
	key := measure.NoAnswer
	if o.anyOwnLabel || !o.areCommon() {
		key += " (% unanswered)"
	}
	s.addKey(key, func(c draw.Canvas, at vg.Point) { drawArrow(c, canvas.Dark, at) })
}

// latencyQuantity is the Quantity of the latencies of operations.
const latencyQuantity = "latency"

// nearTimeout is the share of the operation timeout from which a latency has reached it.
// Slower operations were cut off.
const nearTimeout = 0.9

// addLatency records a value that is drawn, if the measure is a latency of operations.
func (s *sheet) addLatency(m measure.Measure, ms float64) {
	if m.Quantity == latencyQuantity && ms > s.slowest {
		s.slowest = ms
	}
}

// explainTimeout names the operation timeout if a latency of the figure reaches it.
func (s *sheet) explainTimeout() {
	var timeouts []float64
	for _, r := range s.group.runs {
		if seconds, ok := compare.Size(valueOf(r, "op-timeout")); ok {
			timeouts = append(timeouts, 1e3*seconds)
		}
	}
	if len(timeouts) > 0 && s.slowest >= nearTimeout*slices.Min(timeouts) {
		s.explain("Clients give up after the operation timeout of " + rangeText(timeouts, human.Length) +
			", which limits the latencies.")
	}
}
