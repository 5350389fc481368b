package compare

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// sentence returns the result in words, for people.
func (c *Comparison) sentence(r *Result) string {
	a := c.A.Label
	b := c.B.Label
	switch {
	case r.A.N+r.B.N == 0:
		return fmt.Sprintf("%s: not compared: it needs at least %d operations in a run; of fewer it would be the slowest.", r.Title(), r.least)
	case r.A.N == 0 || r.B.N == 0:
		empty := b
		if r.A.N == 0 {
			empty = a
		}
		return fmt.Sprintf("%s: not compared: %s has no value.", r.Title(), empty)
	case r.NotComparable != "":
		return r.notComparableText() + "."
	case r.allServed():
		return r.Title() + ": no difference shown, as both sides served all that was sent."
	case r.belowMinChange && r.gate == nil:
		return fmt.Sprintf("%s: differs by less than %s, which counts only with --measure.",
			r.Title(), human.In(r.Unit, r.leastChange()))
	case r.Differs:
		return fmt.Sprintf("%s: differs: %s (%s).", r.Title(), r.claim(a, b), r.evidence())
	case r.RunsNeeded > 0:
		return fmt.Sprintf("%s: too few runs (%s). %s It needs %d runs on each side.",
			r.Title(), r.evidence(), c.cannotDifferText(r), r.RunsNeeded)
	}
	return fmt.Sprintf("%s: no difference shown (%s). %s", r.Title(), r.evidence(), r.detectableText(c))
}

// claim returns how B differs from A: by the medians, and by the ranks, which the test compares,
// where they disagree with the medians.
func (r *Result) claim(a, b string) string {
	d := float64(r.Difference)
	more, less := r.of.Comparatives()
	word := more
	byRank := more
	if d < 0 {
		word = less
	}
	if r.side < 0 {
		byRank = less
	}
	ranks := fmt.Sprintf("run against run, %s is more often %s", b, byRank)
	s := ""
	switch {
	case math.IsInf(d, 1):
		s = fmt.Sprintf("in %s at least half of the values are unbounded; in %s the median is %s", b, a, r.medianText(0))
	case math.IsInf(d, -1):
		s = fmt.Sprintf("in %s at least half of the values are unbounded; in %s the median is %s", a, b, r.medianText(1))
	case math.IsNaN(d):
		return "in both at least half of the values are unbounded; " + ranks
	case d == 0:
		return "the medians are equal, but the distributions differ; " + ranks
	default:
		s = fmt.Sprintf("in %s the median is %s %s", b, human.In(r.Unit, math.Abs(d)), word)
	}
	if r.side != 0 && word != byRank {
		s += "; but " + ranks + ", which is what the test compares"
	}
	return s
}

// evidence returns the shift, its interval and the P value, and a remark where they seem to disagree.
func (r *Result) evidence() string {
	p := "corrected p " + formatPValue(r.TestCorrected)
	if len(r.ShiftInterval) != 2 {
		return r.noIntervalText() + "; " + p
	}
	text := fmt.Sprintf("shift %s, 95 %% interval %s; %s", r.signedText(r.Shift), r.intervalText(), p)
	if !r.Differs && (r.ShiftInterval[0] > 0 || r.ShiftInterval[1] < 0) {
		text += "; the interval, which is not corrected for the number of tests, excludes 0"
	}
	return text
}

// detectableText describes the smallest difference that could have been detected.
func (r *Result) detectableText(c *Comparison) string {
	const open = ", so the smallest detectable difference is not known."
	switch {
	case r.Detectable.Finite():
		return fmt.Sprintf("A difference of %s would have been found in four of five such comparisons.", human.In(r.Unit, float64(r.Detectable)))
	case len(r.Values[0]) < 2 || len(r.Values[1]) < 2:
		return "One side has a single value" + open
	case allEqual(r.Values[0]) && allEqual(r.Values[1]):
		return "The values do not vary" + open
	case !r.Difference.Finite():
		return "At least half of the values are unbounded" + open
	case r.A.Never+r.B.Never > 0 && canBeSignificant(r.A.N, r.B.N, c.Families[r.Family]): // no shift changes an unbounded value
		return "Many values are unbounded" + open
	}
	return c.cannotDifferText(r)
}

