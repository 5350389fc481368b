package gate

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// A test says how one measure of a configuration is compared.
type test struct {
	measure   measure.Measure
	minChange float64
	minAmount float64 // see compare.Gate
	named     bool    // --measure or a threshold names it
	isDefault bool    // it is gated even if nothing names it
	advisory  bool    // it is only reported
	// besideUnanswered: see compare.Gate.TestsUnanswered.
	besideUnanswered bool
	// ignoresGaps makes the measure 0 in a run without an outage. Without a fault, the longest gap is only noise.
	ignoresGaps bool
	// leaderHits keeps only the runs in which the leader was hit; see hidesFailover.
	leaderHits bool
}

// family returns the name of the tests that are corrected together: those of one measure, in all configurations. So a
// threshold takes no power from other measures, nor from the configurations that have its measure by default.
func (t test) family() compare.Family {
	if t.isDefault {
		return compare.Family("default " + t.measure.Name)
	}
	return compare.Family(t.measure.Name)
}

// title names the test for people.
func (t test) title() string { return t.titleWith(t.measure.Title()) }

func (t test) titleWith(measureTitle string) string {
	if t.leaderHits {
		return measureTitle + " (leader hit)"
	}
	return measureTitle
}

const medianLatency = "p50"

// reported are the measures that are advisory unless something gates them. A short burst of other work doubles p99.
var reported = []string{medianLatency, "p99", measure.Errors}

// medianLatencyMargin is by how many milliseconds the median latency of real runs must rise beyond the minimum change,
// unless something names it. Other work adds a few milliseconds, whatever the links' latency; see docs/reference/gate.md.
const medianLatencyMargin = 5

// minThroughputChange is the least change of a throughput that is gated by default. A closed loop runs as fast as the
// machine allows, which differs a little from night to night. Stored matrices may have a smaller default.
const minThroughputChange = 0.1

// defaultMeasures returns the names of the measures that a configuration with these runs is gated on by default.
func defaultMeasures(cell *matrix.Cell, runs []compare.Run) []string {
	if compare.HasWorkersAlone(runs) {
		return []string{measure.Stall}
	}
	names := []string{measure.Outage, measure.Errors, medianLatency}
	if conditions.IsClosedLoop(cell.Flags) {
		names = append(names, "throughput")
	}
	return names
}

// isOutage reports whether the name is one of the measure outage.
func isOutage(name string) bool {
	m, err := measure.Find(name)
	return err == nil && m.Name == measure.Outage
}

// isOfAnyClients reports whether the measure is a longest outage that counts even if only some clients had it.
func isOfAnyClients(m measure.Measure) bool {
	return m.Whole().Name == measure.Outage || m.Name == measure.PartOutage
}

func clientPolicy(run compare.Run) plan.Options { return plan.Options{Balance: run.Setup().Balance} }

// An origin is why a measure is tested.
type origin int

const (
	originNamed origin = iota // by --measure or a threshold
	originDefault
	originReported
)

// testsOf returns the tests of a cell with runs like these. Gated are the measures of --measure, or else those with
// thresholds and the default ones. A gate on the outage of pinned clients also has that of all clients.
func (c *comparer) testsOf(cell *matrix.Cell, runs []compare.Run, limits []measure.Threshold) (all []test, _ error) {
	named, defaults := c.gatedMeasures(cell, runs, limits)
	for from, names := range [][]string{originNamed: named, originDefault: defaults, originReported: reported} {
		for _, name := range names {
			if name == measure.Errors && origin(from) != originNamed {
				name = measure.Unanswered // only a user's own "errors" is shown as such
			}
			find := measure.FindStored
			if origin(from) == originNamed {
				find = measure.Find
			}
			m, err := find(name)
			if err != nil {
				return nil, err
			}
			if !slices.ContainsFunc(all, func(t test) bool { return t.measure.Name == m.Name }) {
				all = append(all, c.newTest(m, origin(from), defaults, cell))
			}
		}
	}
	return all, nil
}

// gatedMeasures returns the measures that something names, and those that are gated anyway.
func (c *comparer) gatedMeasures(
	cell *matrix.Cell, runs []compare.Run, limits []measure.Threshold,
) (named, defaults []string) {
	named = c.Measures
	if len(named) == 0 {
		defaults = defaultMeasures(cell, runs)
		for _, t := range limits {
			named = append(named, t.Measure.Title())
		}
	}
	// A pinned client is down for as long as its node, which hides a longer failover.
	isPinned := len(runs) > 0 && clientPolicy(runs[0]).Pinned()
	gatesOutage := slices.ContainsFunc(slices.Concat(named, defaults), isOutage)
	if isPinned && gatesOutage && hasFault(cell) {
		defaults = append(defaults, measure.Unavailability)
	}
	return named, defaults
}

func hasFault(cell *matrix.Cell) bool { return cell.Args.Fault != "none" }

// newTest returns the test of a measure, with its margins.
func (c *comparer) newTest(m measure.Measure, from origin, defaults []string, cell *matrix.Cell) test {
	hasDefaults := len(c.Measures) == 0
	t := test{measure: m, minChange: c.MinChange, named: from == originNamed}
	t.isDefault = slices.Contains(defaults, m.Name)
	t.advisory = !t.named && !t.isDefault
	t.ignoresGaps = hasDefaults && isOfAnyClients(m) && !hasFault(cell)
	if hasDefaults || m.ByLimit { // a few operations miss the SLO in any run
		t.minAmount = m.LeastChange
	}
	if t.named {
		return t
	}
	t.besideUnanswered = slices.Contains(defaults, measure.Errors)
	if m.Name == medianLatency && t.isDefault && !c.current.Simulated {
		t.minAmount = medianLatencyMargin
	}
	if m.IsThroughput() && !c.MinChangeGiven {
		t.minChange = max(t.minChange, minThroughputChange)
	}
	return t
}

// view returns the result with the values that the test compares.
func (t test) view(r *result) *result {
	if !t.leaderHits && !slices.ContainsFunc(r.runs, t.countsAsZero) {
		return r
	}
	view := *r // other series share r
	view.runs = slices.Clone(r.runs)
	if t.leaderHits {
		view.runs = slices.DeleteFunc(view.runs, t.hidesFailover)
		return &view
	}
	for i, run := range view.runs {
		if t.countsAsZero(run) {
			view.runs[i].Values = map[string]float64{t.measure.Name: 0}
			view.runs[i].Marked = nil
		}
	}
	return &view
}

// countsAsZero reports whether the run had only gaps that the test ignores, or nothing to recover from after the heal.
func (t test) countsAsZero(run compare.Run) bool {
	if _, measured := run.Values[t.measure.Name]; measured {
		return t.ignoresGaps && run.Findings.LongestOutage() == nil
	}
	_, ranksAsZero := run.Value(t.measure.Name)
	return ranksAsZero
}

// margin returns by how much a value must differ from the usual one to count as a change.
func (t test) margin(usual float64) float64 {
	if math.IsInf(usual, 0) {
		return 0
	}
	return usual*t.minChange + t.minAmount
}

// format formats a reading that the test compares.
func (t test) format(r measure.Reading) string {
	if t.ignoresGaps && r.Number() == 0 {
		return results.NoOutageText
	}
	return r.Text(t.measure.Unit)
}
