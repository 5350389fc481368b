package drill

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/report"
)

// A Result is what came of one scenario.
type Result struct {
	Scenario string
	Name     string // the scenario, and its number if a saved drill repeats it
	Cell     string // its name in the matrix
	Command  string // repeats it
	Verdict  results.Status
	Reason   string // why the run is not valid

	// The rest is missing if the run did not get that far.
	App              *results.App
	Events           []history.Event
	Problems         []report.AppProblem
	Failed           []check.Result
	MissedThresholds string
	Page             string // the path of its report, from the drill's directory
	Figure           []byte // its keys and watches, as SVG
}

func (r Result) isDecided() bool {
	return r.Verdict == results.StatusValid || r.Verdict == results.StatusInvalid
}

// Covered returns what the scenario covered. An undecided one covered nothing.
func (r Result) Covered() []apprecord.Coverage {
	if !r.isDecided() {
		return nil
	}
	return apprecord.CoverageIn(r.Events)
}

func (r Result) repeatWith(arguments []string) string {
	return strings.TrimSpace(r.Command + " " + results.ShellJoin(arguments...))
}

// restarts returns how often an instance of a passed scenario exited by itself, after it had been ready.
func (r Result) restarts() (n int) {
	ready := map[string]bool{}
	for _, e := range r.Events {
		switch {
		case e.Kind != apprecord.Kind || r.Verdict != results.StatusValid:
		case e.Step == apprecord.Ready:
			ready[e.Subject] = true
		case e.Step == apprecord.Exited && ready[e.Subject]:
			n++
		}
	}
	return n
}

func (r Result) observed() *results.AppObserved {
	if r.App == nil {
		return nil
	}
	return r.App.Observed
}

// hasUncheckedValues reports whether the application may have written keys, and has no probe. No rule reads values.
func (r Result) hasUncheckedValues() bool {
	wrote := slices.ContainsFunc(r.Events, func(e history.Event) bool { return e.Step == apprecord.WroteKeys })
	return r.observed() != nil && (wrote || !r.observed().Traced) && !isProbed(r.App)
}

// longestOverlap returns the seconds for which two instances of a service led at once.
func (r Result) longestOverlap() (longest float64) {
	for _, s := range cmp.Or(r.App, new(results.App)).Services {
		for _, span := range cmp.Or(s.Leadership, new(results.AppLeadership)).Overlaps {
			longest = max(longest, span[1]-span[0])
		}
	}
	return longest
}

// describeNoticing returns text such as "noticed after 12.0 s, " if dropped watches were opened again, and else "".
func (r Result) describeNoticing() (text string) {
	var droppedAt time.Duration
	for _, e := range r.Events {
		switch {
		case e.Kind == history.Injected && trait.Has(e.Subject, reckon.Silent):
			droppedAt = e.At
		case e.Kind == apprecord.Kind && e.Step == apprecord.Reopened && droppedAt > 0:
			text = "noticed after " + human.Length(float64((e.At - droppedAt).Milliseconds())) + ", "
		}
	}
	return text
}

func (r Result) scenario() scenario { return findScenario(r.Scenario) }

// findScenario returns the zero value for the baseline, and for a name of the user's.
func findScenario(name string) scenario {
	if i := slices.IndexFunc(scenarios, func(s scenario) bool { return s.name == name }); i >= 0 {
		return scenarios[i]
	}
	return scenario{}
}

// describePass says what was checked, and what the fault cost.
func describePass(app *results.App) string {
	o := app.Observed
	isKept := func(rule apprecord.Rule) bool { return o.Rule(string(rule)).IsKept() }
	var parts []string
	add := func(applies bool, text string) {
		if applies {
			parts = append(parts, text)
		}
	}
	add(isKept(apprecord.Registrations) && o.Unregistered == 0, "registered throughout")
	add(isKept(apprecord.Registrations) && o.Unregistered > 0, "unregistered for "+human.Length(o.Unregistered))
	add(isKept(apprecord.Watches), "watching")
	const promptly = 1000 // ms; reckon notices a change only with its next snapshot
	add(isKept(apprecord.Updates) && o.UpdateDelay < promptly, "updated")
	add(isKept(apprecord.Updates) && o.UpdateDelay >= promptly, "updated after "+human.Length(o.UpdateDelay))
	add(isKept(apprecord.Leader), "one leader at the end")
	add(isKept(apprecord.Polls), "polling")
	add(isKept(apprecord.Writes), "writing")
	add(isKept(apprecord.Orphans), "no lock left behind")
	add(isKept(apprecord.Leases) && !isKept(apprecord.Registrations), "no expired lease in use")
	add(isKept(apprecord.Leaks) && len(parts) == 0, "no leak")
	add(isKept(apprecord.View), "view up to date")
	add(isProbed(app), "serving")
	add(len(parts) == 0, "no rule was checked")
	return strings.Join(parts, ", ")
}
