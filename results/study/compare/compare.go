// Package compare compares the recorded runs of two sides: the difference of each measure with its
// interval, whether it is significant, and how small a difference the runs could have shown.
//
//	a, err := compare.Load([]string{"runs/a"})
//	b, err := compare.Load([]string{"runs/b"})
//	c, err := compare.Compare(a, b, force)
//	c.Text(os.Stdout)
//	err = c.Write("runs/comparison")       // text and tables
//
// It reads plan.json and summary.json; where the numbers in summary.json are by other definitions
// than those of now, it makes them again from the record. It refuses to count inconclusive runs, to
// compare plans that differ in more than the one thing compared, and to give an interval where
// there are too few repeats for one. The same runs give the same numbers. WriteFigures draws a
// comparison.
package compare

import (
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Compare compares the sides. Unless forced, it refuses sides whose plans differ in more than one
// thing. The error is an ErrNoResult where a side has no conclusive run.
//
// P is corrected within each family of measures. Without primary measures, those of the time before
// the fault are one, the controls, and all others the other; else the primary ones are a family, and
// all others are secondary. Any measure may be primary; of the others, those of measure.Compared are tested.
func Compare(a, b Side, force bool, primary ...measure.Measure) (*Comparison, error) {
	c, err := match(a, b, force)
	if err == nil {
		c.computeResults(primary)
		c.noteRedefined()
		c.hideOutages(primary)
		if c.mostRunsNeeded(Primary) > 0 {
			c.WarningKinds = append(c.WarningKinds, results.WarnFewRepeats)
		}
	}
	return c, err
}

// match finds what the two sides have in common and where they differ, before any measure is compared.
func match(a, b Side, force bool) (*Comparison, error) {
	if err := checkDisjoint(a, b); err != nil {
		return nil, err
	}
	if len(a.Runs) == 0 {
		return nil, ErrNoResult{Side: "A", Left: a.Left}
	}
	if len(b.Runs) == 0 {
		return nil, noResultOfB(a, b)
	}
	a.excluded, b.excluded = nameExcluded(a, b)
	named := nameAxes(slices.Concat(a.Runs, b.Runs))
	a.Runs, b.Runs = named[:len(a.Runs)], named[len(a.Runs):]
	p := pair(a.Runs, b.Runs)
	if whole := pair(a.allRuns(), b.allRuns()); whole.checkComparable() == nil && len(whole.cells) >= len(p.cells) {
		p = whole // it knows the cells that have lost all their runs
	}
	if err := p.checkComparable(); err != nil && !force {
		return nil, err
	}
	c := &Comparison{A: account(a), B: account(b), Differ: slices.Concat(p.compared, p.mixed), Level: stats.Level}
	c.aliases = p.aliases
	c.labelSides()
	var lone []*Cell
	c.Cells, lone = p.cellsOf(a, b)
	c.Axes = p.cells
	if len(c.Cells) == 0 {
		return nil, errors.New("compare: A and B have no cell in common")
	}
	for _, cell := range lone {
		if len(cell.Runs[0])+len(cell.Runs[1]) > 0 {
			c.Notes = append(c.Notes, fmt.Sprintf("only one side has runs of %s: left out", cell.Title()))
		}
	}
	c.Violations = c.violations(lone)
	c.Undecided = c.undecidedReasons(lone, force)
	c.noteSimulated(a.Runs, b.Runs)
	if slices.ContainsFunc(named, func(r Run) bool { return r.Conditions().ClosedLoop }) {
		c.Notes = append(c.Notes, "a closed loop hides latency: it sends next to nothing while the store is stalled")
	}
	var pairs [][][]Run
	for _, cell := range c.Cells {
		pairs = append(pairs, cell.Runs[:])
	}
	if warning := conditions.Warning(true, pairs...); warning != "" {
		c.Notes = append(c.Notes, "warning: "+warning)
	}
	c.noteVersions(a.Runs, b.Runs)
	c.noteWhere(a.Runs, b.Runs)
	c.noteFindings(a.Runs, b.Runs)
	return c, nil
}

// nameAxes returns the runs with the axes on which they are paired. pair folds what configuration files set.
func nameAxes(runs []Run) []Run { return alignCongestionControls(nameFiles(runs, false)) }

// nameExcluded returns the excluded runs of both sides, with axes like those of the others.
func nameExcluded(a, b Side) (ofA, ofB []Run) {
	named := nameAxes(slices.Concat(a.Runs, b.Runs, a.excluded, b.excluded))[len(a.Runs)+len(b.Runs):]
	return named[:len(a.excluded)], named[len(a.excluded):]
}

func (s Side) allRuns() []Run { return slices.Concat(s.Runs, s.excluded) }

// noResultOfB returns the error for a side B without a conclusive run, with what its runs show all the same.
func noResultOfB(a, b Side) ErrNoResult {
	runs := (&Cell{Runs: [2][]Run{a.Runs}, excluded: [2][]Run{a.excluded, b.excluded}}).judgedRuns()
	isOnlyBInvalid := account(a).noneInvalid() && account(b).excludedInvalid() > 0
	return ErrNoResult{
		Side: "B", Left: b.Left,
		Violates:  isOnlyBInvalid || len(worseChecks(runs, 1)) > 0,
		Undecided: tallyOf(runs, isUndecided).isWorse(1),
	}
}

// ErrNoResult reports that none of a side's runs is conclusive.
type ErrNoResult struct {
	Side string
	Left []Left
	// Violates: the side is B, and it violates guarantees that A keeps.
	Violates bool
	// Undecided: the side is B, and its runs are undecided more often than those of A.
	Undecided bool
}

func (e ErrNoResult) Error() string {
	var s strings.Builder
	s.WriteString(fmt.Sprintf("compare: %s has no conclusive run", e.Side))
	for _, l := range e.Left {
		s.WriteString(fmt.Sprintf("\n  %s: %s", l.Dir, l.Why))
	}
	return s.String()
}

// checkDisjoint returns an error if a run is on both sides.
func checkDisjoint(a, b Side) error {
	isInA := map[string]bool{}
	for _, r := range a.Runs {
		isInA[r.Dir] = true
	}
	for _, r := range b.Runs {
		if isInA[r.Dir] {
			return fmt.Errorf("compare: %s is on both sides", r.Dir)
		}
	}
	return nil
}

// account returns which of the side's runs count, and how.
func account(s Side) RunCounts {
	a := RunCounts{Runs: len(s.Runs), Left: append([]Left{}, s.Left...), Invalid: []string{}, Unknown: []string{}}
	for _, r := range s.Runs {
		switch r.Verdict {
		case results.StatusInvalid:
			a.Invalid = append(a.Invalid, r.Dir)
		case results.StatusValid:
		default:
			a.Unknown = append(a.Unknown, r.Dir)
		}
	}
	return a
}

// labelSides names each side after the value in which they differ, or A and B if there is no single such value.
func (c *Comparison) labelSides() {
	c.A.Label = "A"
	c.B.Label = "B"
	if len(c.Differ) == 0 || len(c.Differ[0].A) != 1 || len(c.Differ[0].B) != 1 {
		return
	}
	x := c.Differ[0]
	c.A.Label = x.A[0]
	c.B.Label = x.B[0]
	if name, isFlag := strings.CutPrefix(c.aliases.asTyped(x.Name), "--"); isFlag {
		c.A.Label = name + " " + x.A[0]
		c.B.Label = name + " " + x.B[0]
	}
}

// computeResults fills in the cells, using all CPUs. Each measure has its own random stream, so the order of the work
// does not matter.
func (c *Comparison) computeResults(primary []measure.Measure) {
	var all []*Result
	for _, cell := range c.Cells {
		chosen := cell.chooseMeasures(primary)
		for side, runs := range cell.Runs {
			cell.Runs[side] = WithSlices(runs, chosen...)
		}
		slo := 0.0
		note := ""
		if slices.ContainsFunc(chosen, func(m measure.Measure) bool { return m.ByLimit }) {
			slo, note = cell.applyCommonLimit()
		}
		if note != "" {
			c.Notes = append(c.Notes, note)
		}
		blocks := cell.design()
		none := Number(math.NaN())
		for _, m := range chosen {
			r := &Result{
				Measure: m.Name, Unit: m.Unit, Better: betterDirection(m), Family: familyOf(m, primary), of: m,
				P: none, Corrected: none, TestP: none, TestCorrected: none, Detectable: none, Shift: none,
			}
			r.slo = slo
			r.gate = cell.Gate
			r.named = isNamed(m, primary)
			if r.gate != nil {
				r.Family = r.gate.Family
			}
			r.chooseValues(cell, blocks)
			r.BySeed = cell.bySeed(r.valueOf)
			if r.A.N+r.B.N+r.A.Few+r.B.Few == 0 {
				continue // no run has it: without a fault there is no "during"
			}
			cell.Results = append(cell.Results, r)
			all = append(all, r)
		}
	}
	tested := slices.DeleteFunc(slices.Clone(all), func(r *Result) bool { return r.A.N == 0 || r.B.N == 0 })
	c.Tests = len(tested)
	c.Families = map[Family]int{}
	for _, r := range tested {
		c.Families[r.Family]++
	}
	forEachParallel(tested, func(r *Result) { r.test(c.level(r)) })
	for family := range c.Families {
		c.correctPValues(slices.DeleteFunc(slices.Clone(tested), func(r *Result) bool { return r.Family != family }))
	}
	forEachParallel(tested, func(r *Result) { r.setDetectable(c.level(r)) })
	c.setRunsNeeded(tested)
	c.countNone()
	for _, r := range all {
		r.Sentence = c.sentence(r)
	}
}

// chooseMeasures returns the measures to test in the cell.
func (c *Cell) chooseMeasures(primary []measure.Measure) []measure.Measure {
	if c.Only != nil {
		return c.Only
	}
	testsStall := HasWorkersAlone(slices.Concat(c.Runs[:]...))
	chosen := slices.DeleteFunc(measure.All(), func(m measure.Measure) bool {
		return !m.Compared && !isNamed(m, primary) && !(testsStall && m.Name == measure.Stall)
	})
	for _, m := range primary {
		if i := slices.IndexFunc(chosen, func(c measure.Measure) bool { return c.Name == m.Name }); i >= 0 {
			chosen[i] = m // it has the user's spelling
		} else { // it has a selector
			chosen = append(chosen, m)
		}
	}
	return chosen
}

func betterDirection(m measure.Measure) string {
	if m.Higher {
		return "higher"
	}
	return "lower"
}

func isNamed(m measure.Measure, primary []measure.Measure) bool {
	return slices.ContainsFunc(primary, func(p measure.Measure) bool { return p.Name == m.Name })
}

func familyOf(m measure.Measure, primary []measure.Measure) Family {
	named := isNamed(m, primary)
	switch {
	case len(primary) > 0 && !named:
		return Secondary
	case !named && m.Control:
		return Control
	}
	return Primary
}

// forEachParallel calls do for every result, using all CPUs.
func forEachParallel(all []*Result, do func(*Result)) {
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for _, r := range all {
		g.Go(func() error { do(r); return nil })
	}
	_ = g.Wait() // do returns no error
}

// collectValues takes the values of the measure from the cell's runs.
func (r *Result) collectValues(c *Cell, blocks design) {
	sameLoad := r.of.IsThroughput() && !c.comparesLoads()
	// If the plan leaves both sides down, +Inf for every run would hide that one of them did worse until then.
	areBothCutShort := slices.ContainsFunc(c.Runs[0], r.isCutShort) && slices.ContainsFunc(c.Runs[1], r.isCutShort)
	for side, s := range []*Sample{&r.A, &r.B} {
		for i, run := range c.Runs[side] {
			hidesEnd := 0.0
			if run.Marked[r.Measure].HidesEnd() {
				hidesEnd = 1
			}
			r.hidesEnd[side] = append(r.hidesEnd[side], hidesEnd)
			v, ok := r.valueOf(run)
			if r.isCutShort(run) && !areBothCutShort {
				v = math.Inf(1)
			}
			switch {
			case !ok:
				s.Missing++
				if few := run.Few[r.Measure]; few > 0 {
					s.Few++
					r.least = few
				}
				continue
			case math.IsInf(v, 1):
				s.Never++
			}
			if side == 1 {
				r.excused = append(r.excused, run.excusedAmount(r.of))
			}
			s.N++
			reading := run.Reading(r.of)
			if !reading.HasValue() { // see Run.Value
				reading = r.of.ReadingOf(v)
			}
			r.readings[side] = append(r.readings[side], reading)
			if v == 0 && run.Marked[r.Measure].State == measure.Unclear {
				r.uncertainZeros[side]++
			}
			r.design.coarse[side] = append(r.design.coarse[side], blocks.coarse[side][i])
			r.design.fine[side] = append(r.design.fine[side], blocks.fine[side][i])
			r.Values[side] = append(r.Values[side], v)
			r.unanswered[side] = append(r.unanswered[side], run.Unanswered[r.Measure])
			r.servedAll[side] = append(r.servedAll[side], sameLoad && slices.Contains(run.offered.servedAll, r.Measure))
		}
		s.Median = Number(stats.Median(r.Values[side]))
		s.reading = measure.Median(r.readings[side])
	}
	r.Difference = Number(float64(r.B.Median) - float64(r.A.Median))
}
