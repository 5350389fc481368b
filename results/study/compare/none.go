package compare

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
)

// countNone counts, for the longest outage, the runs that had none.
func (c *Comparison) countNone() {
	for _, cell := range c.Cells {
		for _, r := range cell.Results {
			for side, runs := range cell.Runs {
				for _, run := range runs {
					if _, ok := run.Values[r.Measure]; ok && r.of.None(run.Findings) {
						r.None[side]++
					}
				}
			}
		}
	}
}

// medianText returns a side's median for people: "1.20 s", or "none (gap 210 ms)" if most of its runs had no outage.
func (r *Result) medianText(side int) string {
	s := [2]Sample{r.A, r.B}[side]
	text := s.reading.Text(r.Unit)
	switch {
	case 2*r.None[side] > s.N:
		return "none (gap " + text + ")"
	case r.omitsUnanswered(side):
		return text + measure.OmissionMark(100)
	}
	return text
}

// noneText returns a sentence on the runs that had no outage; "" if all had one.
func (r *Result) noneText() string {
	if r.None == [2]int{} {
		return ""
	}
	return fmt.Sprintf(" It is none in %d of %s of A and %d of %d of B; their longest gap is compared.",
		r.None[0], runCountText(r.A.N), r.None[1], r.B.N)
}

// hideOutages keeps the results on outages from people in each cell whose runs had neither a fault nor an outage. Files
// have them all. One that the user named stays, and so do those that alone make the cell a regression.
func (c *Comparison) hideOutages(primary []measure.Measure) {
	hadFaultOrOutage := func(r Run) bool {
		return r.Axes["fault"] != "none" || r.outcome == nil || len(r.outcome.Injections)+len(r.Findings.Outages) > 0
	}
	isOnOutages := func(r *Result) bool { return r.of.IsOutage() && !isNamed(r.of, primary) }
	fails := func(r *Result) bool { return r.Regression && r.Family != Secondary }
	for _, cell := range c.Cells {
		if slices.ContainsFunc(slices.Concat(cell.Runs[:]...), hadFaultOrOutage) {
			continue
		}
		failsAnyway := slices.ContainsFunc(cell.Results, func(r *Result) bool { return fails(r) && !isOnOutages(r) })
		for _, r := range cell.Results {
			r.hidden = isOnOutages(r) && !r.Unknown && (failsAnyway || !fails(r))
		}
	}
}

// shown returns the cell's results for people.
func (c *Cell) shown() []*Result {
	return slices.DeleteFunc(slices.Clone(c.Results), func(r *Result) bool { return r.hidden })
}
