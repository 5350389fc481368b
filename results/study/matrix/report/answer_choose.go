package report

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// The measures that show whether or not the file names them.
var (
	// violations show their total if any run has one.
	violations = []string{"lost writes", "stale reads", "ended leases", "damaged files"}
	// ofApplication show if any run has them.
	ofApplication = []string{
		"app outage", "instance outage", "app no leader", "app two leaders", "app unregistered", appExits,
	}
)

const appExits = "app exits"

// Stall names the workers' longest stall.
const Stall = "stall"

// optionalMeasures has the measures that a narrow terminal leaves out, in that order.
var optionalMeasures = []string{
	plotspec.Throughput, measure.LeaderChanges, measure.Downtime, measure.PassedPasses, measure.Errors,
	measure.MissedSLO,
}

// A chooser collects the measures of a table.
type chooser struct {
	cells  []*index.Cell // those with metrics
	dir    string
	chosen []Measure
	// outcomes are read on first use.
	outcomes map[*index.Cell]*measure.Outcome
}

// chooseMeasures returns the measures that the figures, the thresholds and the gate name, and then those of every
// table. Those of an application and the violations follow. It also returns the SLO by which they judge the runs.
func chooseMeasures(x *index.Index, figures []plotspec.Spec, dir string) ([]Measure, SLO) {
	ch := &chooser{dir: dir, cells: slices.DeleteFunc(slices.Clone(x.Cells), lacksMetrics)}
	for _, f := range figures {
		ch.addFigure(f)
	}
	for _, c := range x.Cells {
		for _, limit := range c.Limits() {
			ch.addColumn(Measure{Measure: limit.Measure, keepsOwnSLO: dependsOnSLO(limit.Measure)})
		}
	}
	if x.Baseline != nil {
		ch.addNamed(x.Baseline.Measures...)
	}
	named := len(ch.chosen)
	ch.addNamed(measure.Outage)
	if hidesOutageOfAll(x.Cells) {
		ch.addNamed(measure.OutageOfAll)
	}
	ch.addNamed(measure.Downtime, measure.LeaderChanges, measure.Unanswered, measure.MissedSLO)
	ch.addNamed("p50", "p99", plotspec.Throughput, measure.PassedPasses, Stall)
	closedLoop := slices.ContainsFunc(x.Cells, isClosedLoop)
	for i := named; i < len(ch.chosen); i++ {
		m := &ch.chosen[i]
		m.Optional = slices.Contains(optionalMeasures, m.Called()) && !(closedLoop && m.Name == plotspec.Throughput)
	}
	ch.addNamed(ofApplication...)
	for _, name := range violations {
		if ch.anyRunHas(name) {
			ch.addNamed(name)
		}
	}
	ch.joinLatencies()
	slo := shareSLO(x, ch.chosen, dir)
	return withSLO(ch.chosen, slo), slo
}

// hidesOutageOfAll reports whether a run had an outage of all clients, but its headline has a longer one of some.
func hidesOutageOfAll(runs []*index.Cell) bool {
	isOfAll := func(d results.Downtime) bool { return d.Scope == results.OfAll }
	return slices.ContainsFunc(runs, func(c *index.Cell) bool {
		return IsDrawn(c) && isLongestPartial(c.Findings()) && slices.ContainsFunc(c.Findings().ClientOutages(), isOfAll)
	})
}

// isMainLatency reports whether the measure is p50, p99 or a quantile between them.
func isMainLatency(m Measure) bool {
	return slices.Contains([]string{"p50", "p90", "p95", "p99"}, m.Name)
}

// joinLatencies moves the main latencies, in order, to where the first of them is.
func (ch *chooser) joinLatencies() {
	first := slices.IndexFunc(ch.chosen, isMainLatency)
	latencies := slices.DeleteFunc(slices.Clone(ch.chosen), func(m Measure) bool { return !isMainLatency(m) })
	slices.SortFunc(latencies, func(a, b Measure) int { return cmp.Compare(a.Name, b.Name) })
	ch.chosen = slices.Insert(slices.DeleteFunc(ch.chosen, isMainLatency), first, latencies...)
}

// withSLO returns the measures as judged by the SLO. A threshold judged each run by its own, so its measure keeps a
// separate column if those differ.
func withSLO(chosen []Measure, slo SLO) (all []Measure) {
	for _, m := range chosen {
		switch {
		case !slo.replacesOwn():
			m.keepsOwnSLO = false
		case m.keepsOwnSLO:
			m.Heading += " (own SLO)"
		case dependsOnSLO(m.Measure):
			m.commonSLO = slo.Common()
			m.Heading = plotspec.WithSLO(m.Heading, m.commonSLO)
		}
		if !slices.ContainsFunc(all, m.isSame) {
			all = append(all, m)
		}
	}
	return all
}

