package gate

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A result is the runs of one configuration in one night.
type result struct {
	*index.Group
	night     *night
	shortName string     // for people; set only in the current night
	written   plan.Flags // the flags that its file sets, by today's names
	axes      []string   // what varies among the night's cells with the same four arguments, by today's names
	changes   []index.Change
	flags     plan.Flags // see recordedFlags
	// failed is set if a run failed a check or missed a threshold, and that was neither expected nor accepted.
	failed  bool
	starved bool // see dropStarved

	// load sets these.
	loaded     bool
	runs       []compare.Run
	outdated   bool // a run has older definitions, and no operations to compute its numbers again
	unreadable bool
}

// conclusiveResults returns those of a configuration's earlier results that have conclusive runs. A copy of a run, as
// in a shard and its merged matrix, is no further evidence.
func conclusiveResults(matches []*result) (all []*result) {
	type identity struct {
		seed    uint64
		started int64
	}
	seen := map[identity]bool{}
	for _, r := range matches {
		var fresh []*index.Cell
		for _, cell := range r.Cells {
			r.failed = r.failed || (cell.Worst() == results.StatusInvalid && !r.night.isAccepted())
			if !cell.Conclusive() {
				continue
			}
			if id := (identity{cell.Seed, cell.Outcome.Started.UnixNano()}); !seen[id] {
				fresh = append(fresh, cell)
				seen[id] = true
			}
		}
		if len(fresh) == 0 {
			continue
		}
		if len(all) > 0 && r.beganHistoryAfter(all[len(all)-1]) {
			all = nil
		}
		r.Cells, all = fresh, append(all, r)
	}
	return all
}

// beganHistoryAfter reports whether the result's own gate took it for a new configuration. 11a30fc6 did so after more
// kinds of edits, which nobody could therefore accept. Later releases count their new baselines in WithoutHistory.
// Up to b2770565, they also began one for each new version of a system.
func (r *result) beganHistoryAfter(previous *result) bool {
	a := previous.Cells[0]
	b := r.Cells[0]
	if r.night.Baseline == nil || len(r.changes) > 0 {
		return false
	}
	isEdited := a.Args != b.Args || !maps.EqualFunc(previous.written, r.written, slices.Equal)
	return a.Args.System != b.Args.System || (isEdited && r.night.Baseline.WithoutHistory == 0)
}

// wasPostponed reports whether the result's own gate kept it from beginning a baseline.
func (r *result) wasPostponed() bool {
	return r.night.Baseline != nil && slices.Contains(r.night.Baseline.Postponed, r.Name)
}

// leftUngated reports whether the result's own gate had the default measures of its release, and these lacked the
// test's. Nobody had to accept a change of that measure up to this result.
func (r *result) leftUngated(t test) bool {
	if !t.isDefault || len(r.changes) == 0 || len(r.night.Baseline.Measures) > 0 {
		return false
	}
	change := r.change(t)
	return change.Measure == "" || change.Advisory
}

// load reads the result's conclusive runs, once.
func (c *comparer) load(r *result) {
	if r.loaded {
		return
	}
	r.loaded = true
	for _, cell := range r.Cells {
		if !cell.Conclusive() {
			continue
		}
		dir := filepath.Join(r.night.dir, index.CellsDir, cell.Name)
		record, err := archive.Read(dir)
		if err == nil {
			err = r.add(dir, record)
		}
		if err != nil {
			c.note("Left out", dir+": "+err.Error())
			r.unreadable = true
		}
	}
}

func (r *result) add(dir string, record archive.Record) error {
	run, err := compare.FromRecord(dir, record)
	if err == nil {
		r.runs = append(r.runs, run)
		r.outdated = r.outdated || record.Outdated != nil
	}
	return err
}

// change returns what the night's own comparison found in the test. It is zero if the measure was not tested.
func (r *result) change(t test) (found index.Change) {
	name := r.testedName(t.measure)
	for _, c := range r.changes {
		switch {
		case measureName(c) != name:
		case c.LeaderHits == t.leaderHits:
			return c
		case t.leaderHits:
			found = inheritedByLeaderHits(c)
		}
	}
	return found
}

// testedName returns the name under which the night tested the measure. In place of outage, releases up to b2770565
// tested part outage by default, and the outage of all clients for --measure outage. Their states and references carry
// over, while the values come from the runs.
func (r *result) testedName(m measure.Measure) string {
	if m.Name != measure.Outage || len(r.changes) == 0 {
		return m.Name
	}
	names := []string{measure.Outage, measure.PartOutage}
	if len(r.night.Baseline.Measures) > 0 {
		names = append(names, measure.Unavailability)
	}
	for _, name := range names {
		if slices.ContainsFunc(r.changes, func(c index.Change) bool { return measureName(c) == name }) {
			return name
		}
	}
	return m.Name
}

// measureName returns the stable name of a change's measure. Older releases stored only the title, which was the name
// with one exception.
func measureName(c index.Change) string {
	if c.MeasureName == "" && c.Measure == "outage of all clients" {
		return measure.Unavailability
	}
	return cmp.Or(c.MeasureName, c.Measure)
}

// dropStarved removes the starved runs from an earlier result, and reports whether it had any.
func (r *result) dropStarved() bool {
	n := len(r.runs)
	r.runs = slices.DeleteFunc(r.runs, isStarved)
	r.starved = r.starved || len(r.runs) < n
	return r.starved
}

func isStarved(run compare.Run) bool { return run.Findings.Starved() }

// hasRegression reports whether the night flagged a gated measure. Nights of older releases have no state.
func (r *result) hasRegression() bool {
	return slices.ContainsFunc(r.changes, func(c index.Change) bool {
		return c.Regression && c.State == index.ChangeWorse
	})
}

// valuesOf returns the measure of the runs that have it.
func valuesOf(runs []compare.Run, m measure.Measure) (all []float64) {
	for i := range runs {
		if v, ok := runs[i].Values[m.Name]; ok {
			all = append(all, v)
		}
	}
	return all
}

func runsOf(all []*result) []compare.Run {
	lists := make([][]compare.Run, len(all))
	for i, r := range all {
		lists[i] = r.runs
	}
	return slices.Concat(lists...)
}

// latest returns the last n results, or all if there are fewer.
func latest(all []*result, n int) []*result { return all[max(0, len(all)-n):] }
