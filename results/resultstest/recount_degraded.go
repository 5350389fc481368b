package resultstest

import (
	"cmp"
	"slices"
	"time"
)

// An sloMark is the instant at which an operation counts, and whether it was within SLO.
type sloMark struct {
	at     time.Duration
	within bool
}

// An sloStep is a time in which the second around each instant has the same operations.
type sloStep struct {
	away
	share float64
}

const halfWindow = time.Second / 2

// sloSteps counts the window of each step between two instants afresh. The marks are sorted, and no window lasts beyond
// to.
func sloSteps(marks []sloMark, from, to time.Duration) (steps []sloStep) {
	edges := []time.Duration{from, from + halfWindow, to - halfWindow, to}
	for _, m := range marks {
		edges = append(edges, m.at-halfWindow, m.at+halfWindow)
	}
	edges = slices.DeleteFunc(edges, func(at time.Duration) bool { return at < from || at > to })
	slices.Sort(edges)
	edges = slices.Compact(edges)
	withinBefore := []int{0}
	for i, m := range marks {
		withinBefore = append(withinBefore, withinBefore[i])
		if m.within {
			withinBefore[i+1]++
		}
	}
	countUntil := func(at time.Duration) int {
		n, _ := slices.BinarySearchFunc(marks, at+1, func(m sloMark, at time.Duration) int {
			return cmp.Compare(m.at, at)
		})
		return n
	}
	for i := 1; i < len(edges); i++ {
		end := min(edges[i-1]+halfWindow, to-1)
		if first, last := countUntil(end-time.Second), countUntil(end); first < last {
			share := float64(withinBefore[last]-withinBefore[first]) / float64(last-first)
			steps = append(steps, sloStep{away{from: edges[i-1], to: edges[i]}, share})
		}
	}
	return steps
}

// sloMarks returns the sorted marks of the operations before the fault, and those of the others.
func (rc *recount) sloMarks() (before, since []sloMark) {
	for _, o := range rc.opsForRates() {
		if rc.phase(o) == 0 {
			before = append(before, sloMark{o.Due, rc.isWithinSLO(o)})
		} else {
			since = append(since, sloMark{max(o.Due, rc.injectedAt), rc.isWithinSLO(o)})
		}
	}
	byTime := func(a, b sloMark) int { return cmp.Compare(a.at, b.at) }
	slices.SortFunc(before, byTime)
	slices.SortFunc(since, byTime)
	return before, since
}

// baseline returns the share that the store reached for 99 % of the healthy time before the fault.
func (rc *recount) baseline(before []sloMark) float64 {
	outages := rc.outagesBeforeFault()
	var steps []sloStep
	for _, s := range sloSteps(before, rc.start, rc.injectedAt) {
		if rc.injectedAt-rc.start <= time.Second && len(outages) == 0 {
			steps = []sloStep{s} // the last window has all
			continue
		}
		s.from = max(s.from, rc.start+halfWindow)
		s.to = min(s.to, rc.injectedAt-halfWindow)
		for _, a := range outages {
			if s.from < a.from-halfWindow {
				s.to = min(s.to, a.from-halfWindow)
			} else {
				s.from = max(s.from, a.to+halfWindow)
			}
		}
		if s.length() > 0 {
			steps = append(steps, s)
		}
	}
	slices.SortFunc(steps, func(a, b sloStep) int { return cmp.Compare(b.share, a.share) })
	var total, reached time.Duration
	for _, s := range steps {
		total += s.length()
	}
	for _, s := range steps {
		reached += s.length()
		if 100*reached > 99*total {
			return s.share
		}
	}
	return 1
}

// windows recounts the time degraded.
func (rc *recount) windows() {
	d := rc.s.Degradation
	if d == nil || !rc.faulty || rc.injectedAt >= rc.end {
		return
	}
	before, since := rc.sloMarks()
	lowest := rc.baseline(before)
	rc.same("the share before the fault is known", d.Lowest != nil, true)
	rc.same("the time degraded is known", d.Degraded != nil, lowest >= 0.5)
	if d.Lowest != nil {
		rc.is("the share before the fault, in percent", 100**d.Lowest, 100*lowest)
	}
	if d.Degraded == nil {
		return
	}
	isUsual := func(s sloStep) bool { return s.share >= lowest }
	worse := slices.DeleteFunc(sloSteps(since, rc.injectedAt, rc.end), isUsual)
	var degraded, lost float64
	for _, s := range worse {
		degraded += millis(s.length())
		lost += (lowest - s.share) * s.length().Seconds()
	}
	rc.is("degraded_ms", *d.Degraded, degraded)
	rc.is("lost_s", *d.Lost, lost)
	rc.same("a degraded instant", d.From != nil, len(worse) > 0)
	if d.From != nil && d.To != nil && len(worse) > 0 {
		rc.is("degradation from", *d.From, rc.seconds(worse[0].from))
		rc.is("degradation to", *d.To, rc.seconds(worse[len(worse)-1].to))
	}
}
