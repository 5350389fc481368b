package check

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// PassStall returns the longest time in which the pass made no progress.
//
// The record has only its length. It lies in the longest gap between the pass's recorded steps. The steps that are not
// recorded follow a recorded one closely, so the stall ends with that gap.
func PassStall(p *history.Pass) history.Span {
	steps := []time.Duration{p.Call, max(p.Call, p.Return)}
	for _, n := range p.Nodes {
		for _, at := range []time.Duration{n.Started, n.Completed} {
			if p.Call < at && at < p.Return {
				steps = append(steps, at)
			}
		}
	}
	slices.Sort(steps)
	gap := history.Span{From: p.Call, To: p.Call}
	for i, to := range steps[1:] {
		if to-steps[i] > gap.Length() {
			gap = history.Span{From: steps[i], To: to}
		}
	}
	if wait := timeToFirstStart(p); wait >= p.Stood {
		return history.Span{From: p.Call, To: p.Call + wait}
	}
	from := max(p.Call, gap.To-p.Stood)
	return history.Span{From: from, To: from + p.Stood}
}

// timeToFirstStart returns how long after its call the first worker began the pass, or 0 if none did.
func timeToFirstStart(p *history.Pass) (wait time.Duration) {
	for _, n := range p.Nodes {
		if n.Started > p.Call && (wait == 0 || n.Started-p.Call < wait) {
			wait = n.Started - p.Call
		}
	}
	return wait
}

// UsualWaitLimit returns the longest wait for the store that is no sign of a fault: twice the median time until all
// workers have begun a pass, but at least the timeout of a request. A job that stalls starts few passes, so it hardly
// moves the median.
func UsualWaitLimit(passes []JudgedPass) time.Duration {
	var waits []time.Duration
	for _, p := range passes {
		var wait time.Duration
		for _, n := range p.Record.Nodes {
			wait = max(wait, n.Started-p.Record.Call)
		}
		waits = append(waits, wait)
	}
	if len(waits) < 2 { // a single pass shows nothing about what is usual
		return requestTimeout
	}
	slices.Sort(waits)
	return max(requestTimeout, 2*waits[(len(waits)-1)/2])
}

// LongWaits returns the times before and after its work in which a worker's part waited for the store, if they were
// longer than the limit. Old records lack the start or the length of the work, and so have fewer.
func LongWaits(p *history.Pass, n *history.PassNode, limit time.Duration) (waits []history.Span) {
	if n.Started == 0 {
		return nil
	}
	waits = append(waits, history.Span{From: p.Call, To: n.Started})
	if n.Worked > 0 {
		waits = append(waits, history.Span{From: n.Started + n.Worked, To: n.Completed})
	}
	return slices.DeleteFunc(waits, func(s history.Span) bool { return s.Length() <= limit })
}
