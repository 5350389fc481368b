package scorecard

import (
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// electionRows splits the outages in which one leader was elected. Without an outage, it shows the gap of the failover.
func electionRows(r run) []Row {
	if gap, leader := FailoverGap(*r.Summary); gap != nil {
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

// FailoverGap returns the longest failover, and its new leader. It returns nil if there is none, or if the run had an
// outage.
func FailoverGap(s results.Summary) (longest *results.Downtime, leader string) {
	if s.Findings.Away() != nil || s.Findings.Gap == nil {
		return nil, ""
	}
	for _, f := range measure.ShortFailover(s.Unavailability, s.Leaders.List, s.Strikes) {
		if s.Unavailability.Lasted && f.To >= s.LoadEnd { // its length is not known
			continue
		}
		if length := 1e3 * (f.To - f.From); longest == nil || length > longest.Length {
			longest = &results.Downtime{Scope: results.OfAll, From: f.From, Length: length}
			leader = f.Leader
		}
	}
	return longest, leader
}