func lacksMetrics(c *index.Cell) bool {
	return c.State != index.Finished || c.Outcome == nil || c.Outcome.Metrics == nil
}

func isClosedLoop(c *index.Cell) bool { return conditions.IsClosedLoop(c.Flags) }

func (ch *chooser) anyRunHas(violation string) bool {
	return slices.ContainsFunc(ch.cells, func(c *index.Cell) bool { return c.Outcome.Metrics.Value(violation) > 0 })
}

func (ch *chooser) addFigure(f plotspec.Spec) {
	showsLatencies := func(p plotspec.Panel) bool { return p.Kind == plotspec.CDF && len(p.Measures) == 0 }
	if slices.ContainsFunc(f.Panels, showsLatencies) {
		ch.addNamed("p50", "p99")
	}
	for _, m := range f.Measures() {
		if label := f.SliceAxis(); label != "" {
			ch.addSlices(m, label)
		} else {
			ch.add(m, "")
		}
	}
	if f.Has(plotspec.Verification) {
		ch.addNamed("failed passes", "incomplete passes", "damaged files")
	}
}

// maxSliceColumns is the largest number of regions or clients that each get a column.
const maxSliceColumns = 6

// addSlices adds the measure of each region or client, or else of the worst. Nodes get no columns of their own, because
// their roles differ between repeats.
func (ch *chooser) addSlices(m measure.Measure, label results.SliceLabel) {
	names := measure.SliceNames{}
	for _, c := range ch.cells {
		names.AddRecorded(ch.readOutcomes()[c].Slices)
	}
	all := names[string(label)]
	if label == results.ByNode || len(all) > maxSliceColumns {
		all = []string{"*"}
	}
	for _, name := range all {
		if sliced, err := m.Select(measure.Selector{Label: label, Name: name}); err == nil { // the file was checked
			ch.add(sliced, headingOf(m)+", "+strings.Replace(name, "*", "worst "+string(label), 1))
		}
	}
}

// readOutcomes returns the numbers of each run. They are zero if it cannot be read, so that it lacks all measures.
func (ch *chooser) readOutcomes() map[*index.Cell]*measure.Outcome {
	if ch.outcomes != nil {
		return ch.outcomes
	}
	var dirs []string
	ch.outcomes = map[*index.Cell]*measure.Outcome{}
	for _, c := range ch.cells {
		if ch.outcomes[c] = new(measure.Outcome); ch.dir != "" {
			dirs = append(dirs, filepath.Join(ch.dir, index.CellsDir, c.Name))
		}
	}
	outcomeOf := func(_ string, r archive.Record, _ error) *measure.Outcome { return new(r.Summary.Outcome) }
	for i, o := range archive.Each(dirs, outcomeOf) {
		ch.outcomes[ch.cells[i]] = o
	}
	return ch.outcomes
}

func (ch *chooser) addNamed(names ...string) {
	for _, name := range names {
		if m, err := measure.Find(name); err == nil { // an index may name a measure of another version
			ch.add(m, "")
		}
	}
}

func (ch *chooser) add(m measure.Measure, heading string) {
	ch.addColumn(Measure{Measure: m, Heading: heading})
}

// addColumn adds the measure unless it is there. An empty heading stands for its usual one.
func (ch *chooser) addColumn(m Measure) {
	if slices.ContainsFunc(ch.chosen, m.isSame) {
		return
	}
	m.Heading = cmp.Or(m.Heading, headingOf(m.Measure))
	m.isViolation = slices.Contains(violations, m.Name) && ch.anyRunHas(m.Name)
	if m.IsSliced() {
		m.sliced = map[runMeasure]measure.Reading{}
		for c, outcome := range ch.readOutcomes() {
			whole, _ := plotspec.WholeRun(m.Measure, c.Args.Fault)
			m.sliced[runMeasure{c, m.Name}] = m.Read(*outcome)
			m.sliced[runMeasure{c, whole.Name}] = whole.Read(*outcome)
		}
	}
	if m.OmitsUnanswered && (m.IsSliced() || m.IsOfOneKind()) {
		m.omitted = map[runMeasure]float64{}
		for c, outcome := range ch.readOutcomes() {
			if outcome.Answers.All != nil { // else the run could not be read
				whole, _ := plotspec.WholeRun(m.Measure, c.Args.Fault)
				m.omitted[runMeasure{c, m.Name}] = 100 * m.UnansweredShare(*outcome)
				m.omitted[runMeasure{c, whole.Name}] = 100 * whole.UnansweredShare(*outcome)
			}
		}
	}
	ch.chosen = append(ch.chosen, m)
}

// headingOf returns the measure's printed label. Latencies have many columns, and so their short names.
func headingOf(m measure.Measure) string {
	if m.IsLatencyOfOps() {
		return m.Called()
	}
	return m.Printed
}
