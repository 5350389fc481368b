package rules

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// CheckAuto fails a run for what would fail a drill. Only the basic rules decide if etcd did not show the application's
// requests, and after the faults for which a drill only warns: few correct clients notice a silent drop or a restore.
func CheckAuto(h *history.History) check.Result {
	isTraced := slices.ContainsFunc(h.Events, func(e history.Event) bool {
		return e.Kind == apprecord.Kind && e.Step == apprecord.Baseline && apprecord.IsTraced(e)
	})
	drillOnlyWarns := slices.ContainsFunc(h.Events, func(e history.Event) bool {
		return e.Kind == history.Injected && trait.Has(e.Subject, reckon.Silent|reckon.Restores)
	})
	if !isTraced || drillOnlyWarns {
		return apprecord.CheckBasicRules(h)
	}
	return apprecord.CheckRules(h)
}
