package scorecard

import (
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// electionRows splits the outages in which one leader was elected. Without an outage, it shows the gap of the failover.
func electionRows(r run) []Row {
	if gap, leader := measure.FailoverGap(*r.Summary); gap != nil {
		row := Row{Label: "failover", Value: human.Length(gap.Length), Detail: "to " + leader}
		if len(r.Elections) == 1 {
			row.Detail = joinDetails(row.Detail, electionParts(r.Elections[0]))
		}
		return []Row{row}
	}
	return listRows(r, "failovers", r.Elections, func(e results.Election) Row {
		return Row{Label: "failover", Value: "to " + e.Leader, Detail: electionParts(e)}
	})
}

func electionParts(e results.Election) string {
	var before, wait string
	if e.BeforeFault > 0 {
		before = "before the fault " + human.Length(e.BeforeFault)
	}
	if e.Awaited != "" {
		wait = "waiting for " + e.Awaited + " " + human.Length(e.Wait)
	}
	return joinDetails(before, "detection "+human.Length(e.Detection-e.BeforeFault),
		"election "+human.Length(e.Voting), wait, "catching up "+human.Length(e.CatchUp))
}
