package drill

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/report"
)

// A sighting is a problem of one instance in one scenario.
type sighting struct {
	report.AppProblem
	warning bool
}

// sightings returns the scenario's failures and warnings. A failed scenario has at least one failure, and an undecided
// one accuses nobody.
func (r Result) sightings() (all []sighting) {
	if !r.isDecided() {
		return nil
	}
	for _, p := range r.Problems {
		name := apprecord.RulesCheckName
		if p.Rule == "" {
			name = apprecord.CheckName
		}
		hasFailed := slices.ContainsFunc(r.Failed, func(c check.Result) bool { return c.Name == name })
		all = append(all, sighting{p, p.Warning || !hasFailed})
	}
	fail := func(who, what, detail string) {
		all = append(all, sighting{AppProblem: newProblem(who, what, "", r.lastLine(detail))})
	}
	for _, c := range r.Failed {
		if c.Name != apprecord.RulesCheckName && c.Name != apprecord.CheckName {
			fail("etcd", "failed the check "+c.Name, c.Detail)
		}
	}
	if r.MissedThresholds != "" {
		fail("the run", "missed a threshold", r.MissedThresholds)
	}
	if r.Verdict == results.StatusInvalid && !slices.ContainsFunc(all, func(s sighting) bool { return !s.warning }) {
		fail(r.Name, "failed", r.Reason)
	}
	if r.observed() != nil {
		for _, p := range slices.Concat(r.stormWarnings(), r.nodeWarnings()) {
			all = append(all, sighting{p, true})
		}
	}
	return all
}

func newProblem(who, what, remedy string, lines ...report.AppProblemLine) report.AppProblem {
	return report.AppProblem{Instance: who, What: what, Remedy: remedy, Lines: lines}
}

// lineAt returns a line at a time that counts from the run's epoch.
func (r Result) lineAt(at time.Duration, text string) report.AppProblemLine {
	loadStart, _ := (&history.History{Events: r.Events}).PhaseStart("load")
	return report.AppProblemLine{At: at - loadStart, Text: text}
}

// lastLine returns a line at the end of the run.
func (r Result) lastLine(text string) report.AppProblemLine {
	if len(r.Events) == 0 {
		return report.AppProblemLine{Text: text}
	}
	return r.lineAt(r.Events[len(r.Events)-1].At, text)
}

func (r Result) stormWarnings() []report.AppProblem {
	o := r.observed()
	if !o.Storm {
		return nil
	}
	return []report.AppProblem{newProblem(apprecord.Whole, "sent a storm of requests", "wait between retries",
		report.AppProblemLine{Text: fmt.Sprintf("%.1f requests a second", o.UsualRate)},
		r.lastLine(fmt.Sprintf("the peak was %.0f requests a second", o.PeakRate)))}
}

// nodeWarnings returns a warning for each registration that was missing, and each watch that lacked a change, when the
// fault of a single node ended. What never came back did not wait for the node.
func (r Result) nodeWarnings() (all []report.AppProblem) {
	isHeal := func(e history.Event) bool { return e.Kind == history.Restored || e.Kind == history.Released }
	heal := slices.IndexFunc(r.Events, isHeal)
	if r.scenario().nodeRemedy == "" || len(r.Problems) > 0 || heal < 0 {
		return nil
	}
	const lateness = time.Second // with which a heal may be recorded
	healedAt := r.Events[heal].At
	for _, l := range apprecord.LanesIn(r.Events) {
		for _, s := range l.Spans {
			p := newProblem(l.Instance, "waited for its node to register",
				`use all endpoints, keepalive pings and deadlines; retry a request that fails with "no leader"`,
				r.lineAt(s.From, l.Keys+" is missing"))
			if l.Watch {
				p = newProblem(l.Instance, "waited for its node to see a change in",
					r.scenario().nodeRemedy, r.lineAt(s.From, "a key changed"))
			}
			isLate := s.State == apprecord.Behind || (s.State == apprecord.Missing && !l.Watch)
			if isLate && s.From < healedAt-lateness && s.To >= healedAt-lateness {
				p.Keys, p.Lines = l.Keys, append(p.Lines, r.lineAt(healedAt, "the node's fault ended"),
					r.lineAt(max(s.To, healedAt), "it has caught up"))
				all = append(all, p)
			}
		}
	}
	return all
}
