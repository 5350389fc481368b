package scorecard

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Brief returns the scorecard for a terminal. It is that of Of, without the rows that only repeat the headline, the
// table or a check that passed.
func Brief(s results.Summary) Card {
	r := run{Summary: &s, brief: true}
	c := build(r)
	repeats := repeatedLabels(r, c)
	c.Rows = slices.DeleteFunc(c.Rows, func(row Row) bool { return repeats[row.Label] && row.Level == Normal })
	if !unansweredRaiseP99(r) {
		isP99OfAll := func(row TableRow) bool { return row.Label == labelOf("p99 all") }
		c.Phases.Rows = slices.DeleteFunc(c.Phases.Rows, isP99OfAll)
	}
	c.Legend = c.legend()
	return c
}

// repeatedLabels reports, by label, whether a row adds nothing to the rest of the card.
func repeatedLabels(r run, c Card) map[string]bool {
	inHeadline := headline.Of(r.Summary).Shows
	inTable := slices.ContainsFunc(c.Phases.Rows, func(row TableRow) bool {
		return row.Label == labelOf(measure.MissedSLO)
	})
	hasLostWrites := inHeadline[headline.LostWritesSlot] && r.Findings.Lost != nil
	hasPasses := inHeadline[headline.PassesSlot]
	filesAreIntact := checkPassed(r, check.KindKibishii) || checkPassed(r, check.KindFiletree)
	hasNewTrees := r.Kibishii != nil && !r.Kibishii.Once
	return map[string]bool{
		labelOf(measure.Unanswered): inHeadline[headline.UnansweredSlot] && suspectNode(r) == nil,
		labelOf(measure.MissedSLO): inTable &&
			!slices.Contains(r.Findings.WarningKinds, results.WarnDownBeforeFault),
		labelOf(measure.LeaderChanges): leaderChangesAreExpected(r),
		labelOf("lost writes"):         hasLostWrites && lateAcks(r) == 0,
		labelOf("stale reads"):         checkPassed(r, check.KindLinearizable) && !hasStaleReads(r),
		labelOf("damaged files"):       inHeadline[headline.DamagedFilesSlot] || filesAreIntact,
		labelOf(measure.PassedPasses):  hasPasses,
		labelOf("verify passes"):       hasNewTrees,
		labelOf("verified files"):      hasNewTrees,
		labelOf(measure.Stall):         hasPasses && stallIsExpected(r),
	}
}

// checkPassed reports whether the run has a check of that kind, and each such check is valid.
func checkPassed(r run, kind check.Kind) bool {
	named := slices.DeleteFunc(slices.Clone(r.Checks), func(c check.Result) bool { return check.KindOf(c) != kind })
	return len(named) > 0 && !slices.ContainsFunc(named, func(c check.Result) bool { return c.Verdict != check.Valid })
}

func hasStaleReads(r run) bool {
	counted := []*results.StaleReads{r.Findings.Stale, r.Findings.Serializable}
	return slices.ContainsFunc(counted, func(s *results.StaleReads) bool { return s != nil && s.N > 0 })
}

// leaderChangesAreExpected reports whether the leader changed once for each fault that took it, in a single round and
// during the load.
func leaderChangesAreExpected(r run) bool {
	taken := 0
	for _, k := range r.Injections {
		if k.TookLeader {
			taken++
		}
	}
	rows := leaderChangeRows(r)
	return len(rows) > 0 && *r.Findings.Changes == taken && rows[0].Detail == ""
}

// stallIsExpected reports whether the longest stall is about as long as the longest outage of all clients, and
// undisturbed.
func stallIsExpected(r run) bool {
	if at, ok := stallSpan(r.Kibishii); ok && disturbanceMark(r, at) != "" {
		return false
	}
	stall := r.Kibishii.Standstill.All
	m, _ := measure.Find(measure.Stall)
	return stall == nil || *stall < r.Unavailability.LongestGap+m.LeastChange
}

// minP99Ratio is the factor by which the unanswered operations must raise a p99 to be worth a row.
const minP99Ratio = 1.1

// unansweredRaiseP99 reports whether a phase's p99 of all operations is a number well above that of the acknowledged
// ones. Where it is "no answer", the row of the unanswered operations already says so.
func unansweredRaiseP99(r run) bool {
	raises := func(all *results.AnswerStats, acknowledged *results.Quantiles) bool {
		return all != nil && all.P99 != nil && (acknowledged == nil || *all.P99 >= minP99Ratio*acknowledged.P99)
	}
	a := r.Answers
	l := r.Latency
	return raises(a.Before, l.Before) || raises(a.During, l.During) || raises(a.After, l.After)
}
