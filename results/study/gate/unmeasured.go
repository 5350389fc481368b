package gate

import (
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// recordUnmeasured lists the measures of --measure that no run has, or that a configuration no longer has. A threshold
// on such a measure is unknown by itself. The default measures count only if the gate has nothing else.
func (c *comparer) recordUnmeasured(all []*series) {
	gated := slices.DeleteFunc(slices.Clone(all), func(s *series) bool {
		return s.advisory || s.leaderHits || len(s.now.runs) == 0
	})
	isChecked := func(s *series) bool { return s.named || s.isMeasured() }
	if len(c.Measures) == 0 && (!c.Gate || slices.ContainsFunc(gated, isChecked)) {
		return
	}
	inAnyRun := map[string]bool{}
	for _, s := range gated {
		inAnyRun[s.measure.Name] = inAnyRun[s.measure.Name] || s.isMeasured()
	}
	for _, s := range gated {
		name := s.measure.Name
		switch {
		case s.isMeasured():
			continue
		case !inAnyRun[name] && c.current.Shard.Of <= 1:
			c.note("No run has this measure, so change --measure or the matrix", s.title())
		case len(s.good) > 0 && !s.sporadic && !c.Accept:
			c.note("All earlier runs have "+s.title()+", so repair its loss or use --accept", s.now.shortName)
		default:
			continue
		}
		c.Unmeasured = appendNew(c.Unmeasured, name)
	}
}

// isMeasured reports whether any current run has the measure.
func (s *series) isMeasured() bool { return len(valuesOf(s.now.runs, s.measure)) > 0 }

// lacksMeasure reports whether the night's own comparison missed the measure.
func (n *night) lacksMeasure(m measure.Measure) bool {
	return n.Baseline != nil && slices.Contains(n.Baseline.Unmeasured, m.Name)
}

// doesNotApply reports whether a configuration never had a default measure, as an application alone has no load.
func (s *series) doesNotApply() bool {
	return !s.named && len(s.now.runs) > 0 && !s.isMeasured() && len(s.good) == 0
}

// beginsBaseline reports whether the current result is the first of the series, or the first under its conditions.
func (s *series) beginsBaseline() bool {
	return s.isNew || (s.restarted && len(s.recent) == 0 && !s.isAlwaysStarved())
}

// isAlwaysStarved reports whether starvation has kept a baseline from forming. An accepted night with usable runs needs
// none.
func (s *series) isAlwaysStarved() bool {
	isAccepted := s.now.night.isAccepted() && s.hasUnstarvedRuns()
	return s.wasStarved && len(s.good) == 0 && s.isMeasured() && !isAccepted
}

func (s *series) hasUnstarvedRuns() bool {
	return slices.ContainsFunc(s.now.runs, func(run compare.Run) bool { return !isStarved(run) })
}

// countConfigurations returns the number of configurations in which a gated measure meets the condition.
func countConfigurations(all []*series, condition func(*series) bool) int {
	groups := map[*index.Group]bool{}
	for _, s := range all {
		if !s.advisory && !s.leaderHits && condition(s) {
			groups[s.now.Group] = true
		}
	}
	return len(groups)
}
