package scorecard

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// kubernetesRows shows what happened to a control plane. The outage rows have that of its API.
func kubernetesRows(r run) []Row {
	k := r.Kubernetes
	if k == nil {
		return nil
	}
	var restarted, notReady []string
	for _, x := range k.Restarts {
		restarted = append(restarted, x.Component+" on "+x.Node)
	}
	for _, x := range k.NotReady {
		notReady = append(notReady, x.Node)
	}
	slices.Sort(notReady)
	rows := []Row{
		countRow(r, labelOf("restarts"), restarted),
		countRow(r, labelOf("notready nodes"), slices.Compact(notReady)),
		countRow(r, labelOf("evictions"), k.Evicted),
	}
	if k.Accepted != nil {
		rows = append(rows, Row{
			Label: "API writes", Value: human.Share(*k.Accepted), Detail: "accepted during the faults",
		})
	}
	rows = slices.Concat(rows, componentLeaseRows(k.Leases), rolloutRows(k))
	if k.Unwell != "" {
		rows = append(rows, Row{Label: "not recovered", Detail: k.Unwell, Level: Warning})
	}
	return rows
}

// countRow counts things that should not have happened, and names the first.
func countRow(r run, label string, names []string) Row {
	return Row{
		Label: label, Value: human.Count(len(names)), Detail: human.JoinFirst(names, r.shownCount(len(names))),
		Level: levelIf(len(names) > 0, Warning),
	}
}

// componentLeaseRows shows the longest time in which a component had no leader, and in which it may have had two.
func componentLeaseRows(leases []results.Tenure) (rows []Row) {
	if len(leases) == 0 {
		return nil
	}
	vacant := slices.MaxFunc(leases, func(a, b results.Tenure) int { return cmp.Compare(a.Vacant, b.Vacant) })
	if vacant.Vacant > 0 {
		rows = append(rows, Row{Label: "vacant lease", Value: human.Length(vacant.Vacant), Detail: vacant.Component})
	}
	shared := slices.MaxFunc(leases, func(a, b results.Tenure) int { return cmp.Compare(a.Overlap, b.Overlap) })
	if shared.Overlap > 0 {
		rows = append(rows,
			Row{"two leaders", headline.MarkedLength(shared.Overlap, false, true), shared.Component, Warning})
	}
	return rows
}

func rolloutRows(k *results.Kubernetes) []Row {
	longest := 0.0
	if k.Rollouts.All != nil {
		longest = k.Rollouts.All.Max
	}
	if longest+k.Unfinished == 0 {
		return nil
	}
	length := headline.MarkedLength(max(longest, k.Unfinished), k.Unfinished > longest, false)
	return []Row{{Label: "slowest rollout", Value: length}}
}
