package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// WorkersFailed reports whether the run is inconclusive only because every pass before the first fault failed. The
// cause is then likely to be in the plan, such as lossy links, so that retries would only select a lucky run.
func WorkersFailed(s *results.Summary, record *numbers.Reading) bool {
	r := reading{record}
	onlyWorkers := s.Ops.Offered == 0 && len(r.passesBeforeFault()) > 0
	return onlyWorkers && s.Verdict == results.StatusInconclusive && len(s.Inconclusive) == 1 &&
		len(r.idleDefects(s)) > 0
}

// passesBeforeFault returns the passes of the load that were called before the first fault, if there was one.
func (r reading) passesBeforeFault() []history.Pass {
	until := r.LoadEnd
	if r.FaultFrom >= 0 {
		until = r.FaultFrom
	}
	return slices.DeleteFunc(slices.Clone(r.H.Passes), func(p history.Pass) bool {
		return p.Call >= until || p.Stage == history.Preload.String()
	})
}

// idleWorkerDefects returns a defect if a run with only workers proves nothing, because no pass succeeded before the
// first fault.
func (r reading) idleWorkerDefects() []defect {
	passes := r.passesBeforeFault()
	if slices.ContainsFunc(passes, func(p history.Pass) bool { return p.Outcome == history.OK }) {
		return nil
	}
	why := "no pass succeeded"
	if r.FaultFrom >= 0 {
		why += " before the first fault"
	}
	if len(passes) > 0 {
		why += ": " + passFailure(passes[0])
	}
	return []defect{{why: why}}
}

// passFailure says why a pass did not succeed.
func passFailure(p history.Pass) string {
	var lost []string
	for _, n := range p.Nodes {
		switch {
		case n.State == "lost":
			lost = append(lost, n.Node)
		case n.Error != "":
			return "worker " + n.Node + " failed: " + n.Error
		}
	}
	switch len(lost) {
	case 0:
		return cmp.Or(p.Error, "not every worker succeeded")
	case 1:
		return "worker " + lost[0] + " lost its lease"
	}
	return fmt.Sprintf("%d of %d workers lost their leases", len(lost), len(p.Nodes))
}

// idleDefects returns a defect if the run proves nothing, because nothing worked before the first fault.
func (r reading) idleDefects(s *results.Summary) []defect {
	switch {
	case s.Interrupted || r.processExited():
		return nil
	case !r.Loaded:
		return []defect{{why: "the load never started"}}
	case s.Ops.Offered == 0 && len(r.H.Passes) > 0 && hasFaultAtStart(s.Injections):
		return nil
	case s.Ops.Offered == 0 && len(r.H.Passes) > 0:
		return r.idleWorkerDefects()
	case s.Ops.Offered == 0:
		return []defect{{why: "no operation was sent"}}
	case hasFaultAtStart(s.Injections):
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
func hasFaultAtStart(injections []results.Injection) bool {
	return slices.ContainsFunc(injections, func(s results.Injection) bool {
		return s.InEffect != nil && !s.Nothing && s.Planned[0] <= 0
	})
}
