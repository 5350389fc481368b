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
	faulted     bool                   // some run of the matrix had a fault
	sliced      map[runMeasure]float64 // nil if the index has the measure
	omitted     map[runMeasure]float64 // the unanswered percentage of a latency's operations, if the index lacks it
	keepsOwnSLO bool                   // it depends on the SLO, and a threshold judged it
	commonSLO   float64                // in milliseconds; 0 if the runs' own limits apply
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
	atLeastMark = "≥"
	gapMark     = "*"
	partialMark = "§" // only some clients had it
)

// wholeRunMark marks the value of a whole run without a fault, in the column of a phase.
const wholeRunMark = "‡"

// uncertainMark marks a downtime that unclear gaps may make longer.
const uncertainMark = "?"

// A value is a measure of one run.
type value struct {
	run       *index.Cell
	number    float64
	atLeast   bool // it is an outage that had not ended
	isGap     bool // it is the longest gap, as the run had no certain outage
	isPartial bool // it is an outage of only some clients
}

// Value returns the run's number: NaN if it has none, and +Inf if it is unbounded.
func (m Measure) Value(c *index.Cell) float64 { return m.shownFor(c).ownValue(c) }

// shownFor returns the measure that is shown for the run: m itself, or without a fault, that of the whole run.
func (m Measure) shownFor(c *index.Cell) Measure {
	if m.faulted && math.IsNaN(m.ownValue(c)) {
		m.Measure, _ = plotspec.WholeRun(m.Measure, c.Args.Fault)
	}
	return m
}

func (m Measure) ownValue(c *index.Cell) float64 {
	switch {
	case lacksMetrics(c):
		return math.NaN()
	case m.Name == measure.Outage: // the index of an earlier release has it only in its findings
		return headlineOutage(c).number
	case m.commonSLO > 0 && ownSLO(c) != m.commonSLO:
		if number, ok := c.Outcome.AtCommonSLO[m.Name]; ok {
			return number
		}
		return math.NaN()
	case m.sliced != nil:
		return m.sliced[runMeasure{c, m.Name}]
	}
	return c.Outcome.Metrics.Value(m.Name)
}

// isPartialDowntime reports whether some clients were spared a part of a downtime of ms. Only the outages that had not
// ended decide an unbounded one.
func isPartialDowntime(f results.Findings, ms float64) bool {
	outages := f.ClientOutages()
	if math.IsInf(ms, 1) {
		lastedForAll := func(d results.Downtime) bool { return d.Lasted && d.Scope == results.OfAll }
		return len(outages) > 0 && !slices.ContainsFunc(outages, lastedForAll)
	}
	return ms > 0 && slices.ContainsFunc(outages, func(d results.Downtime) bool { return d.Scope != results.OfAll })
}

func headlineOutage(c *index.Cell) value {
	switch f := c.Findings(); {
	case f.Away() != nil:
		d := f.Away()
		return value{run: c, number: d.Length, atLeast: f.EndsInOutage(), isPartial: d.Scope != results.OfAll}
	case f.Gap != nil && !lacksMetrics(c):
		return value{run: c, number: f.Gap.Length, isGap: true}
	}
	return value{run: c, number: math.NaN()}
}

func (m Measure) valueOf(c *index.Cell) value {
	if m.Name == measure.Outage {
		return headlineOutage(c)
	}
	v := value{run: c, number: m.Value(c)}
	if m.IsDowntime {
		v.isPartial = isPartialDowntime(c.Findings(), v.number)
	}
	if math.IsNaN(v.number) || (m.Name != measure.PartOutage && m.Name != measure.Unavailability) {
		return v
	}
	ofAll := *cmp.Or(c.Outcome.Metrics.Unavailability, &v.number)
	for _, d := range c.Findings().ClientOutages() {
		// For a store with local reads, the outage of all clients is that of their writes.
		isOfAll := d.Scope == results.OfAll && (d.Kind == "" || d.Length == ofAll)
		if isOfAll || m.Name == measure.PartOutage {
			if v.atLeast = math.IsInf(v.number, 1); v.atLeast {
				v.number = d.Length
			}
			v.isPartial = d.Scope != results.OfAll
			return v
		}
	}
	if v.isGap = true; math.IsInf(v.number, 1) {
		v.number = ofAll
	}
	return v
}

// isUneventful reports whether the run certainly had no outage, and kept its leader. Its gap then says nothing.
func (v value) isUneventful() bool {
	return v.isGap && !v.run.Findings().MayHideOutage() && v.run.Outcome.Metrics.LeaderChanges == 0
}

func (m Measure) format(v value) string {
	if v.isPartial {
		return m.formatNumber(v) + partialMark
	}
	return m.formatNumber(v)
}

func (m Measure) formatNumber(v value) string {
	switch {
	case v.atLeast:
		return atLeastMark + " " + m.Format(v.number)
	case v.isGap:
		return m.Format(v.number) + gapMark
	case math.IsInf(v.number, 1) && m.Quantity == "time": // it had not ended when the load did
		return "not over"
	}
	return m.Format(v.number)
}

// Text returns the measure of one run, also of an inconclusive one. It returns "" if the run has none.
func (m Measure) Text(c *index.Cell) string { return m.median([]*index.Cell{c}).Text }

// Describe is like Text, but needs no legend for a gap or a partial outage.
func (m Measure) Describe(c *index.Cell) string {
	if v := m.valueOf(c); v.isGap {
		return c.Findings().NoOutage() + " (gap " + m.Format(v.number) + ")"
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

// lacksOutage reports whether the value stands for a run without an outage.
func (m Measure) lacksOutage(v value) bool {
	return v.isGap || (v.number == 0 && m.IsDowntime)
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
			e.Values = append(e.Values, 0)
		case !math.IsNaN(v.number):
			values = append(values, v)
			e.Values = append(e.Values, v.number)
		}
	}
	if len(values) == 0 {
		return e
	}
	values, unclear := m.withOutages(values)
	slices.SortStableFunc(values, func(a, b value) int { return cmp.Compare(a.number, b.number) })
	n := len(values)
	low, below, middle, high := values[0], values[(n-1)/2], values[n/2], values[n-1]
	middle.number = (below.number + middle.number) / 2
	middle.atLeast = below.atLeast || middle.atLeast
	middle.isPartial = below.isPartial && middle.isPartial
	e.Text = results.NoOutageText
	e.MedianRun = middle.run
	e.WorstRun = high.run
	if !slices.ContainsFunc(values, func(v value) bool { return !v.isUneventful() }) {
		return e
	}
	e.Median = middle.number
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

// marks returns the marks that any of the runs needs: for an uncertain downtime, for a latency that leaves out many
// operations, and for the value of a whole run in place of a phase.
func (m Measure) marks(runs []*index.Cell) string {
	var uncertain, omits, wholeRun string
	for _, c := range runs {
		shown := m.shownFor(c)
		if m.OmitsUnanswered && !lacksMetrics(c) {
			percent, isOwn := m.omitted[runMeasure{c, shown.Name}]
			if !isOwn {
				percent = c.Outcome.Metrics.Value(shown.ErrorsInPhase())
			}
			omits = cmp.Or(omits, measure.OmissionMark(percent))
		}
		if !lacksMetrics(c) && slices.Contains(c.Outcome.Metrics.Uncertain, shown.Name) {
			uncertain = uncertainMark
		}
		if shown.Name != m.Name {
			wholeRun = wholeRunMark
		}
	}
	return uncertain + omits + wholeRun
}
