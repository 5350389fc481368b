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
	excusing, starved := numbers.DisturbanceExcusing(s.Disturbances), s.Findings.Starved()
	isFull := numbers.DisturbanceFillsMachine(s.Host)
	hasRest := excusing != nil
	hasEvidence := starved || isFull || hasRest
	if s.Verdict != results.StatusValid || !hasEvidence || s.Setup == nil || verdict.StarvesItself(s) {
		return
	}
	election := time.Duration(s.Setup.ElectionTimeout * float64(time.Millisecond))
	judge := judgeRest(dir, *s, election)
	restMeets := func(t measure.Threshold) bool { return hasRest && judge(t, false) == check.Valid }
	isSlowed := func(t measure.Threshold) bool {
		return isFull && suffersFromSteadyWork(t.Measure) && judge(t, true) != check.Invalid
	}
	excused, first, failed := slices.Clone(s.Thresholds), "", false
	for i, held := range excused {
		if held.Verdict == check.Unknown { // it may have been excused before, and the run is now summarised again
			held = measure.HoldTo(held.Name, *s, election)
		}
		if held.Verdict != check.Invalid {
			continue
		}
		t, err := measure.ParseThreshold(held.Name)
		t = t.Beside(s.Thresholds)
		mayBeExcused := err == nil && t.Measure.DependsOnSpeed() && !t.Unattainable(measure.From(*s), election)
		if mayBeExcused && (starved || isSlowed(t) || restMeets(t)) {
			held.Verdict = check.Unknown
			first = cmp.Or(first, held.Name)
		} else {
			failed = true
		}
		excused[i] = held
	}
	s.Thresholds = excused
	if failed || first == "" {
		return
	}
	disturbed := results.DoubtDisturbed.Words()
	why := first + " was missed only while " + disturbed // the warning says when
	if starved {
		why = disturbed + " for most of its load, so missing " + first + " says nothing about the store"
	} else if isFull {
		why = disturbed + " by work that filled the CPUs, so missing " + first + " says nothing about the store"
	}
	s.Harness, s.TooBusy = []string{why}, true
	s.Verdict, s.Reason = results.StatusHarness, "Inconclusive: "+why+"."
	s.Findings.Doubts = slices.Concat([]results.Doubt{results.DoubtHarness}, s.Findings.Doubts)
}

// suffersFromSteadyWork reports whether the measure is a latency, a share within the SLO's latency, or a throughput.
func suffersFromSteadyWork(m measure.Measure) bool {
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
		result, _ := t.Hold(rest, election)
		return result
	}
}
