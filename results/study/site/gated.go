package site

import (
	"cmp"
	"math"
	"path"
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// gatedTrendsShown is how many trends of each gated measure the first page has. They fill one row.
const gatedTrendsShown = 3

// gatedTrends fills in the first trends of each gated measure.
func (s *sheet) gatedTrends(x *archive.Index, h histories) {
	measures := offeredMeasures(x.Runs)
	for _, name := range gatedMeasures(x) {
		i := slices.IndexFunc(measures, func(m measure.Measure) bool { return m.Name == name })
		if i < 0 { // no run has it
			continue
		}
		part := &sheet{Links: s.Links}
		part.trends(x, h, archive.Query{}, measures[i], gatedTrendsShown)
		if len(part.Trends) > 0 {
			s.Gated = append(s.Gated, part)
		}
	}
}

// latestNights returns the newest matrix of each file that was compared with a baseline.
func latestNights(x *archive.Index) []*archive.Matrix {
	return slices.DeleteFunc(latestMatrices(wholeMatrices(x)), func(m *archive.Matrix) bool { return m.Baseline == nil })
}

// gatedMeasures names the measures that the latest nights gated, beginning with that of the largest regression.
func gatedMeasures(x *archive.Index) (names []string) {
	for _, night := range latestNights(x) {
		for _, c := range slices.Concat(night.Baseline.WorseOrUndecided(), night.Baseline.Changes) {
			if name := measureName(c); !c.Advisory && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// withGatedMeasures returns an index whose runs also have the gated measures that have a selector.
func withGatedMeasures(x *archive.Index) *archive.Index {
	for _, name := range gatedMeasures(x) {
		x, _ = x.With(name) // a slice that no run has gets no trend
	}
	return x
}

// measureName returns the name of the measure that was tested, or "" if this version does not know it. Older releases
// stored only its title.
func measureName(c index.Change) string {
	m, _ := measure.FindStored(cmp.Or(c.MeasureName, c.Measure))
	return m.Name
}

// cellPath returns the path of the run to which a change of the night links.
func cellPath(night *archive.Matrix, c index.Change) string {
	return path.Join(night.Path, index.CellsDir, c.Cell)
}

// shortNames returns the names that the latest nights give their configurations, by Run.Configuration.
func shortNames(x *archive.Index, h histories) map[string]string {
	names := map[string]string{}
	nights := latestNights(x)
	for _, night := range nights {
		for _, c := range night.Baseline.Changes {
			run := h.runs[cellPath(night, c)]
			if run == nil || c.ShortName == "" {
				continue
			}
			name := c.ShortName
			if len(nights) > 1 { // a name is unique only in its file
				name = night.Name + ": " + name
			}
			names[run.Configuration().String()] = name
		}
	}
	return names
}

// A gateTest is a night's test of one measure in one configuration.
type gateTest struct {
	index.Change
	rank int // in its night, the largest change first
}

// isOpen reports whether the measure was worse or undecided. The gate has then drawn the run to which it links.
func (t gateTest) isOpen() bool { return t.IsWorse() || t.IsUndecided() }

// gateTests has the tests of one measure, by the path of the run to which each links.
type gateTests map[string]gateTest

// testsOf returns the measure's tests in all nights. Of two that link to one run, it keeps the first.
func testsOf(x *archive.Index, m measure.Measure) gateTests {
	tests := gateTests{}
	for _, night := range x.Matrices {
		if night.Baseline == nil {
			continue
		}
		for rank, c := range slices.Backward(night.Baseline.Changes) {
			if measureName(c) == m.Name {
				tests[cellPath(night, c)] = gateTest{c, rank}
			}
		}
	}
	return tests
}

// at returns the first test that links to a run of the point, and that run. Without one, the run is nil.
func (tests gateTests) at(pt archive.Point) (first gateTest, run *archive.Run) {
	first.rank = math.MaxInt
	for _, r := range pt.Runs {
		if t, ok := tests[r.Path]; ok && t.rank < first.rank {
			first = t
			run = r
		}
	}
	return first, run
}

// largeRatio is the ratio of the medians from which a change point comes before the gate's order. Ranks also find
// changes of a fraction of a percent.
const largeRatio = 1.1

func isLarge(c archive.Change) bool {
	return max(c.Before.Rank(), c.After.Rank()) > largeRatio*min(c.Before.Rank(), c.After.Rank())
}

// sort puts the series first whose latest point is worse or undecided, then those with a large change point in their
// order, and then the rest in the order of the gate.
func (tests gateTests) sort(series []*archive.Series) {
	const isOpen, hasChanged, isSame = 0, 1, 2
	key := func(one *archive.Series) []int {
		switch t, _ := tests.at(one.Points[len(one.Points)-1]); {
		case t.isOpen():
			return []int{isOpen, t.rank}
		case slices.ContainsFunc(one.Changes, isLarge):
			return []int{hasChanged}
		default:
			return []int{isSame, t.rank}
		}
	}
	slices.SortStableFunc(series, func(a, b *archive.Series) int { return slices.Compare(key(a), key(b)) })
}
