package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// faultRows shows the worst faults in the order of time. A verbose card also has those that were not injected.
func faultRows(r run) (rows []Row) {
	if r.verbose {
		for i := range r.Injections {
			rows = append(rows, verboseFaultRow(r, i))
			rows = append(rows, costRows(r, headline.FaultGroup{i})...)
		}
		return rows
	}
	groups := headline.FaultGroups(r.Summary)
	if len(groups) == 0 {
		return []Row{{Label: "fault", Value: "none"}}
	}
	worst := worstGroups(r, groups)
	slices.SortFunc(worst, byFirstInjection)
	// Messages number the injections. Rows do so too, if each row is one injection and none is a preparation.
	numbered := len(groups) == len(r.Injected()) &&
		!slices.ContainsFunc(r.Injections, func(k results.Injection) bool { return k.Prepares })
	for _, g := range worst {
		row := groupRow(r, g)
		if numbered {
			row.Label = numberedLabel(r, row.Label, g[0])
		}
		rows = append(rows, row)
		rows = append(rows, costRows(r, g)...)
	}
	return append(rows, moreRow("faults", len(worst), len(groups))...)
}

// severity ranks a fault by what it took from the cluster.
func severity(k results.Injection) int {
	switch {
	case k.TookMajority:
		return 2
	case k.TookLeader:
		return 1
	}
	return 0
}

func verboseFaultRow(r run, i int) Row {
	k := r.Injections[i]
	row := Row{Label: numberedLabel(r, "fault", i)}
	switch {
	case k.Skipped:
		row.Value = "skipped"
		row.Detail = joinDetails(headline.FaultKind(k), "the load ended before this last cut")
	case k.InEffect == nil:
		row.Value = "not injected"
		row.Detail = joinDetails(headline.FaultKind(k), k.Missed)
	case k.Nothing:
		row.Value = "skipped"
		row.Detail = joinDetails(headline.FaultKind(k), k.Detail)
	case k.Marked:
		row.Value = faultSpan(k)
		row.Detail = headline.FaultDetail(r.Summary, k)
	case k.Verified:
		row.Value = faultSpan(k)
		row.Detail = joinDetails(headline.FaultKind(k)+": "+k.Detail, "verified")
	default:
		row.Value = faultSpan(k)
		row.Detail = joinDetails(headline.FaultKind(k)+": "+k.Detail, "not verified")
	}
	return row
}

// numberedLabel adds the fault's number to a label if the run has several faults. Messages use the same
// numbers.
func numberedLabel(r run, label string, i int) string {
	if len(r.Injections) == 1 {
		return label
	}
	return fmt.Sprintf("%s %d", label, i+1)
}

// faultSpan formats the time from the fault's first action to its heal. The fault must have been injected.
func faultSpan(k results.Injection) string {
	from := *cmp.Or(k.Acted, k.InEffect)
	if k.Healed == nil {
		return "from " + instant(from)
	}
	return span(from, *k.Healed)
}

func recoveryRows(r run) (rows []Row) {
	for i := range r.Injections {
		rows = append(rows, recoveryRow(r, i)...)
	}
	return rows
}

// RecoveryText returns the text of the row with the time to recover from fault i, or "" if that was not measured.
func RecoveryText(s results.Summary, i int) string { return textOf(recoveryRow(run{Summary: &s}, i)) }

// recoveryRow shows the time to recover of all clients together.
func recoveryRow(r run, i int) []Row {
	all := r.Unavailability.Recoveries
	if i >= len(all) || all[i].Took == nil {
		return nil
	}
	recovery := all[i]
	row := Row{Label: numberedLabel(r, "recovery", i), Value: human.Length(*recovery.Took)}
	switch recovery.Kind {
	case results.RecoveredNoOutage:
		row.Detail = "longest gap of all operations together"
	case results.RecoveredAfterHeal:
		row.Detail = "only after the heal"
	case results.RecoveredFromHeal:
		row.Detail = "from the heal"
	case results.NotRecovered:
		row.Value = headline.AtLeastMark + row.Value
	}
	if recovery.Prolonged {
		row.Detail = joinDetails(row.Detail, "shared with another fault")
	}
	return []Row{row}
}

// faultsOf names the faults that overlap an outage or precede it: "faults 3, 5". It returns "" if the run has only one.
func faultsOf(s results.Summary, d results.Downtime) string {
	if d.Injection == nil || len(s.Injections) == 1 {
		return ""
	}
	var numbers []string
	for _, i := range slices.Sorted(slices.Values(append([]int{*d.Injection}, d.Others...))) {
		numbers = append(numbers, fmt.Sprint(i+1))
	}
	if len(numbers) == 1 {
		return "fault " + numbers[0]
	}
	return "faults " + strings.Join(numbers, ", ")
}
