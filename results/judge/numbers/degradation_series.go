package numbers

import (
	"iter"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// sloWindow is the length of the window in which the share of operations within SLO is measured. It slides, because
// fixed windows would make the result depend on where they begin.
const sloWindow = time.Second

// An sloSeries has the times at which the operations of a part of the load count.
type sloSeries struct {
	all, missed []time.Duration
	end         time.Duration // no window lasts beyond it
}

func (s *sloSeries) add(at time.Duration, withinSLO bool) {
	s.all = append(s.all, at)
	if !withinSLO {
		s.missed = append(s.missed, at)
	}
}

func (s *sloSeries) sort() {
	s.all = stats.Ordered(s.all)
	s.missed = stats.Ordered(s.missed)
}

// shares divides the span into steps, and yields each with the share within SLO of the window around its instants. It
// skips the steps without operations. The series must be sorted.
func (s *sloSeries) shares(span Span) iter.Seq2[Span, float64] {
	const half = sloWindow / 2
	lastCentre := s.end - half - 1 // a window includes its end, but the series does not
	return func(yield func(Span, float64) bool) {
		all := slidingWindow{s.all, s.all}
		missed := slidingWindow{s.missed, s.missed}
		for from := span.From; from < span.To; {
			centre := min(from, lastCentre)
			all.moveTo(centre)
			missed.moveTo(centre)
			step := Span{From: from, To: span.To}
			if centre < lastCentre {
				step.To = all.nextChange(min(span.To, lastCentre))
			}
			if n := all.count(); n > 0 && !yield(step, float64(n-missed.count())/float64(n)) {
				return
			}
			from = step.To
		}
	}
}

// A slidingWindow moves forward over sorted times.
type slidingWindow struct {
	afterStart, afterEnd []time.Duration // the times that follow each of its edges
}

func (w *slidingWindow) moveTo(centre time.Duration) {
	for len(w.afterStart) > 0 && w.afterStart[0] <= centre-sloWindow/2 {
		w.afterStart = w.afterStart[1:]
	}
	for len(w.afterEnd) > 0 && w.afterEnd[0] <= centre+sloWindow/2 {
		w.afterEnd = w.afterEnd[1:]
	}
}

func (w *slidingWindow) count() int { return len(w.afterStart) - len(w.afterEnd) }

// nextChange returns the centre at which a time next enters or leaves the window, but at most latest.
func (w *slidingWindow) nextChange(latest time.Duration) time.Duration {
	if len(w.afterStart) > 0 {
		latest = min(latest, w.afterStart[0]+sloWindow/2)
	}
	if len(w.afterEnd) > 0 {
		latest = min(latest, w.afterEnd[0]-sloWindow/2)
	}
	return latest
}
