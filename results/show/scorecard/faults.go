package scorecard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// Injected returns the indexes in Summary.Strikes of the faults that took effect.
func Injected(s results.Summary) (indexes []int) {
	for i, k := range s.Strikes {
		if k.TookEffect() {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// faultRows shows the worst faults in the order of time. A verbose card also has those that were not injected.
func faultRows(r run) (rows []Row) {
	if r.verbose {
		for i := range r.Strikes {
			rows = append(rows, verboseFaultRow(r, i))
			rows = append(rows, faultGroup{i}.costRows(r)...)
		}
		return rows
	}
	groups := faultGroups(r)
	if len(groups) == 0 {
		return []Row{{Label: "fault", Value: "none"}}
	}
	worst := worstGroups(r, groups)
	slices.SortFunc(worst, byFirstInjection)
	// Messages number the injections. Rows do so too, if each row is one injection and none is a preparation.
	numbered := len(groups) == len(Injected(*r.Summary)) &&
		!slices.ContainsFunc(r.Strikes, func(k results.Strike) bool { return k.Prepares })
	for _, g := range worst {
		row := g.row(r)
		if numbered {
			row.Label = numberedLabel(r, row.Label, g[0])
		}
		rows = append(rows, row)
		rows = append(rows, g.costRows(r)...)
	}
	return append(rows, moreRow("faults", len(worst), len(groups))...)
}

// severity ranks a fault by what it took from the cluster.
func severity(k results.Strike) int {
	switch {
	case k.TookMajority:
		return 2
	case k.TookLeader:
		return 1
	}
	return 0
}

func verboseFaultRow(r run, i int) Row {
	k := r.Strikes[i]
	row := Row{Label: numberedLabel(r, "fault", i)}
	switch {
	case k.Skipped:
		row.Value, row.Detail = "skipped", joinDetails(FaultKind(k), "the load ended before this last cut")
	case k.Struck == nil:
		row.Value, row.Detail = "not injected", joinDetails(FaultKind(k), k.Missed)
	case k.Nothing:
		row.Value, row.Detail = "skipped", joinDetails(FaultKind(k), k.Detail)
	case k.Marked:
		row.Value, row.Detail = faultSpan(k), faultDetail(r, k)
	case k.Verified:
		row.Value, row.Detail = faultSpan(k), joinDetails(FaultKind(k)+": "+k.Detail, "verified")
	default:
		row.Value, row.Detail = faultSpan(k), joinDetails(FaultKind(k)+": "+k.Detail, "not verified")
	}
	return row
}

// numberedLabel adds the fault's number to a label if the run has several faults. Messages use the same
// numbers.
func numberedLabel(r run, label string, i int) string {
	if len(r.Strikes) == 1 {
		return label
	}
	return fmt.Sprintf("%s %d", label, i+1)
}

// faultSpan formats the time from the fault's first action to its heal. The fault must have been injected.
func faultSpan(k results.Strike) string {
	from := *cmp.Or(k.Acted, k.Struck)
	if k.Healed == nil {
		return "from " + instant(from)
	}
	return span(from, *k.Healed)
}

// faultName names a fault in a few words: "leader n2 killed", "slow-disk on follower n1", "lossy".
func faultName(r run, k results.Strike) string {
	switch {
	case k.Control:
		return k.Fault + " of size 0: nothing injected"
	case k.Marked:
		return `"` + firstWords(k.Fault, maxNameWords) + `"`
	case hitsRegion(k) && k.Did.Did == results.Partitioned:
		return "region " + firstWords(k.Did.Region, maxNameWords) + " cut off"
	case hitsRegion(k):
		return "region " + firstWords(k.Did.Region, maxNameWords) + " " + string(k.Did.Did)
	case k.Did != nil && !k.Did.More && k.Did.Did != results.Partitioned:
		return targets(r, k, k.Did.Hosts) + " " + string(k.Did.Did)
	case k.Did != nil && k.Did.Rest != "":
		return targets(r, k, k.Did.Hosts) + " cut off"
	case k.Did != nil && len(k.Did.Hosts) == 1 && len(k.Did.From) == 1:
		return trait.DescribeCut(k.Did.Hosts[0], k.Did.From[0], leaderAt(r, k))
	case k.Did == nil && len(k.Troubled) > 0:
		return k.Fault + " on " + targets(r, k, k.Troubled)
	case impairsOneHost(k):
		return k.Fault + " on " + targets(r, k, k.LinksOf)
	}
	return FaultKind(k)
}

// FaultKind names an injection's fault without implying its target: "kill", "lossy".
func FaultKind(k results.Strike) string {
	if k.Marked {
		return k.Fault
	}
	return trait.KindName(k.Fault)
}

// FaultLabels returns the names of an injection that took effect, for figures. The most detailed is the first, and its
// kind is the last.
func FaultLabels(s *results.Summary, k results.Strike) []string {
	if k.Marked {
		return []string{k.Fault}
	}
	r := run{Summary: s}
	return slices.Compact([]string{faultDetail(r, k), faultName(r, k), FaultKind(k)})
}

// impairsOneHost reports whether the fault only impaired links, and those of a single host.
func impairsOneHost(k results.Strike) bool {
	return k.Did == nil && len(k.Troubled) == 0 && !k.Control && !k.Marked && len(k.LinksOf) == 1
}

// hitsRegion reports whether the fault was aimed at a region whose name is known.
func hitsRegion(k results.Strike) bool {
	return trait.Has(k.Fault, trait.Regional) && k.Did != nil && k.Did.Region != ""
}

// faultDetail is faultName, with what the fault did where the name does not say so.
func faultDetail(r run, k results.Strike) string {
	name := faultName(r, k)
	if hitsRegion(k) {
		return name + ": " + targets(r, k, k.Did.Hosts)
	}
	if impairsOneHost(k) && k.Detail != "" { // the detail names the host, and the impairment too
		name = FaultKind(k)
	}
	if name != FaultKind(k) || k.Detail == "" {
		return name
	}
	return name + ": " + trait.MentionLeader(k.Detail, leaderAt(r, k))
}

// leaderAt returns the node that led when the fault acted, or "".
func leaderAt(r run, k results.Strike) string { return r.Leaders.Leading(*cmp.Or(k.Acted, k.Struck)) }

// targets lists the hosts that a fault hit, with their roles at that time: "leader n2 and followers n1, n3". Nodes have
// no roles while there is no leader.
func targets(r run, k results.Strike, hosts []string) string {
	return trait.DescribeHosts(hosts, leaderAt(r, k))
}

func recoveryRows(r run) (rows []Row) {
	for i := range r.Strikes {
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
		row.Value = atLeastMark + row.Value
	}
	if recovery.Prolonged {
		row.Detail = joinDetails(row.Detail, "shared with another fault")
	}
	return []Row{row}
}

// faultsOf names the faults that overlap an outage or precede it: "faults 3, 5". It returns "" if the run has only one.
func faultsOf(s results.Summary, d results.Downtime) string {
	if d.Strike == nil || len(s.Strikes) == 1 {
		return ""
	}
	var numbers []string
	for _, i := range slices.Sorted(slices.Values(append([]int{*d.Strike}, d.Others...))) {
		numbers = append(numbers, fmt.Sprint(i+1))
	}
	if len(numbers) == 1 {
		return "fault " + numbers[0]
	}
	return "faults " + strings.Join(numbers, ", ")
}
