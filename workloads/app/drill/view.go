package drill

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// StaleView is the scenario of --app-view and --app-change.
const StaleView = "stale-view"

var staleView = scenario{
	name: StaleView,
	skip: func(a application) string {
		if !a.Rule(string(apprecord.View)).IsKept() {
			return "it needs the rule view, with --app-view and --app-change"
		}
		return ""
	},
	schedule: func(a application, t *timeline) {
		t.outage = a.ttl + 10
		t.cutOff(a.firstHosts...)
		t.add(2, 3, "change-keys")
	},
	// After the user's change the application may rightly hold other things, and the control makes no change.
	ignores: []apprecord.Rule{
		apprecord.Registrations, apprecord.Watches, apprecord.Polls, apprecord.Writes, apprecord.Leaks, apprecord.Leases,
	},
}

// addIgnoredRules turns off the rules that the scenario ignores.
func (s scenario) addIgnoredRules(flags, common plan.Flags) {
	ignored := slices.Clone(common["app-ignore"])
	for _, rule := range s.ignores {
		ignored = append(ignored, string(rule))
		flags["app-ignore"] = ignored
	}
}
