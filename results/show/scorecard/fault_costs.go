package scorecard

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// missedShare returns the share of an injection's operations that missed the SLO, or -1 if it has none.
func missedShare(c *results.FaultCost) float64 {
	if c == nil || c.Sent == 0 {
		return -1
	}
	return float64(c.Missed) / float64(c.Sent)
}

// groupMissedShare is that of the group's worst injection.
func groupMissedShare(r run, g headline.FaultGroup) float64 {
	return missedShare(worstInjection(r, g).Cost)
}

func worstInjection(r run, g headline.FaultGroup) results.Injection {
	return r.Injections[slices.MaxFunc(g, func(a, b int) int {
		return cmp.Compare(missedShare(r.Injections[a].Cost), missedShare(r.Injections[b].Cost))
	})]
}

// worstGroups returns those of the groups that the card shows. Among them is the cause of the longest outage, which the
// headline names.
func worstGroups(r run, groups []headline.FaultGroup) []headline.FaultGroup {
	sorted := slices.SortedStableFunc(slices.Values(groups), func(a, b headline.FaultGroup) int {
		return cmp.Or(cmp.Compare(groupMissedShare(r, b), groupMissedShare(r, a)),
			cmp.Compare(groupSeverity(r, b), groupSeverity(r, a)))
	})
	shown := sorted[:r.shownCount(len(sorted))]
	longest := r.Findings.LongestOutage()
	for _, g := range sorted[len(shown):] {
		if longest != nil && longest.Injection != nil && slices.Contains(g, *longest.Injection) {
			shown[len(shown)-1] = g
		}
	}
	return shown
}

// costRows shows what clients saw under the group's worst injection. A run with a single injection has no such row.
// Its label is its own, because "missed SLO" is the share of the whole run.
func costRows(r run, g headline.FaultGroup) []Row {
	worst := worstInjection(r, g)
	c := worst.Cost
	if c == nil {
		return nil
	}
	row := Row{Label: nestedPrefix + "SLO misses", Value: headline.UncertainMark, Detail: "no operations"}
	if c.Sent > 0 {
		row.Value = human.Share(missedShare(c))
		row.Detail = human.OutOf(c.Missed, c.Sent) + " operations, " + human.Count(c.Unanswered) + " unanswered"
	}
	if c.WithReturn {
		row.Detail += ", including the node's return"
	}
	lacksCost := func(i int) bool { return r.Injections[i].Cost == nil }
	if n := len(slices.DeleteFunc(slices.Clone(g), lacksCost)); n > 1 && c.Sent > 0 {
		row.Detail += "; the worst of " + human.Count(n) + ", at " + instant(*worst.Acted)
	}
	if c.Overlapped {
		row.Detail += "; other faults overlapped"
	}
	return []Row{row}
}

// CostText returns the text of the row with what clients saw under injection i, or "" if there is none.
func CostText(s *results.Summary, i int) string {
	return textOf(costRows(run{Summary: s}, headline.FaultGroup{i}))
}
