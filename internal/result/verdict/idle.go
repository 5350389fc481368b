package verdict

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// idleWorkerDefects returns a defect if a run with only workers proves nothing, because no pass succeeded before the
// first fault.
func (r reading) idleWorkerDefects() []defect {
	until, what := r.LoadEnd, "no pass succeeded"
	if r.FaultFrom >= 0 {
		until, what = r.FaultFrom, "no pass succeeded before the first fault"
	}
	if slices.ContainsFunc(r.H.Passes, func(p history.Pass) bool { return p.Outcome == history.OK && p.Call < until }) {
		return nil
	}
	return []defect{{why: what}}
}

// idleDefects returns a defect if the run proves nothing, because nothing worked before the first fault.
func (r reading) idleDefects(s *results.Summary) []defect {
	switch {
	case s.Interrupted || r.processExited():
		return nil
	case !r.Loaded:
		return []defect{{why: "the load never started"}}
	case s.Ops.Offered == 0 && len(r.H.Passes) > 0 && hasFaultAtStart(s.Strikes):
		return nil
	case s.Ops.Offered == 0 && len(r.H.Passes) > 0:
		return r.idleWorkerDefects()
	case s.Ops.Offered == 0:
		return []defect{{why: "no operation was sent"}}
	case hasFaultAtStart(s.Strikes):
		return nil // there is no time before the fault, and nothing need ever work
	}
	// If a fault comes before any answer could, a later answer shows that the store works.
	const serviceTime = 0.05 // seconds
	until := r.LoadEnd
	if r.FaultFrom >= 0 && !r.LinksExplain([2]float64{serviceTime, r.Since(r.FaultFrom)}) {
		until = r.FaultFrom
	}
	for _, o := range r.H.Rows() {
		if o.Stage == history.Load && o.Outcome == history.OK && o.Return <= until {
			return nil
		}
	}
	if r.FaultFrom >= 0 {
		return []defect{{why: "no operation was acknowledged before the first fault"}}
	}
	return []defect{{why: "no operation was acknowledged"}}
}

// hasFaultAtStart reports whether something was injected as the load began.
func hasFaultAtStart(strikes []results.Strike) bool {
	return slices.ContainsFunc(strikes, func(s results.Strike) bool {
		return s.Struck != nil && !s.Nothing && s.Planned[0] <= 0
	})
}
