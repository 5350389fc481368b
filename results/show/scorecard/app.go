package scorecard

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// appRows shows what happened to a user's application.
func appRows(r run) (rows []Row) {
	if r.App == nil {
		return nil
	}
	for _, s := range r.App.Services {
		var service string
		if len(r.App.Services) > 1 {
			service = s.Name
		}
		ranUnprobed := s.Unprobed && !slices.ContainsFunc(s.Instances, hasFailedProbe)
		if ranUnprobed {
			rows = append(rows, Row{Label: labelOf("app outage"), Value: "not probed", Detail: service})
		} else {
			rows = append(rows, appGapRow(labelOf("app outage"), service, s.Longest, s.Instances...))
		}
		if len(s.Instances) > 1 && !ranUnprobed {
			worst := slices.MaxFunc(s.Instances, func(a, b results.AppInstance) int {
				return cmp.Compare(a.Longest.Length, b.Longest.Length)
			})
			rows = append(rows, appGapRow(labelOf("instance outage"), worst.Name, worst.Longest, worst))
		}
		rows = append(rows, appLeaderRows(service, s.Leadership)...)
	}
	rows = append(rows, appObservedRows(r)...)
	exits := r.App.Exits
	rows = append(rows, Row{
		Label: labelOf("app exits"), Value: human.Count(len(exits)), Level: levelIf(len(exits) > 0, Warning),
	})
	return append(rows, listRows(r, "app exit", exits, func(e results.AppExit) Row {
		return Row{
			Label: "app exit", Value: "at " + instant(e.At), Detail: joinDetails(e.Instance, e.Status, e.LastLine),
		}
	})...)
}

func hasFailedProbe(in results.AppInstance) bool { return len(in.Failing) > 0 }

// appGapRow shows the longest outage of the instances, or their longest gap if they had no outage. If probes are rare,
// a gap can last for seconds, so the row says "none" only if all of them succeeded promptly.
func appGapRow(label, whose string, g results.AppGap, instances ...results.AppInstance) Row {
	const slowProbe = 2000 // ms; a health check may hang for longer, and still succeed
	failed := slices.ContainsFunc(instances, hasFailedProbe) || g.Length > slowProbe
	switch {
	case !g.Outage && failed:
		return Row{
			Label: label, Value: human.Length(g.Length),
			Detail: joinDetails(whose, "longest gap", "from "+instant(g.At)),
		}
	case !g.Outage:
		return Row{Label: label, Value: "none", Detail: joinDetails(whose, "longest gap "+human.Length(g.Length))}
	}
	return Row{
		Label: label, Value: headline.MarkedLength(g.Length, g.Unfinished, false),
		Detail: joinDetails(whose, "from "+instant(g.At)),
	}
}

// appLeaderRows shows for how long a service had no leader, and for how long it had two.
func appLeaderRows(service string, l *results.AppLeadership) []Row {
	if l == nil {
		return nil
	}
	none := Row{Label: labelOf("app no leader"), Value: "never", Detail: service}
	if l.None > 0 {
		none.Value = human.Length(l.None)
	}
	two := Row{Label: labelOf("app two leaders"), Value: "not seen", Detail: service}
	if len(l.Overlaps) > 0 {
		two.Value = human.Length(l.Several)
		two.Level = Warning
		two.Detail = joinDetails(service, "from "+instant(l.Overlaps[0][0]))
	}
	return []Row{none, two}
}
