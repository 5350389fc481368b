package check

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// reason says why a pass failed or is incomplete, such as "lost the lease: c3". It returns "" for other outcomes.
// workers are all those of the run.
func (p JudgedPass) reason(workers []string) string {
	if p.Outcome != Failed && p.Outcome != Incomplete {
		return ""
	}
	var causes []string
	affected := map[string][]string{} // the workers, by cause
	add := func(cause, worker string) {
		if affected[cause] == nil {
			causes = append(causes, cause)
		}
		affected[cause] = append(affected[cause], worker)
	}
	for i, n := range p.Record.Nodes {
		if p.Parts[i] == p.Outcome {
			add(partCause(&n, p.Parts[i]), n.Node)
		}
	}
	switch {
	case p.Outcome == Failed && len(causes) == 0:
		return cmp.Or(p.Record.Error, "the record has no reason")
	case p.Outcome == Failed:
	case p.Record.Outcome == history.Unknown:
		return strings.TrimSuffix("its end was not observed: "+p.Record.Error, ": ")
	default:
		for _, w := range workers {
			if !slices.ContainsFunc(p.Record.Nodes, func(n history.PassNode) bool { return n.Node == w }) {
				add("absent", w)
			}
		}
	}
	var parts []string
	for _, cause := range causes {
		slices.SortFunc(affected[cause], link.CompareHosts)
		parts = append(parts, cause+": "+strings.Join(affected[cause], ", "))
	}
	if p.Outcome == Incomplete && p.NeededHeal {
		parts = append(parts, "stalled until the heal after the load")
	}
	return strings.Join(parts, "; ")
}

// partCause says why a worker's part failed or is incomplete.
func partCause(n *history.PassNode, part PassOutcome) string {
	switch {
	case n.State == "lost":
		return "lost the lease"
	case n.State == "not completed":
		return "no result in time"
	case part == Incomplete:
		return "missed the last generate"
	case n.Error == "":
		return "error"
	}
	return "error (" + n.Error + ")"
}
