package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A Measure is one that a table shows.
type Measure struct {
	measure.Measure
	Heading     string
	Optional    bool // a terminal may leave it out
	isViolation bool
	faulted     bool                           // some run of the matrix had a fault
	sliced      map[runMeasure]measure.Reading // nil if the index has the measure
	omitted     map[runMeasure]float64         // a latency's unanswered percentage, if the index lacks it
	keepsOwnSLO bool                           // it depends on the SLO, and a threshold judged it
	commonSLO   float64                        // in milliseconds; 0 if the runs' own limits apply
}

// A runMeasure names one value of one run.
type runMeasure struct {
	run  *index.Cell
	name string
}

// isSame reports whether both would show the same numbers.
func (m Measure) isSame(other Measure) bool {
	return m.Name == other.Name && m.keepsOwnSLO == other.keepsOwnSLO
}

// The marks of an outage's length.
const (
	gapMark     = "*"
	partialMark = "§" // only some clients had it
)

// wholeRunMark marks the value of a whole run without a fault, in the column of a phase.
const wholeRunMark = "‡"

// A value is a measure of one run.
type value struct {
	measure.Reading
	run       *index.Cell
	isGap     bool // it is the longest gap, as the run had no certain outage
	isPartial bool // it is an outage of only some clients
}

// Reading returns the reading that the table shows for the run.
func (m Measure) Reading(c *index.Cell) measure.Reading { return m.shownFor(c).ownReading(c) }

// shownFor returns the measure that is shown for the run: m itself, or without a fault, that of the whole run.
func (m Measure) shownFor(c *index.Cell) Measure {
	if m.faulted && !m.ownReading(c).HasValue() {
		m.Measure, _ = plotspec.WholeRun(m.Measure, c.Args.Fault)
	}
	return m
}

func (m Measure) ownReading(c *index.Cell) measure.Reading {
	switch {
	case lacksMetrics(c):
		return measure.Reading{}
	case m.commonSLO > 0 && ownSLO(c) != m.commonSLO:
		return c.Outcome.AtCommonSLO[m.Name]
	case m.sliced != nil:
		return m.sliced[runMeasure{c, m.Name}]
	}
	return c.Reading(m.Measure)
}

// isPartialDowntime reports whether some clients were spared a part of a downtime. Only the outages that had not ended
// decide an unfinished one.
func isPartialDowntime(f results.Findings, r measure.Reading) bool {
	outages := f.ClientOutages()
	if r.State == measure.AtLeast {
		lastedForAll := func(d results.Downtime) bool { return d.Lasted && d.Scope == results.OfAll }
		return f.EndsInOutage() && !slices.ContainsFunc(outages, lastedForAll)
	}
	return r.Value > 0 && slices.ContainsFunc(outages, func(d results.Downtime) bool { return d.Scope != results.OfAll })
}

// isLongestPartial reports whether only some clients had the run's longest outage.
func isLongestPartial(f results.Findings) bool {
	return f.LongestOutage() != nil && f.LongestOutage().Scope != results.OfAll
}

// valueOf returns the run's reading, and who had the outage that it measures.
func (m Measure) valueOf(c *index.Cell) value {
	v := value{Reading: m.Reading(c), run: c}
	if !v.HasValue() {
		return v
	}
	switch f := c.Findings(); {
	case m.IsDowntime:
		v.isPartial = isPartialDowntime(f, v.Reading)
	case m.Name == measure.Outage, m.Name == measure.PartOutage:
		v.isGap = f.LongestOutage() == nil
		v.isPartial = isLongestPartial(f)
	case m.Name == measure.Unavailability:
		// For a store with local reads, the outage of all clients is that of their writes.
		isOfAll := func(d results.Downtime) bool {
			return d.Scope == results.OfAll && (d.Kind == "" || d.Length == v.Shown())
		}
		v.isGap = !slices.ContainsFunc(f.ClientOutages(), isOfAll)
	}
	return v
}

// isUneventful reports whether the run certainly had no outage, and kept its leader. Its gap then says nothing.
func (v value) isUneventful() bool {
	isCertain := v.State == measure.Exact && v.isGap && !v.run.Findings().MayHideOutage()
	return isCertain && v.run.Outcome.Metrics.LeaderChanges == 0
}

func (m Measure) format(v value) string {
	switch {
	case v.isPartial:
		return v.Text(m.Unit) + partialMark
	case v.isGap:
		return v.Text(m.Unit) + gapMark
	}
	return v.Text(m.Unit)
}

// Text returns the measure of one run, also of an inconclusive one. It returns "" if the run has none.
func (m Measure) Text(c *index.Cell) string { return m.median([]*index.Cell{c}).Text }

// Describe is like Text, but needs no legend for a gap or a partial outage.
func (m Measure) Describe(c *index.Cell) string {
	if v := m.valueOf(c); v.isGap {
		return c.Findings().NoOutage() + " (gap " + v.Text(m.Unit) + ")"
	}
	return strings.Replace(m.Text(c), partialMark, " for some clients", 1)
}

