package numbers

import (
	"time"

	"github.com/reckon-bench/reckon/results"
)

// phase is a part of the load relative to its faults.
type phase int

// The phases: before the first fault, from then until the last heal, and after that.
const (
	Before phase = iota
	During
	After
)

// PhaseNames has the name of each phase.
var PhaseNames = [...]string{Before: "before", During: "during", After: "after"}

// A faultWindow is the time from when the first fault acted until the last one was healed. It divides the load into
// phases.
type faultWindow struct {
	FaultFrom, faultTo time.Duration // since the epoch; -1 if no fault was injected
}

func newFaultWindow(r *record, injections []results.Injection) faultWindow {
	w := faultWindow{FaultFrom: -1, faultTo: -1}
	for _, s := range injections {
		if !s.TookEffect() {
			continue
		}
		from := r.instantAt(*s.Acted)
		to := r.LoadEnd
		if s.Healed != nil {
			to = r.instantAt(*s.Healed)
		}
		if w.FaultFrom < 0 || from < w.FaultFrom {
			w.FaultFrom = from
		}
		w.faultTo = max(w.faultTo, to)
	}
	return w
}

// phaseOf returns the phase of a span. It is During if the span overlaps the time from the first fault to the last
// heal.
func (w faultWindow) phaseOf(from, to time.Duration) phase {
	switch {
	case w.FaultFrom < 0 || to < w.FaultFrom:
		return Before
	case from <= w.faultTo:
		return During
	}
	return After
}
