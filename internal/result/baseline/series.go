package baseline

import (
	"cmp"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/internal/result/conditions"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/matrix/index"
	"github.com/reckon-bench/reckon/results/measure"
)

// maxResults is how many of a series' latest good results are its baseline.
const maxResults = 30

// A series is one measure of one configuration over the nights. Its lists begin with the oldest result.
//
// A result that differs from the baseline stays out of it, since a few such results would blind the rank test. The
// baseline moves to a new level only if that is accepted, or is a lasting gain.
type series struct {
	test
	now       *result
	isNew     bool // no earlier night has the configuration
	leftOut   bool // earlier results could not be used
	restarted bool // earlier results were left out because their conditions were different
	starved   bool // starvation may explain it if now is worse

	recent      []*result // the results since the baseline began, good or not
	good        []*result // the baseline
	flagged     []*result // the regression that has lasted until now, if any; it may begin with a suspect result
	gains       []*result // the gain that has lasted until now, if any
	regressions []*result // all flagged results since the last accepted one
	// witnesses are the results that keep a later one out of the baseline, which its own night did not flag.
	witnesses []*result
	accepted  *result          // the latest accepted result, unless a new regression has begun since
	sides     [2][]compare.Run // the runs of good and of now whose circumstances both have
	cell      *compare.Cell
}

func (c *comparer) newSeries(t test, now *result, earlier []*result) *series {
	c.load(now)
	now.addValuesOf(t.measure)
	s := &series{test: t, now: t.view(now), isNew: len(earlier) == 0}
	c.selectRecent(s, earlier)
	for _, r := range s.recent {
		s.add(r)
	}
	s.good = s.good[max(0, len(s.good)-maxResults):]
	if c.current.Simulated && s.dropRepeatedSimulations() {
		c.note("Identical simulated runs count once, so give each night its own --seed", now.Name)
	}
	c.matchCircumstances(s)
	return s
}

// matchCircumstances sets s.sides. A current run without an earlier match is not tested, but joins the next baseline.
func (c *comparer) matchCircumstances(s *series) {
	before := make([]compare.Run, 0, len(s.good)*len(s.now.runs))
	for _, r := range s.good {
		before = append(before, r.runs...)
	}
	if s.sides = [2][]compare.Run{before, slices.Clone(s.now.runs)}; len(before) == 0 {
		return
	}
	names := conditions.Circumstances(before, s.now.runs)
	for side, runs := range s.sides {
		s.sides[side] = runs[:0]
		for i, name := range names[side] {
			if slices.Contains(names[1-side], name) {
				s.sides[side] = append(s.sides[side], runs[i])
			} else if side == 1 {
				c.note("New baseline, as no earlier run had these circumstances", s.now.Name+" ("+name+")")
			}
		}
	}
}

// addValuesOf gives the runs their values of a measure with a selector. They have those of all other measures.
func (r *result) addValuesOf(m measure.Measure) {
	if m.Selector() != (measure.Selector{}) {
		r.runs = compare.WithSlices(r.runs, m)
	}
}

// selectRecent sets s.recent to the latest results that have the measure, as far back as a full baseline needs.
func (c *comparer) selectRecent(s *series, earlier []*result) {
	ordinary, stillRegressed := 0, true
	for _, r := range slices.Backward(earlier) {
		change := r.change(s.measure)
		stillRegressed = stillRegressed && r.hasRegression()
		if stillRegressed && change.State == "" { // the measure was gated later, and may have been worse too
			continue
		}
		c.load(r)
		if reason := conditions.Changed(r.runs, s.now.runs); reason != "" {
			c.note("New baseline, as "+reason, s.now.Name)
			s.restarted = true
			continue
		}
		r.addValuesOf(s.measure)
		if r.dropStarved() {
			c.note("Left out, as other work starved them", "earlier runs of "+s.now.Name)
		}
		// The runs that a new definition leaves unchanged are no random sample, so a result counts whole or not at all.
		switch n := len(valuesOf(r.runs, s.measure)); {
		case r.outdated && n < len(r.runs), r.unreadable && n == 0:
			s.leftOut = true
		case n > 0 && change.State != index.ChangeStarved:
			s.recent = append(s.recent, s.view(r))
			if r.failed {
				c.note("Left out, as they failed a check or missed a threshold", "earlier results of "+s.now.Name)
			} else if !isFlagged(change) && change.BetterFor == 0 {
				ordinary++
			}
		}
		// Older results are needed to tell whether one of an older release missed a regression.
		if ordinary >= 2*maxResults || (ordinary >= maxResults && change.MeasureName != "") {
			break
		}
	}
	slices.Reverse(s.recent)
}

func isFlagged(c index.Change) bool { return c.State == index.ChangeWorse || c.Suspect }

