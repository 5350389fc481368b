package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestByDefaultWhatFailsADrillFailsARun(t *testing.T) {
	for name, tc := range map[string]struct {
		fault    string
		untraced bool
		rule     apprecord.Rule
		warning  bool
		want     check.Verdict
	}{
		"a lost watch":             {fault: "leader", rule: apprecord.Watches, want: check.Invalid},
		"a missed change":          {fault: "cut", rule: apprecord.Updates, want: check.Invalid},
		"a stale view":             {fault: "cut", rule: apprecord.View, want: check.Invalid},
		"a leak":                   {fault: "leader", rule: apprecord.Leaks, warning: true, want: check.Valid},
		"a dropped watch":          {fault: "drop-connections", rule: apprecord.Watches, want: check.Valid},
		"a dropped key":            {fault: "drop-connections", rule: apprecord.Registrations, want: check.Invalid},
		"a change after a restore": {fault: "restore-snapshot", rule: apprecord.Updates, want: check.Valid},
		"a watch without a trace":  {fault: "leader", untraced: true, rule: apprecord.Watches, want: check.Valid},
		"a key without a trace": {
			fault: "leader", untraced: true, rule: apprecord.Registrations, want: check.Invalid,
		},
	} {
		events := []history.Event{
			apprecord.NewBaseline(!tc.untraced),
			history.NewInjected(history.Injection{Fault: tc.fault}),
			apprecord.New(apprecord.Connected, "app on c1", ""),
			apprecord.NewFinding(tc.rule.Judge(apprecord.Problem{What: "lost it", Warning: tc.warning})),
		}
		for _, rule := range slices.DeleteFunc(apprecord.Rules(), func(r apprecord.Rule) bool { return r == tc.rule }) {
			events = append(events, apprecord.NewFinding(rule.Kept()))
		}
		got := CheckAuto(&history.History{Events: events})
		if got.Verdict != tc.want {
			t.Errorf("%s: got %v (%s), want %v", name, got.Verdict, got.Detail, tc.want)
		}
		wayOut := "--app-ignore " + string(tc.rule)
		if tc.want == check.Invalid && !strings.HasSuffix(got.Detail, wayOut) {
			t.Errorf("%s: got %q, want it to end in %s", name, got.Detail, wayOut)
		}
	}
}