// Summarize returns the entry of the runs of a row or a configuration.
func (m Measure) Summarize(g *index.Group) Entry {
	if m.Name == measure.PassedPasses && !math.IsNaN(g.Total(m.Name)) {
		n := Passes(g)
		return Entry{Text: human.Count(n.Passed) + " of " + human.Count(n.Passed+n.Failed+n.Damaged+n.Incomplete)}
	}
	if !m.isViolation && m.Name != appExits {
		return m.median(slices.DeleteFunc(slices.Clone(g.Cells), func(c *index.Cell) bool { return !IsDrawn(c) }))
	}
	switch total := g.Total(m.Name); { // a median would hide what happened in one repeat
	case math.IsNaN(total):
		return Entry{}
	case len(g.Cells) > 1 && total > 0:
		return Entry{Text: human.Number(total) + " in total"}
	default:
		return Entry{Text: human.Number(total)}
	}
}

// Passes adds up the workers' passes in all runs of a configuration.
func Passes(g *index.Group) results.PassOutcomes {
	total := func(outcome string) int {
		if n := g.Total(outcome + " passes"); n > 0 { // it may be NaN
			return int(n)
		}
		return 0
	}
	return results.PassOutcomes{
		Passed: total("passed"), Failed: total("failed"), Damaged: total("damaged"), Incomplete: total("incomplete"),
	}
}

// lacksOutage reports whether the value stands for a run without an outage. A run whose service was still down when the
// load ended had one.
func (m Measure) lacksOutage(v value) bool {
	return v.State != measure.AtLeast && (v.isGap || (v.Value == 0 && m.IsDowntime))
}

// withOutages returns the values of the runs that had an outage or a failover, and counts the others with unclear gaps.
// A failover counts even if it was too short for an outage, or the longest would stand for all. Without any outage, it
// returns all values.
func (m Measure) withOutages(values []value) (kept []value, unclear int) {
	if !slices.ContainsFunc(values, func(v value) bool { return !m.lacksOutage(v) }) {
		return values, 0
	}
	for _, v := range values {
		isFailover := v.isGap && v.run.Outcome.Metrics.LeaderChanges > 0
		switch {
		case isFailover || !m.lacksOutage(v):
			kept = append(kept, v)
		case v.isGap && !v.isUneventful():
			unclear++
		}
	}
	return kept, unclear
}

// median returns the median of those runs that have a value. If only some had an outage, it is the median of those,
// because that of all would hide them.
func (m Measure) median(runs []*index.Cell) (e Entry) {
	var values []value
	for _, c := range runs {
		switch v := m.valueOf(c); {
		case v.isUneventful():
			values = append(values, v)
			e.Readings = append(e.Readings, m.ReadingOf(0))
		case v.HasValue():
			values = append(values, v)
			e.Readings = append(e.Readings, v.Reading)
		}
	}
	if len(values) == 0 {
		return e
	}
	values, unclear := m.withOutages(values)
	slices.SortStableFunc(values, func(a, b value) int { return a.Compare(b.Reading) })
	n := len(values)
	low := values[0]
	below := values[(n-1)/2]
	middle := values[n/2]
	high := values[n-1]
	var readings []measure.Reading
	for _, v := range values {
		readings = append(readings, v.Reading)
	}
	middle.Reading = measure.Median(readings)
	middle.isPartial = below.isPartial && middle.isPartial
	e.Text = results.NoOutageText
	e.Median = m.ReadingOf(0)
	e.MedianRun = middle.run
	e.WorstRun = high.run
	if !slices.ContainsFunc(values, func(v value) bool { return !v.isUneventful() }) {
		return e
	}
	e.Median = middle.Reading
	e.Text = m.format(middle) + m.marks(runs)
	if n < len(runs) {
		e.Text += " in " + human.Count(n) + " of " + human.Count(len(runs))
	}
	if unclear > 0 {
		e.Text += ", " + human.Count(unclear) + " not clear"
	}
	if m.format(low) != m.format(high) {
		e.Range = m.format(low) + rangeSeparator + m.format(high)
	}
	if m.Higher {
		e.WorstRun = low.run
	}
	return e
}

// marks returns the marks that any of the runs needs: for a latency that leaves out many operations, and for the value
// of a whole run in place of a phase.
func (m Measure) marks(runs []*index.Cell) string {
	var omits, wholeRun string
	for _, c := range runs {
		shown := m.shownFor(c)
		if m.OmitsUnanswered && !lacksMetrics(c) {
			percent, isOwn := m.omitted[runMeasure{c, shown.Name}]
			if !isOwn {
				percent = c.Outcome.Metrics.Value(shown.ErrorsInPhase())
			}
			omits = cmp.Or(omits, measure.OmissionMark(percent))
		}
		if shown.Name != m.Name {
			wholeRun = wholeRunMark
		}
	}
	return omits + wholeRun
}