// ExplainTooFewRuns explains why finding no regression proves nothing: some cell has too few runs to show any difference, however
// large, a result is Unknown, or runs are Undecided. It considers the named primary measures, or all of them if none
// are named. It returns "" if none of that is the case.
func (c *Comparison) ExplainTooFewRuns(named ...measure.Measure) string {
	if len(c.Undecided) > 0 {
		return strings.Join(c.Undecided, "; ")
	}
	tests := c.Families[Primary]
	for _, cell := range c.Cells {
		sees := false
		most := [2]int{}
		for _, r := range cell.Results {
			if r.Family != Primary {
				continue
			}
			if r.Unknown {
				return r.notComparableText()
			}
			if canBeSignificant(r.A.N, r.B.N, tests) {
				sees = true
			} else if len(named) > 0 && (r.A.N == 0) != (r.B.N == 0) { // more runs would not help
				return cell.withName(strings.TrimSuffix(r.Sentence, "."))
			} else if len(named) > 0 {
				return c.tooFewRunsText(r.Title(), [2]int{r.A.N, r.B.N})
			}
			most = [2]int{max(most[0], r.A.N), max(most[1], r.B.N)}
		}
		if !sees && len(named) == 0 {
			return c.tooFewRunsText("any measure", most)
		}
	}
	for _, m := range named {
		if !slices.ContainsFunc(c.Cells, func(cell *Cell) bool { return cell.Result(m.Name) != nil }) {
			return "no run has a value of " + m.Name
		}
	}
	return ""
}

func (c *Comparison) tooFewRunsText(what string, n [2]int) string {
	s := fmt.Sprintf("%d and %d runs cannot show a difference in %s, however large: use at least %d on each side", n[0], n[1], what, Repeats(c.Families[Primary]))
	if alone := Repeats(len(c.Cells)); c.Families[Secondary] == 0 && alone < Repeats(c.Families[Primary]) {
		s += fmt.Sprintf(", or %d with a single --measure", alone)
	}
	return s
}

func allEqual(x []float64) bool {
	return len(slices.Compact(slices.Sorted(slices.Values(x)))) <= 1
}

// formatPValue formats a P value.
func formatPValue(p Number) string {
	switch {
	case math.IsNaN(float64(p)):
		return "-"
	case p < 0.001:
		return "< 0.001"
	case p < 0.1:
		return fmt.Sprintf("%.3f", float64(p))
	}
	return fmt.Sprintf("%.2f", float64(p))
}

// Text prints the comparison for people: which runs were compared, a table, and a sentence for each
// measure.
func (c *Comparison) Text(out io.Writer) {
	out = history.PrintableWriter(out) // runs come from anywhere
	c.printHeader(out)
	for _, cell := range c.Cells {
		c.cellText(out, cell)
	}
	fmt.Fprintf(out, "\np: %s, two-sided, corrected by Holm's method for %s. "+
		"Shift: by how much B is larger, according to that test.%s\n",
		c.TestName(), c.Counts(), c.repeatsNeededText())
	c.printLegends(out)
}

// TestName names the tests that the results come from.
func (c *Comparison) TestName() string {
	if slices.ContainsFunc(c.Ranked(), func(r CellResult) bool { return len(r.tests) > 1 || r.Test == alignedRanks }) {
		return "the stronger of the Mann-Whitney test and aligned ranks on pairs"
	}
	return "the Mann-Whitney rank test"
}

// Counts returns how many tests P is corrected for, by family: "13 tests, and for 3 of control measures".
func (c *Comparison) Counts() string {
	s := fmt.Sprintf("%d tests", c.Families[Primary])
	if c.Families[Primary] == 1 {
		s = "1 test"
	}
	for _, f := range []Family{Control, Secondary} {
		if n := c.Families[f]; n > 0 {
			s += fmt.Sprintf(", and for %d of %s measures", n, f)
		}
	}
	return s
}

