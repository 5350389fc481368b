package compare

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// rankedValues returns a side's values for the rank test. A latency of "no answer" ranks above all finite ones, and
// among its like by the run's unanswered share.
func (r *Result) rankedValues(side int) []float64 {
	values := slices.Clone(r.Values[side])
	for i, share := range r.unanswered[side] {
		if math.IsInf(values[i], 1) && share > 0 {
			values[i] = share * math.MaxFloat64
		}
	}
	r.levelServed(side, values)
	return values
}

// flatteredLatency is misleadingValues for a result that favours a side that left clearly more operations unanswered:
// significantly more, and by a notable share. A result without a difference favours B, as it passes a gate.
func (r *Result) flatteredLatency() (reason string, p float64) {
	favoured := 1
	if r.Regression {
		favoured = 0
	} else if r.gate != nil && r.gate.TestsUnanswered {
		return "", 1
	}
	own := r.unanswered[favoured]
	other := r.unanswered[1-favoured]
	if !r.of.OmitsUnanswered || stats.Median(own)-stats.Median(other) <= measure.NotableShare {
		return "", 1
	}
	p = stats.MannWhitney(own, other).P
	mayBeChance := !r.Differs && slices.Min(own) <= slices.Max(other)
	if p > stats.Level || mayBeChance {
		return "", 1
	}
	return fmt.Sprintf("%s left %s of the operations unanswered, and %s only %s", r.sideName(favoured),
		human.Share(stats.Median(own)), r.sideName(1-favoured), human.Share(stats.Median(other))), p
}

// notComparableText explains NotComparable, and what to compare instead.
func (r *Result) notComparableText() string {
	if !r.of.OmitsUnanswered {
		return r.Title() + ": not comparable: " + r.NotComparable
	}
	return fmt.Sprintf("%s: not comparable: %s; use unanswered, or a measure such as 'p99 all'",
		r.Title(), r.NotComparable)
}

// omitsUnanswered reports whether the result is a latency that leaves out a notable share of the operations in a run of
// the side.
func (r *Result) omitsUnanswered(side int) bool {
	isNotable := func(share float64) bool { return share > measure.NotableShare }
	return r.of.OmitsUnanswered && slices.ContainsFunc(r.unanswered[side], isNotable)
}

// An untestedRow shows the medians of a measure that is not compared.
type untestedRow struct {
	Cell    *Cell
	Title   string
	Medians [2]string
}

// unansweredRows returns the unanswered share of the operations of each latency that leaves out a notable one, unless
// the cell compares that share.
func (c *Cell) unansweredRows() (rows []untestedRow) {
	for _, r := range c.shown() {
		isMarked := r.omitsUnanswered(0) || r.omitsUnanswered(1)
		if !isMarked || r.A.N == 0 || r.B.N == 0 {
			continue
		}
		m := measure.UnansweredOf(r.of)
		row := untestedRow{Cell: c, Title: m.Title()}
		for side, shares := range r.unanswered {
			row.Medians[side] = m.Format(100 * stats.Median(shares))
		}
		isSame := func(other untestedRow) bool { return other.Title == row.Title }
		if c.Result(m.Name) == nil && !slices.ContainsFunc(rows, isSame) {
			rows = append(rows, row)
		}
	}
	return rows
}

// MarkLegends explains the marks of the medians.
func (c *Comparison) MarkLegends() (sentences []string) {
	var medians strings.Builder
	for _, cell := range c.Cells {
		for _, r := range cell.shown() {
			medians.WriteString(r.medianText(0) + r.medianText(1))
		}
	}
	return measure.Legends(medians.String())
}
