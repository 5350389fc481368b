package drill

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/report"
)

// ended returns a scenario with the problems, which fail it if the verdict is invalid.
func ended(name string, verdict results.Status, problems ...report.AppProblem) *Result {
	r := &Result{
		Scenario: name, Name: name, Command: "drill --only " + name, Verdict: verdict, Reason: "why", Problems: problems,
		App: &results.App{Observed: &results.AppObserved{
			Traced: true, Registrations: []results.AppHolding{{TTL: 10}},
			Rules: []results.AppRule{
				{Name: "watches", Outcome: "kept"}, {Name: "leader", Outcome: "not checked", Detail: "it needs a probe"},
			},
		}},
	}
	if verdict == results.StatusInvalid {
		r.Failed = []check.Result{{Name: apprecord.RulesCheckName}}
	}
	return r
}

func failed(name string, problems ...report.AppProblem) *Result {
	return ended(name, results.StatusInvalid, problems...)
}

func lost(instance, keys string) report.AppProblem {
	p := newProblem(instance, "lost", "retry", report.AppProblemLine{At: 2 * time.Second, Text: "it\nwent"})
	p.Rule = apprecord.Watches
	p.Keys = keys
	return p
}

func TestEachBugIsOneProblem(t *testing.T) {
	a := lost("app on c2", "a")
	b := lost("app on c2", "b")
	ofStore := failed("x")
	slow := failed("x", a)
	stormy := ended("x", results.StatusValid)
	ofStore.Failed = []check.Result{{Name: "durable"}}
	slow.Failed = nil
	slow.MissedThresholds = "app exits = 0"
	stormy.App.Observed.Storm = true
	warning := b
	warning.Warning = true
	for name, c := range map[string]struct {
		all  []*Result
		want string
	}{
		"two scenarios": {[]*Result{failed("x", a), failed("cut-off", a)}, "✗ app on c2 lost a in cut-off, x"},
		"two instances": {[]*Result{failed("x", lost("app on c10", "a"), a)}, "✗ app on c2 and c10 lost a in x"},
		"two services": {
			[]*Result{failed("x", a, lost("web on c1", "a"))}, "✗ app on c2 lost a in x | ✗ web on c1 lost a in x",
		},
		"keys that go together": {[]*Result{failed("x", a, b), failed("y", a, b)}, "✗ app on c2 lost a and b in x, y"},
		"keys that do not": {
			[]*Result{failed("x", a, b), failed("y", a)}, "✗ app on c2 lost a in x, y | ✗ app on c2 lost b in x",
		},
		"a warning": {[]*Result{ended("x", results.StatusValid, a)}, "! app on c2 lost a in x"},
		"a warning that fails elsewhere": {
			[]*Result{ended("x", results.StatusValid, a), failed("y", a)}, "✗ app on c2 lost a in y, x (warning)",
		},
		"an inconclusive run":    {[]*Result{ended("x", results.StatusInconclusive, a)}, ""},
		"etcd's own failure":     {[]*Result{ofStore}, "✗ etcd failed the check durable in x"},
		"a threshold":            {[]*Result{slow}, "✗ the run missed a threshold in x | ! app on c2 lost a in x"},
		"a run that is not read": {[]*Result{{Name: "x", Verdict: results.StatusInvalid}}, "✗ x failed in x"},
		"a storm":                {[]*Result{stormy}, "! the application sent a storm of requests in x"},
		"a warning beside a failure": {
			[]*Result{failed("x", a, warning)}, "✗ app on c2 lost a in x | ! app on c2 lost b in x",
		},
	} {
		var got []string
		for _, p := range new(Drill).Report(c.all).Problems {
			got = append(got, p.Mark()+" "+p.Title()+" in "+p.Where())
		}
		if strings.Join(got, " | ") != c.want {
			t.Errorf("%s: %q, want %s", name, got, c.want)
		}
	}
}

func TestPrint(t *testing.T) {
	const c1 = "app on c1"
	covered := func(label string, names ...string) history.Event {
		return apprecord.NewCoverage(apprecord.Coverage{Label: label, Names: names})
	}
	exit := apprecord.NewExit(c1, "", "")
	narrowed := lost(c1, "e")
	narrowed.Repeat = []string{"--request", "put e"}
	all := []*Result{
		ended("baseline", results.StatusValid), ended("cold-start", results.StatusValid),
		ended("no-quorum", results.StatusInconclusive), failed("compacted", narrowed),
		failed("cut-off", lost(c1, "a"), lost(c1, "b"), lost(c1, "c"), lost(c1, "d")),
	}
	all[0].Events = []history.Event{exit, covered("requests", "put a", "get b"), covered("watches", "cfg/")}
	all[1].Events = []history.Event{apprecord.New(apprecord.Ready, c1, ""), exit, covered("registrations", "svc/*")}
	all[2].Events = []history.Event{covered("updates", "cfg/")}
	d := Drill{Skipped: map[string]string{"restored": "why"}, GivenUpLater: []string{"the key lock/*"}}
	var out strings.Builder
	d.Report(all).Print(&out)
	const want = `FAILED  2 problems, in 2 of 5 scenarios; 1 more undecided; 1 passed after a restart. ` +
		`Holds: svc/* (TTL 10 s). Watches: cfg/.

✗ app on c1 lost a, b, c and 1 more    in cut-off
      2.0 s   it went
  keys: a, b, c and d
  remedy: retry
  if intended: --app-ignore watches
  repeat: drill --only cut-off

✗ app on c1 lost e    in compacted
      2.0 s   it went
  remedy: as for "app on c1 lost a, b, c and 1 more"
  if intended: --app-ignore watches
  repeat: drill --only compacted --request 'put e'

✓ baseline         watching
↻ cold-start       watching; needed 1 restart
? no-quorum        why
- restored         skipped: why

coverage:
  registrations: svc/*
  watches: cfg/
  requests:
    put a
    get b

given up without a fault, and so not expected back: the key lock/*
the rule leader was not checked: it needs a probe
`
	if out.String() != want {
		t.Errorf("printed\n%s", &out)
	}
}

