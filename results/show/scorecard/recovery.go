package scorecard

import (
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

func rejoinRows(r run) []Row {
	j := r.Rejoin
	if j == nil || j.Node == "" {
		return nil
	}
	return []Row{{labelOf("rejoin"), headline.MarkedLength(j.Took, j.Censored, false), j.Node + ", after the heal",
		levelIf(j.Censored, Warning)}}
}

// notCheckedRows names the nodes whose data was not read, because the cluster did not settle.
func notCheckedRows(r run) []Row {
	if r.Unsettled == nil || len(r.Unsettled.NotChecked) == 0 {
		return nil
	}
	nodes := r.Unsettled.NotChecked
	return []Row{{"not checked", human.JoinFirst(nodes, r.shownCount(len(nodes))), "no data was read at the end", Warning}}
}
