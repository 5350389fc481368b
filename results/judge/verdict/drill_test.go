package verdict

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// soundScenario returns a run of a drill in which one operation succeeded, and one rule was kept.
func soundScenario() (*results.Summary, *history.History) {
	s := &results.Summary{App: &results.App{
		Services: []results.AppService{{Unprobed: true}},
		Observed: &results.AppObserved{Rules: []results.AppRule{{Name: "watches", Outcome: "kept"}}},
	}}
	s.Ops.Offered = 1
	for _, name := range []string{"app-rules", "app-recovers", "recovers", "linearizable"} {
		s.Checks = append(s.Checks, check.Result{Name: name, Verdict: check.Valid})
	}
	return s, &history.History{
		Ops: []history.Op{{Stage: history.Load, Outcome: history.OK, Call: time.Second, Return: time.Second}},
		Events: []history.Event{
			apprecord.New(apprecord.Drilled, apprecord.Whole, ""), history.NewPhase("load"),
			history.NewDriver("", 1, history.Late{}),
			history.NewPhase("drain").When(time.Minute), history.NewPhase("done").When(time.Minute),
		},
	}
}

func TestDrillJudgesOnlyTheApplication(t *testing.T) {
	const valid, invalid, inconclusive = results.StatusValid, results.StatusInvalid, results.StatusInconclusive
	for changes, want := range map[string]results.Status{ // the name of a check makes it fail
		"":                           valid,
		"lag":                        valid,
		"lag single-run":             inconclusive,
		"lag app-rules":              invalid,
		"lag app-recovers":           inconclusive,
		"recovers":                   inconclusive,
		"recovers app-rules":         inconclusive,
		"recovers single-run":        invalid,
		"linearizable":               invalid,
		"load-undecided":             valid,
		"load-undecided single-run":  results.StatusUnknown,
		"idle":                       valid,
		"idle single-run":            inconclusive,
		"abandoned":                  inconclusive,
		"abandoned single-run":       valid,
		"absent":                     inconclusive,
		"stalled":                    inconclusive,
		"app-recovers dropped":       invalid,
		"app-recovers warns":         invalid,
		"app-recovers dropped warns": valid,
		"absent app-rules":           invalid,
		"nothing-checked":            inconclusive,
		"nothing-checked probed":     valid,
	} {
		s, h := soundScenario()
		apply := map[string]func(){
			"lag": func() { s.Load.Lag = &results.Lateness{P99: 200e3} },
			"load-undecided": func() {
				s.Checks[2].Verdict = check.Unknown
				s.Checks[3].Verdict = check.Unknown
			},
			"idle":            func() { s.Ops.Offered = 0 },
			"single-run":      func() { h.Events = h.Events[1:] },
			"abandoned":       func() { s.Injections = []results.Injection{{Fault: "compact", Stopped: true}} },
			"absent":          func() { h.Events = append(h.Events, apprecord.New(apprecord.Absent, apprecord.Whole, "")) },
			"stalled":         func() { h.Events = append(h.Events, apprecord.New(apprecord.Stalled, "watches", "")) },
			"dropped":         func() { s.Injections = []results.Injection{{Fault: "drop-connections", Marked: true}} },
			"warns":           func() { s.Checks = s.Checks[1:] },
			"nothing-checked": func() { s.App.Observed.Rules[0].Outcome = "not checked" },
			"probed":          func() { s.App.Services[0].Unprobed = false },
		}
		for i, c := range s.Checks {
			apply[c.Name] = func() { s.Checks[i].Verdict = check.Invalid }
		}
		for change := range strings.FieldsSeq(changes) {
			apply[change]()
		}
		Decide(s, numbers.NewReading(h, numbers.Info{LagBound: 100 * time.Millisecond, Duration: time.Minute}))
		if s.Verdict != want {
			t.Errorf("%q: %s, want %s: %s", changes, s.Verdict, want, s.Reason)
		}
	}
}