// add takes in the next result.
func (s *series) add(r *result) {
	change := r.change(s.measure)
	switch {
	case isFlagged(change) && s.continuesAccepted(change):
		if s.overlap(s.accepted, r) {
			s.good = append(s.good, r)
		}
		return
	case isFlagged(change):
		s.flagged, s.regressions = append(s.flagged, r), append(s.regressions, r)
		s.accepted, s.gains = nil, nil
		return
	case change.State == index.ChangeAccepted:
		// One night is too few runs to test against, so the preceding nights of the same level are accepted with it.
		s.good = slices.DeleteFunc(slices.Concat(s.flagged, s.gains), func(f *result) bool { return !s.overlap(f, r) })
		s.accepted, s.regressions = r, nil
	case len(s.good) == 0:
	case change.State != index.ChangePassed && len(s.flagged) > 0: // nothing shows that the regression has ended
		s.witnesses = append(s.witnesses, s.flagged[len(s.flagged)-1])
		return
	case change.MeasureName == "":
		// Older releases let flagged nights rejoin the baseline, and then passed further nights of that level.
		repeats := func(f *result) bool { return s.resembles(s.median(r), s.median(s.good...), f) }
		if i := slices.IndexFunc(s.regressions, repeats); i >= 0 {
			s.witnesses = append(s.witnesses, s.good[0], s.regressions[i])
			return
		}
	}
	s.flagged = nil
	switch {
	case r.failed:
	case change.BetterFor > 0:
		s.addGain(r, change.BetterFor)
	default:
		s.good, s.gains = append(s.good, r), nil
	}
}

// continuesAccepted reports whether a flagged change is part of the accepted regression. That happens if a night is
// accepted after later ones have run.
func (s *series) continuesAccepted(change index.Change) bool {
	if s.accepted == nil || change.WorseFor == 1 {
		return false
	}
	return change.Since == cmp.Or(s.accepted.change(s.measure).Since, s.accepted.night.label())
}

// median returns the median of the results' runs.
func (s *series) median(of ...*result) float64 {
	var values []float64
	for _, r := range of {
		values = append(values, valuesOf(r.runs, s.measure)...)
	}
	return stats.Median(values)
}

// resembles reports whether the value is nearer to the median of the others than to the usual one, and beyond the
// minimum change. It is false if there are no others.
func (s *series) resembles(value, usual float64, others ...*result) bool {
	if len(others) == 0 {
		return false
	}
	level := s.median(others...)
	if level > usual {
		return value > usual*(1+s.minChange) && value >= (usual+level)/2
	}
	return value < usual*(1-s.minChange) && value <= (usual+level)/2
}

// standsOut reports whether the current result would be significant as the only test, and its median lies outside the
// range of the baseline's medians. Without the range, leaving such results out would narrow the baseline.
func (s *series) standsOut(r *compare.Result) bool {
	if r.TestP > stats.Level || r.NotComparable != "" {
		return false
	}
	lowest, highest := math.Inf(1), math.Inf(-1)
	for _, good := range s.good {
		median := s.median(good)
		lowest, highest = min(lowest, median), max(highest, median)
	}
	now := s.median(s.now)
	return now < lowest*(1-s.minChange) || now > highest*(1+s.minChange)
}

// overlap reports whether the ranges of two results' values overlap.
func (s *series) overlap(a, b *result) bool {
	x, y := valuesOf(a.runs, s.measure), valuesOf(b.runs, s.measure)
	return slices.Min(x) <= slices.Max(y) && slices.Min(y) <= slices.Max(x)
}

// dropRepeatedSimulations keeps only the latest of the baseline's runs with the same seed and value. It reports whether
// any run is repeated, also by a current one.
func (s *series) dropRepeatedSimulations() (repeated bool) {
	type identity struct {
		seed  uint64
		value float64
	}
	seen := map[identity]bool{}
	isRepeat := func(run compare.Run) bool {
		id := identity{run.Seed, run.Values[s.measure.Name]}
		was := seen[id]
		seen[id], repeated = true, repeated || was
		return was
	}
	for i, r := range slices.Backward(s.good) {
		distinct := *r // other series share r
		distinct.runs = slices.DeleteFunc(slices.Clone(r.runs), isRepeat)
		s.good[i] = &distinct
	}
	s.good = slices.DeleteFunc(s.good, func(r *result) bool { return len(r.runs) == 0 })
	return repeated || slices.ContainsFunc(s.now.runs, isRepeat)
}

// trend returns the medians of the recent results and of the current one, which is worse.
func (s *series) trend() *index.Trend {
	shown := append(slices.Clone(s.recent), s.now)
	if extra := len(shown) - 2*maxResults; extra > 0 { // keep the baseline in view
		shown = slices.Delete(shown, maxResults, maxResults+extra)
	}
	t := new(index.Trend)
	for _, r := range shown {
		runs := r.runs
		if s.measure.ByLimit { // the cell's runs have the SLO of the comparison
			runs, _, _ = compare.WithCommonSLO(slices.Concat(s.cell.Runs[1][:1], runs))
			runs = runs[1:]
		}
		if values := valuesOf(runs, s.measure); len(values) > 0 {
			median := stats.Median(values)
			t.Points = append(t.Points, index.TrendPoint{
				Value: median, Text: r.night.label() + ": " + s.format(median),
				Worse: r == s.now || r.change(s.measure).State == index.ChangeWorse,
			})
		}
	}
	return t
}