func TestWarningsFailOnlyOnRequest(t *testing.T) {
	for want, problems := range map[results.Status][]report.AppProblem{
		results.StatusValid: nil, results.StatusInvalid: {lost("app on c1", "a")},
	} {
		r := new(Drill).Report([]*Result{ended("x", results.StatusValid, problems...)})
		if r.Verdict != results.StatusValid {
			t.Errorf("%v without the flag: got %s, want a pass", problems, r.Verdict)
		}
		r.FailOnWarning()
		assert.Equal(t, want, r.Verdict, "%v", problems)
		assert.Equal(t, problems != nil, r.Rows[0].FailsByWarning, "%v", problems)
	}
}

func TestTotalTime(t *testing.T) {
	var got []time.Duration
	for _, jobs := range []int{1, 2, 3, 1 << 30} {
		got = append(got, TotalTime([]time.Duration{3, 9, 5, 4}, jobs))
	}
	if want := []time.Duration{21, 12, 9, 9}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// withRule returns a passed scenario that has only this finding.
func withRule(name, rule, outcome, detail string) *Result {
	r := ended(name, results.StatusValid)
	r.App.Observed.Rules = []results.AppRule{{Name: rule, Outcome: outcome, Detail: detail}}
	return r
}

func TestNotesBlameNoFlagThatTheDrillAdded(t *testing.T) {
	const off, unchecked = "--app-ignore turns it off", "not checked"
	stale := withRule(StaleView, "watches", unchecked, off)
	for name, c := range map[string]struct {
		all  []*Result
		want string
	}{
		"alone": {
			[]*Result{stale}, "stale-view leaves it out, because --app-change may alter what the application needs",
		},
		"another reason":    {[]*Result{stale, withRule("x", "watches", unchecked, "no watch")}, "no watch"},
		"checked elsewhere": {[]*Result{stale, withRule("x", "watches", "kept", "")}, ""},
		"the user's flag":   {[]*Result{withRule(StaleView, "updates", unchecked, off)}, off},
	} {
		_, got, _ := strings.Cut(strings.Join(new(Drill).Report(c.all).Notes, "\n"), " was not checked: ")
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAPassNamesEachKeptRule(t *testing.T) {
	for _, rule := range apprecord.Rules() {
		row := new(Drill).Report([]*Result{withRule("x", string(rule), "kept", "")}).Rows[0]
		if row.Text == "no rule was checked" {
			t.Errorf("the rule %s was kept, and the row says %q", rule, row.Text)
		}
	}
}

func TestScenarioOutcomeAgreesWithTheDrill(t *testing.T) {
	warning := lost("app on c1", "a")
	for _, c := range []struct {
		result        *Result
		failOnWarning bool
		want          string
	}{
		{ended("x", results.StatusValid), true, "passed"},
		{ended("x", results.StatusValid, warning), false, "passed with a warning"},
		{ended("x", results.StatusValid, warning), true, "failed by a warning"},
		{ended("x", results.StatusInvalid, warning), true, "failed"},
	} {
		if got := new(Drill).ScenarioOutcome(c.result, c.failOnWarning); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestMissedChangeAfterARestoreIsTheOperators(t *testing.T) {
	missed := lost("app on c1", "a")
	missed.Rule = apprecord.Updates
	missed.Remedy = ""
	for scenario, want := range map[string]bool{"restored": true, "cut-off": false} {
		p := new(Drill).Report([]*Result{ended(scenario, results.StatusValid, missed)}).Problems[0]
		if got := strings.Contains(p.Remedy, "operator"); got != want {
			t.Errorf("%s: got the remedy %q; want the operator named: %v", scenario, p.Remedy, want)
		}
	}
}

func TestUncheckedValuesAreNamed(t *testing.T) {
	for _, c := range []struct{ writes, traced, probed, want bool }{
		{writes: true, traced: true, want: true},
		{writes: true, traced: true, probed: true},
		{traced: true},
		{want: true}, // another etcd does not show the writes
	} {
		r := ended("x", results.StatusValid)
		r.App.Services = []results.AppService{{Unprobed: !c.probed}}
		r.App.Observed.Traced = c.traced
		if c.writes {
			r.Events = []history.Event{apprecord.New(apprecord.WroteKeys, apprecord.Whole, "")}
		}
		notes := new(Drill).Report([]*Result{r}).Notes
		if got := strings.Contains(strings.Join(notes, " "), "--app-probe"); got != c.want {
			t.Errorf("%+v: got the notes %q", c, notes)
		}
	}
}
