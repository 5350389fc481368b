package archive

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// A Series is one measure of one configuration over time. Hits on the leader and on followers are two series, because
// the median of both hides a longer failover.
type Series struct {
	Configuration Configuration
	Hit           string  // as in Run
	Points        []Point // in order of time
	Changes       []Change
}

// A Point is a run, or the repeats of a configuration in one matrix.
type Point struct {
	Runs    []*Run
	Started time.Time // the first
	Median  measure.Reading
	Verdict results.Status
}

// A Change is where a series changed for good.
type Change struct {
	At            int             // the first point that is different
	Before, After measure.Reading // medians of the points between this change and its neighbours
	// Worse and Better tell in which direction most points changed, by their ranks, as a comparison does:
	// the medians may be equal. Neither is set where the points only vary more or less than before.
	Worse, Better bool
	Versions      [2]string // of the system, before and after, where those differ
}

// SeriesOf returns the measure of every configuration that was run more than once: those that changed
// first, the last change first. It leaves out inconclusive runs, measurements that do not count, and stored values of a
// measure that was redefined since.
func SeriesOf(all []*Run, m measure.Measure) []*Series {
	type key struct{ configuration, hit string }
	by := map[key]*Series{}
	var series []*Series
	for _, r := range slices.Backward(all) { // the oldest first
		// An undecided run may be one that did not recover. Leaving it out would flatter the system.
		isDrawn := r.Verdict == results.StatusValid || r.Verdict == results.StatusInvalid ||
			r.Verdict == results.StatusUnknown
		if math.IsNaN(r.Value(m.Name)) || r.Uncounted || slices.Contains(r.Redefined, m.Name) || !isDrawn {
			continue
		}
		k := key{r.Configuration().String(), r.Hit}
		s := by[k]
		if s == nil {
			s = &Series{Configuration: r.Configuration(), Hit: k.hit}
			by[k] = s
			series = append(series, s)
		}
		s.add(r)
	}
	series = slices.DeleteFunc(series, func(s *Series) bool { return len(s.Points) < 2 })
	for _, s := range series {
		s.finish(m)
	}
	last := func(s *Series) time.Time {
		if n := len(s.Changes); n > 0 {
			return s.Points[s.Changes[n-1].At].Started
		}
		return time.Time{}
	}
	slices.SortStableFunc(series, func(a, b *Series) int {
		return cmp.Or(last(b).Compare(last(a)),
			cmp.Compare(a.Configuration.String(), b.Configuration.String()),
			cmp.Compare(b.Hit, a.Hit)) // the leader first
	})
	return series
}

// add adds a run to the point of its matrix, or as a point of its own.
func (s *Series) add(r *Run) {
	i := -1
	if r.Matrix != "" {
		i = slices.IndexFunc(s.Points, func(p Point) bool { return p.Runs[0].Matrix == r.Matrix })
	}
	if i < 0 {
		i = len(s.Points)
		s.Points = append(s.Points, Point{Started: r.Started, Verdict: r.Verdict})
	}
	s.Points[i].Runs = append(s.Points[i].Runs, r)
	s.Points[i].Verdict = s.Points[i].Verdict.Worst(r.Verdict)
}

func (s *Series) finish(m measure.Measure) {
	var values []float64
	var medians []measure.Reading
	for i := range s.Points {
		var of []measure.Reading
		for _, r := range s.Points[i].Runs {
			of = append(of, r.Reading(m))
		}
		s.Points[i].Median = measure.Median(of)
		values = append(values, s.Points[i].Median.Rank())
		medians = append(medians, s.Points[i].Median)
	}
	found := changes(values, seed.Stream(1, "changes of "+s.Configuration.String()))
	for i, at := range found {
		from := 0
		to := len(values)
		if i > 0 {
			from = found[i-1]
		}
		if i+1 < len(found) {
			to = found[i+1]
		}
		c := Change{At: at, Before: measure.Median(medians[from:at]), After: measure.Median(medians[at:to])}
		larger := float64(cmp.Compare(stats.MannWhitney(values[from:at], values[at:to]).U, float64((at-from)*(to-at))/2))
		c.Worse, c.Better = m.Worse(larger), m.Worse(-larger)
		if a, b := s.Points[at-1].Runs[0].Version, s.Points[at].Runs[0].Version; a != b {
			c.Versions = [2]string{a, b}
		}
		s.Changes = append(s.Changes, c)
	}
}
