package index

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// A Mark is a reading that is a lower bound or unclear. It leaves out the numbers that are unknown or infinite.
type Mark struct {
	State measure.State `json:"state"`
	Value *float64      `json:"value,omitempty"` // of an unclear reading
	Low   *float64      `json:"low,omitempty"`
	High  *float64      `json:"high,omitempty"`
}

// marksOf returns Metrics.Marks.
func marksOf(readings map[string]measure.Reading) map[string]Mark {
	var marks map[string]Mark
	for name, r := range readings {
		if r.State != measure.AtLeast && r.State != measure.Unclear {
			continue
		}
		if marks == nil {
			marks = map[string]Mark{}
		}
		marks[name] = Mark{r.State, finite(r.Rank()), finite(r.Low), finite(r.High)}
	}
	return marks
}

func (m Mark) reading() measure.Reading {
	unbounded := new(math.Inf(1))
	return measure.Reading{
		State: m.State, Value: *cmp.Or(m.Value, unbounded),
		Low: *cmp.Or(m.Low, new(math.NaN())), High: *cmp.Or(m.High, unbounded),
	}
}

// finite returns the number, or nil if JSON cannot hold it.
func finite(v float64) *float64 {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return nil
	}
	return &v
}

// Value returns the rank of the measure of that name: NaN where the run has none, +Inf where it is unbounded.
func (m *Metrics) Value(name string) float64 {
	if mark, ok := m.Marks[name]; ok {
		return mark.reading().Rank()
	}
	switch v, ok := m.Measures[name]; {
	case !ok && strings.HasPrefix(name, measure.MissedSLO): // the index of an earlier release has only its complement
		return 100 - m.Value("good operations"+strings.TrimPrefix(name, measure.MissedSLO))
	case !ok:
		return math.NaN()
	case v == nil:
		return math.Inf(1)
	default:
		return *v
	}
}

// Reading returns the run's reading of a measure without a selector. It is missing if the cell has no metrics.
func (c *Cell) Reading(of measure.Measure) measure.Reading {
	if c.Outcome == nil || c.Outcome.Metrics == nil {
		return of.ReadingOf(math.NaN())
	}
	m := c.Outcome.Metrics
	if mark, ok := m.Marks[of.Name]; ok {
		return mark.reading()
	}
	// The index of an earlier release has no marks, and may have the outage only in its findings.
	r := of.ReadingOf(m.Value(of.Name))
	if of.Name == measure.Outage && !r.HasValue() {
		r = of.ReadingOf(storedOutage(c.Findings()))
	}
	switch {
	case r.State == measure.AtLeast:
		r.Low = m.storedLowerBound(of.Name, c.Findings())
	case r.State == measure.Exact && slices.Contains(m.Uncertain, of.Name):
		r.State = measure.Unclear
		r.High = math.Inf(1)
	}
	return r
}

// storedOutage returns the value of the measure outage in the index of a release that lacked it.
func storedOutage(f results.Findings) float64 {
	switch {
	case f.EndsInOutage():
		return math.Inf(1)
	case f.LongestOutage() != nil:
		return f.LongestOutage().Length
	case f.Gap != nil:
		return f.Gap.Length
	}
	return math.NaN()
}

// storedLowerBound returns how long an unfinished outage had lasted, in an index without marks. It returns NaN for
// other measures.
func (m *Metrics) storedLowerBound(name string, f results.Findings) float64 {
	switch {
	case name == measure.Unavailability && m.Unavailability != nil:
		return *m.Unavailability
	case (name == measure.Outage || name == measure.PartOutage) && f.LongestOutage() != nil:
		return f.LongestOutage().Length
	}
	return math.NaN()
}
