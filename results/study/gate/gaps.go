package gate

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// gapTitles has the measures whose value is the longest gap in a run without an outage, and what they are then called.
var gapTitles = map[string]string{
	measure.Outage:         "longest gap",
	measure.PartOutage:     "longest gap",
	measure.Unavailability: "longest gap of all clients",
}

// describeGaps sets the change's medians, and calls those of runs without an outage gaps, as the figures do.
func (s *series) describeGaps(change *index.Change, r *compare.Result) {
	title, hasGaps := gapTitles[s.measure.Name]
	if !hasGaps {
		return
	}
	change.Medians = [2]string{s.format(r.Reading(0)), s.format(r.Reading(1))}
	if s.ignoresGaps {
		return
	}
	isGap := [2]bool{s.areMostlyGaps(s.sides[0]), s.areMostlyGaps(s.sides[1])}
	if isGap[0] && isGap[1] {
		change.Label = s.titleWith(title)
		return
	}
	for side, median := range change.Medians {
		if isGap[side] {
			change.Medians[side] = "none (gap " + median + ")"
		}
	}
}

// areMostlyGaps reports whether most of the runs had no outage that the measure counts.
func (s *series) areMostlyGaps(runs []compare.Run) bool {
	counts := func(d results.Downtime) bool { return isOfAnyClients(s.measure) || d.Scope == results.OfAll }
	gaps := 0
	for _, run := range runs {
		isUnfinished := run.Reading(s.measure).State == measure.AtLeast
		if !isUnfinished && !slices.ContainsFunc(run.Findings.ClientOutages(), counts) {
			gaps++
		}
	}
	return 2*gaps > len(runs)
}
