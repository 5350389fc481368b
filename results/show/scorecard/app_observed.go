package scorecard

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// appObservedRows shows what etcd saw of the application.
func appObservedRows(r run) []Row {
	o := r.App.Observed
	if o == nil {
		return nil
	}
	if o.NeverConnected() {
		return []Row{{Label: "app holds", Value: "nothing", Detail: "no instance connected to etcd", Level: Warning}}
	}
	rows := append([]Row{{Label: "app holds", Detail: AppHoldings(o)}}, appRuleRows(r)...)
	if o.Unregistered > 0 {
		length := headline.MarkedLength(o.Unregistered, o.StillUnregistered, false)
		rows = append(rows, Row{Label: labelOf("app unregistered"), Value: length})
	}
	if o.UpdateDelay > 0 {
		rows = append(rows, Row{Label: labelOf("app update delay"), Value: human.Length(o.UpdateDelay)})
	}
	return append(rows, slices.DeleteFunc(appUsageRows(o), func(row Row) bool {
		return row.Level == Normal && !r.verbose
	})...)
}

func appRuleRows(r run) (rows []Row) {
	broken := Warning
	if slices.ContainsFunc(r.Checks, func(c check.Result) bool {
		return check.KindOf(c) == apprecord.RulesCheckName && c.Verdict != check.Valid
	}) {
		broken = Failure
	}
	for _, rule := range r.App.Observed.Rules {
		rows = append(rows, Row{
			Label: "app rule", Value: rule.Outcome, Detail: strings.TrimSuffix(rule.Name+": "+rule.Detail, ": "),
			Level: cmp.Or(levelIf(rule.IsBroken(), broken), levelIf(rule.Remedy != "", Warning)),
		})
		if rule.Remedy != "" {
			rows = append(rows, Row{Label: "remedy", Detail: rule.Remedy})
		}
	}
	return rows
}

// appUsageRows shows the application's watchers, leases and requests. Leaks and storms are warnings.
func appUsageRows(o *results.AppObserved) []Row {
	countRow := func(label string, c results.AppCount) Row {
		before := human.Count(c.Before) + " before the fault"
		return Row{Label: label, Value: human.Count(c.After), Detail: before, Level: levelIf(c.Leaks, Warning)}
	}
	rows := []Row{countRow("app watchers", o.Watchers), countRow("app leases", o.Leases)}
	if !o.Traced {
		return rows
	}
	perSecond := func(rate float64) string { return human.Count(int(math.Ceil(rate))) + "/s" }
	return append(rows, Row{
		Label: "app requests", Value: "up to " + perSecond(o.PeakRate),
		Detail: perSecond(o.UsualRate) + " before the fault", Level: levelIf(o.Storm, Warning),
	})
}

// AppHoldings returns what the application held before the first fault: "1 leased key (TTL 10 s) and 2 watches".
func AppHoldings(o *results.AppObserved) string {
	count := func(n int, one, many string) string {
		switch n {
		case 0:
			return "no " + one
		case 1:
			return "1 " + one
		}
		return human.Count(n) + " " + many
	}
	keys := count(len(o.Registrations), "leased key", "leased keys")
	if len(o.Registrations) > 0 {
		keys += fmt.Sprintf(" (TTL %.0f s)", o.LongestTTL())
	}
	return keys + " and " + count(len(o.Watches), "watch", "watches")
}
