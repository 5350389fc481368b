package baseline

import (
	"slices"

	"github.com/reckon-bench/reckon/results/matrix/index"
	"github.com/reckon-bench/reckon/results/measure"
)

// recordUnmeasured lists the measures of --measure that no run has, or that a configuration no longer has. A threshold
// on such a measure is unknown by itself. The default measures count only if the gate has nothing else, as with
// workers alone.
func (c *comparer) recordUnmeasured(all []*series) {
	gated := slices.DeleteFunc(slices.Clone(all), func(s *series) bool {
		return s.advisory || s.leaderHits || len(s.now.runs) == 0
	})
	isChecked := func(s *series) bool { return !s.byDefault || s.isMeasured() }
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
			c.note("All earlier runs have "+s.title()+", so repair its loss or use --accept", s.now.Name)
		default:
			continue
		}
		if !slices.Contains(c.Unmeasured, name) {
			c.Unmeasured = append(c.Unmeasured, name)
		}
	}
}

// isMeasured reports whether any current run has the measure.
func (s *series) isMeasured() bool { return len(valuesOf(s.now.runs, s.measure)) > 0 }

// lacksMeasure reports whether the night's own comparison missed the measure.
func (n *night) lacksMeasure(m measure.Measure) bool {
	return n.Baseline != nil && slices.Contains(n.Baseline.Unmeasured, m.Name)
}

// countWithoutHistory returns the number of configurations in which a gated measure begins its baseline.
func countWithoutHistory(all []*series) int {
	groups := map[*index.Group]bool{}
	for _, s := range all {
		begins := s.isNew || (s.restarted && len(s.recent) == 0)
		if begins && !s.advisory && !s.leaderHits {
			groups[s.now.Group] = true
		}
	}
	return len(groups)
}
