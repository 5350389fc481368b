package summary

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// excuseStarved makes a valid run inconclusive if it missed only thresholds on time or availability, and only because
// of its disturbances. A threshold is excused if the rest of the record in dir meets it, or if the run was starved,
// which leaves too little of it. Other work that fills the machine excuses those on latency and throughput too,
// unless the time without it misses them. One that the links or the faults rule out is never excused. An excused
// threshold is unknown, also if another one fails the run.
func excuseStarved(dir *results.Dir, s *results.Summary) {
	x := excuses{
		isStarved: s.Findings.Starved(),
		isFull:    numbers.DisturbanceFillsMachine(s.Host),
		hasRest:   numbers.DisturbanceExcusing(s.Disturbances) != nil,
	}
	hasEvidence := x.isStarved || x.isFull || x.hasRest
	isCandidate := s.Verdict == results.StatusValid && s.Setup != nil
	if !isCandidate || !hasEvidence || verdict.StarvesItself(s) {
		return
	}
	x.election = time.Duration(s.Setup.ElectionTimeout * float64(time.Millisecond))
	x.judgeRest = judgeRest(dir, *s, x.election)

	thresholds := slices.Clone(s.Thresholds)
	firstExcused := ""
	hasFailed := false
	for i, result := range thresholds {
		if result.Verdict == check.Unknown { // it may have been excused before, and the run is now summarised again
			result = measure.ApplyText(result.Name, *s, x.election)
		}
		if result.Verdict != check.Invalid {
			continue
		}
		if x.cover(result.Name, s) {
			result.Verdict = check.Unknown
			firstExcused = cmp.Or(firstExcused, result.Name)
		} else {
			hasFailed = true
		}
		thresholds[i] = result
	}
	s.Thresholds = thresholds
	if hasFailed || firstExcused == "" {
		return
	}
	why := x.describe(firstExcused)
	s.Inconclusive = []string{why}
	s.TooBusy = true
	s.Verdict = results.StatusInconclusive
	s.Reason = "Inconclusive: " + why + "."
	s.Findings.WarningKinds = slices.Concat([]results.WarningKind{results.WarnInconclusive}, s.Findings.WarningKinds)
}

// excuses are the disturbances of a run that may explain a missed threshold.
type excuses struct {
	isStarved bool // it was disturbed for most of its load
	isFull    bool // other work filled the CPUs
	hasRest   bool // it can be judged outside its disturbances

	election  time.Duration
	judgeRest func(t measure.Threshold, withoutSteadyWork bool) check.Verdict
}

// cover reports whether the disturbances excuse the missed threshold.
func (e excuses) cover(threshold string, s *results.Summary) bool {
	t, err := measure.ParseThreshold(threshold)
	if err != nil {
		return false
	}
	t = t.WithChecks(s.Thresholds)
	if !t.Measure.DependsOnSpeed() || t.Unattainable(measure.From(*s), e.election) {
		return false
	}
	return e.isStarved || e.isSlowedBySteadyWork(t) || e.isMetByRest(t)
}

func (e excuses) isSlowedBySteadyWork(t measure.Threshold) bool {
	mayBeSlowed := e.isFull && isHurtBySteadyWork(t.Measure)
	return mayBeSlowed && e.judgeRest(t, true) != check.Invalid
}

func (e excuses) isMetByRest(t measure.Threshold) bool {
	return e.hasRest && e.judgeRest(t, false) == check.Valid
}

// describe returns why a run that missed the threshold is inconclusive.
func (e excuses) describe(threshold string) string {
	disturbed := results.WarnDisturbed.Text()
	switch {
	case e.isStarved:
		return disturbed + " for most of its load, so missing " + threshold + " says nothing about the store"
	case e.isFull:
		return disturbed + " by work that filled the CPUs, so missing " + threshold + " says nothing about the store"
	}
	return threshold + " was missed only while " + disturbed // the warning says when
}

// isHurtBySteadyWork reports whether the measure is a latency, a share within the SLO's latency, or a throughput.
func isHurtBySteadyWork(m measure.Measure) bool {
	isLatency := m.Quantity == "latency" || (m.OfWatches && m.Unit == "ms")
	return isLatency || (m.ByLimit && m.Unit == "%") || m.IsThroughput()
}

// judgeRest returns a function that judges a threshold outside the run's disturbances, or outside steady work. It reads
// the record only when it is called. A record that cannot be read misses every threshold.
func judgeRest(
	dir *results.Dir, s results.Summary, election time.Duration,
) func(t measure.Threshold, withoutSteadyWork bool) check.Verdict {
	outcomes := map[restKind]measure.Outcome{}
	return func(t measure.Threshold, withoutSteadyWork bool) check.Verdict {
		if dir == nil {
			return check.Invalid
		}
		kind := restKind{withoutSteadyWork, t.Measure.OfWatches}
		rest, known := outcomes[kind]
		if !known {
			var err error
			if rest, err = undisturbedOutcome(dir, s, kind); err != nil {
				return check.Invalid
			}
			outcomes[kind] = rest
		}
		if withoutSteadyWork && rest.Ops.Offered == 0 {
			return check.Unknown
		}
		result, _ := t.Apply(rest, election)
		return result
	}
}