// printHeader prints which runs are compared.
func (c *Comparison) printHeader(out io.Writer) {
	fmt.Fprintf(out, "A  %s: %s\nB  %s: %s\n", c.A.Label, c.A.runCountText(), c.B.Label, c.B.runCountText())
	if len(c.Differ) == 0 {
		fmt.Fprintln(out, "A and B have the same plan")
	}
	for _, x := range c.Differ {
		fmt.Fprintf(out, "A and B differ in: %s: %s and %s\n",
			c.aliases.asTyped(x.Name), strings.Join(x.A, ", "), strings.Join(x.B, ", "))
	}
	for side, a := range []RunCounts{c.A, c.B} {
		for _, d := range a.Invalid {
			fmt.Fprintf(out, "%c  invalid, but included: %s\n", 'A'+side, d)
		}
		for _, l := range a.Left {
			fmt.Fprintf(out, "%c  left out: %s: %s\n", 'A'+side, l.Dir, l.Why)
		}
	}
	for _, v := range c.Violations {
		fmt.Fprintf(out, "worse: %s\n", v)
	}
	for _, u := range c.Undecided {
		fmt.Fprintf(out, "unknown: %s\n", u)
	}
	for _, n := range c.Notes {
		fmt.Fprintf(out, "note: %s\n", n)
	}
}

// cellText prints the table and the sentences of a cell.
func (c *Comparison) cellText(out io.Writer, cell *Cell) {
	fmt.Fprintln(out)
	if cell.Title() != "" {
		fmt.Fprintf(out, "%s\n", cell.Title())
	}
	w := human.RightColumns(out)
	fmt.Fprintf(w, "measure\tA\tB\tshift\t95 %% interval\tp\tcorrected\tdetectable\t\n")
	for _, r := range cell.shown() {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t\n",
			r.Title(), r.medianText(0), r.medianText(1), r.signedText(r.Shift), r.intervalText(),
			formatPValue(r.TestP), formatPValue(r.TestCorrected), human.In(r.Unit, float64(r.Detectable)))
	}
	for _, row := range cell.unansweredRows() {
		fmt.Fprintf(w, "%s\t%s\t%s\t-\t-\t-\t-\t-\t\n", row.Title, row.Medians[0], row.Medians[1])
	}
	w.Flush()
	fmt.Fprintln(out)
	for _, r := range cell.shown() {
		mark := " "
		if r.Differs {
			mark = "*"
		}
		fmt.Fprintf(out, "%s %s%s\n", mark, r.Sentence, r.remarks())
	}
}

// remarks returns how many values are unbounded, and how many runs have none.
func (r *Result) remarks() string {
	s := ""
	if r.A.Never+r.B.Never > 0 {
		s = fmt.Sprintf(" Unbounded, and ranked above all other values: %d of %d in A, %d of %d in B.", r.A.Never, r.A.N, r.B.Never, r.B.N)
	}
	if a, b := r.A.Missing-r.A.Few, r.B.Missing-r.B.Few; r.A.N > 0 && r.B.N > 0 && a+b > 0 {
		s += fmt.Sprintf(" Nothing to measure in %d runs of A and %d of B.", a, b)
	}
	if r.A.N+r.B.N > 0 && r.A.Few+r.B.Few > 0 {
		s += fmt.Sprintf(" Left out for having fewer than %d operations: %d runs of A and %d of B.", r.least, r.A.Few, r.B.Few)
	}
	s += r.noneText()
	if r.BySeed != nil {
		s += r.BySeed.text(r)
	}
	return s
}

// runCountText returns how many runs the side has: "5 runs (1 invalid); 2 left out".
func (c RunCounts) runCountText() string {
	s := runCountText(c.Runs)
	if c.Runs == 1 {
		s = "1 run"
	}
	var parts []string
	if n := len(c.Invalid); n > 0 {
		parts = append(parts, fmt.Sprintf("%d invalid", n))
	}
	if n := len(c.Unknown); n > 0 {
		parts = append(parts, fmt.Sprintf("%d undecided", n))
	}
	if len(parts) > 0 {
		s += " (" + strings.Join(parts, ", ") + ")"
	}
	if n := len(c.Left); n > 0 {
		s += fmt.Sprintf("; %d left out", n)
	}
	return s
}
