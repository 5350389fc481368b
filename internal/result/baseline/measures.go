package baseline

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/internal/result/conditions"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/matrix"
	"github.com/reckon-bench/reckon/results/measure"
)

// A test says how one measure of a configuration is compared.
type test struct {
	measure   measure.Measure
	minChange float64
	minAmount float64 // see compare.Gate
	advisory  bool
	byDefault bool // the configuration has neither --measure nor thresholds
	// secondary tests are corrected among themselves, so that they take no power from the others.
	secondary bool
	// ignoresGaps makes the measure 0 in a run without an outage. Without a fault, the longest gap is only noise.
	ignoresGaps bool
	// leaderHits keeps only the runs in which a random target was the leader.
	leaderHits bool
}

// title names the test for people.
func (t test) title() string {
	if t.leaderHits {
		return t.measure.Title() + " (leader hit)"
	}
	return t.measure.Title()
}

// alwaysTested are the measures that are secondary if nothing names them.
var alwaysTested = []string{"p99", measure.Unanswered}

// minThroughputChange is the least change of a throughput that is gated by default. A closed loop runs as fast as the
// machine allows, which differs a little from night to night.
const minThroughputChange = 0.1

// testsOf returns the tests of a cell. Gated are the measures of --measure, or else those with thresholds, or else the
// longest outage of any part, the errors, and the throughput of a closed loop.
func (c *comparer) testsOf(cell *matrix.Cell, thresholds []measure.Threshold) (all []test, _ error) {
	gated := c.Measures
	if len(gated) == 0 {
		for _, t := range thresholds {
			gated = append(gated, t.Measure.Title())
		}
	}
	byDefault := len(gated) == 0
	if byDefault {
		gated = []string{measure.PartOutage}
		if conditions.IsClosedLoop(cell.Flags) {
			gated = append(gated, "throughput")
		}
	}
	for i, name := range slices.Concat(gated, alwaysTested) {
		m, err := measure.Find(name)
		if err != nil {
			return nil, err
		}
		t := test{measure: m, minChange: c.MinChange, secondary: i >= len(gated), byDefault: byDefault}
		isDefaultShare := byDefault && m.Name == measure.Errors
		t.advisory = t.secondary && !isDefaultShare
		if isDefaultShare || m.ByLimit {
			t.minAmount = m.LeastChange
		}
		t.ignoresGaps = byDefault && name == measure.PartOutage && cell.Words.Fault == "none"
		if byDefault && name == "throughput" && !c.MinChangeGiven {
			t.minChange = max(t.minChange, minThroughputChange)
		}
		if !slices.ContainsFunc(all, func(other test) bool { return other.measure.Name == m.Name }) {
			all = append(all, t)
		}
	}
	return all, nil
}

// view returns the result with the values that the test compares.
func (t test) view(r *result) *result {
	if !t.leaderHits && !slices.ContainsFunc(r.runs, t.countsAsZero) {
		return r
	}
	view := *r // other series share r
	view.runs = slices.Clone(r.runs)
	if t.leaderHits {
		view.runs = slices.DeleteFunc(view.runs, sparedLeader)
		return &view
	}
	for i, run := range view.runs {
		if t.countsAsZero(run) {
			view.runs[i].Values = map[string]float64{t.measure.Name: 0}
			view.runs[i].Uncertain = nil
		}
	}
	return &view
}

// countsAsZero reports whether the run had only gaps that the test ignores, or nothing to recover from after the heal.
func (t test) countsAsZero(run compare.Run) bool {
	if _, measured := run.Values[t.measure.Name]; measured {
		return t.ignoresGaps && run.Findings.Away() == nil
	}
	ttr, hadFault := run.Values[measure.TimeToRecover]
	return t.measure.Name == measure.AfterHeal && hadFault && !math.IsInf(ttr, 1)
}

// margin returns by how much a value must differ from the usual one to count as a change.
func (t test) margin(usual float64) float64 {
	if math.IsInf(usual, 0) {
		return 0
	}
	return usual*t.minChange + t.minAmount
}

// format formats a value that the test compares.
func (t test) format(v float64) string {
	if t.ignoresGaps && v == 0 {
		return results.NoOutageText
	}
	return t.measure.Format(v)
}
