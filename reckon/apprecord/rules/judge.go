// Package rules derives facts about a user's application from its record, and judges them. It is pure.
//
// A [Judge] changes only through [Judge.Apply]. A run records each input, so [Replay] reaches the same findings.
package rules

import (
	"io"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Judge follows an application through a run, and applies the rules.
type Judge struct {
	*Tracker
	earlier    []apprecord.Problem // that were left when the time to recover from an earlier step was up
	notServing bool                // an instance did not serve at the end
}

// New returns a judge.
func New(c apprecord.Config) *Judge { return &Judge{Tracker: newTracker(c)} }

// Replay applies a record to a new judge. It returns the judge, and the events that it derived.
func Replay(record io.Reader) (j *Judge, events []history.Event, err error) {
	err = apprecord.ReadRecord(record,
		func(c apprecord.Config) { j = New(c) },
		func(in apprecord.Input) { events = append(events, j.Apply(in)...) })
	return j, events, err
}

// Apply tells the judge the input, and returns the events that follow from it.
func (j *Judge) Apply(in apprecord.Input) (events []history.Event) {
	switch {
	case in.Kind == apprecord.StartEnded:
		j.StartFailed = in.Failed
	case in.Kind == apprecord.PreloadBegan && j.IsStartInjected():
		j.StartFailed = j.StartFailed || j.LacksHoldings(0) || hasOutcome(j.Findings(), apprecord.RuleBroken)
		fallthrough
	case in.Kind == apprecord.StepJudged:
		j.keepProblems()
	}
	switch events = j.Tracker.Apply(in); in.Kind {
	case apprecord.NotServing:
		j.notServing, events = true, j.explainNotServing(in)
	case apprecord.WaitEnded:
		events = append(events, j.finalEvents()...)
	}
	for i := range events {
		events[i].At = in.At
	}
	return events
}

// IsDerived reports whether the event is of a kind that Apply returns.
func IsDerived(e history.Event) bool {
	return e.Kind == apprecord.Kind && slices.Contains([]history.Step{
		apprecord.Registered, apprecord.Watching, apprecord.Absent, apprecord.Baseline, apprecord.Used,
		apprecord.Reopened, apprecord.Connected, apprecord.Stalled, apprecord.RecoveredLate, apprecord.Covered,
		apprecord.RuleKept, apprecord.RuleBroken, apprecord.RuleWarned, apprecord.RuleUnchecked,
		apprecord.ProblemFound, apprecord.LaneDrawn, apprecord.WroteKeys,
	}, e.Step)
}

// waiting is the outcome of a rule that needs more time. Its detail says why it is unchecked if it gets none.
const waiting = history.Step("waiting")

func hasOutcome(all []apprecord.Finding, outcomes ...history.Step) bool {
	return slices.ContainsFunc(all, func(f apprecord.Finding) bool { return slices.Contains(outcomes, f.Outcome) })
}

// ignoredDetail is the detail of a rule that the user has turned off.
const ignoredDetail = "--app-ignore turns it off"

// Findings returns how each rule stands now that applies to the run.
func (j *Judge) Findings() (all []apprecord.Finding) {
	for _, r := range table {
		f := r.judge(j, r.name)
		switch {
		case f.Outcome == "" && j.Gaps[r.name] == nil:
			continue
		case j.Config.Ignores(r.name):
			f = r.name.Unchecked(ignoredDetail)
		case !j.CanJudge():
			f = r.name.Unchecked("no node answered reckon's queries")
		case f.Outcome == "":
			f = r.name.Unchecked("")
		case j.Config.Mode == apprecord.Survey && r.needsSurvey && f.Outcome != apprecord.RuleUnchecked:
			f = apprecord.Finding{Rule: r.name, Outcome: apprecord.RuleKept, Covered: f.Covered}
		}
		if f.Covered == nil {
			f.Covered = j.CoveredNames(r.name)
		}
		if f.Problems == nil && !j.Config.Ignores(r.name) {
			f.Detail = strings.Trim(f.Detail+"; "+strings.Join(j.Gaps[r.name], "; "), "; ")
		}
		all = append(all, f)
	}
	return all
}

// IsRecovered reports whether all rules hold that can be checked.
func (j *Judge) IsRecovered() bool {
	return j.CanJudge() && !hasOutcome(j.Findings(), waiting, apprecord.RuleBroken, apprecord.RuleWarned)
}

// IsDecided reports whether a wait can end: all rules hold, or the time to recover is up. What came back just in time
// gets the time to pass its test.
func (j *Judge) IsDecided() bool {
	switch {
	case !j.CanJudge() || j.Now <= j.Deadline():
		return j.IsRecovered()
	case hasOutcome(j.Findings(), waiting):
		return j.Now > max(j.Deadline()+j.MinHoldingTime(), j.Since()+j.Period)+maxPause
	}
	return true
}

// IsSteady reports whether the load may begin. After a first round, the application must have recovered from it, or
// its time for that must be up.
func (j *Judge) IsSteady() bool {
	switch {
	case !j.IsStartInjected():
		return j.HasAcquired()
	case j.Now < j.InjectedUntil()+maxPause:
		return false
	}
	return j.StartFailed || (j.IsDecided() && (j.Now > j.Deadline() || !j.LacksHoldings(j.InjectedUntil())))
}

// keepProblems keeps the problems of a step whose time to recover is up, because the next step may cure them.
func (j *Judge) keepProblems() {
	for _, f := range j.Findings() {
		if j.Now > j.Deadline() && !j.StartFailed {
			j.earlier = append(j.earlier, j.nameRequests(f).Problems...)
		}
	}
}

// stallExcuse is the detail of a finding that is Stalled.
const stallExcuse = "etcd stood still again while the application recovered"

func (j *Judge) finalEvents() []history.Event {
	events := j.requestCoverage()
	findings := j.Findings()
	if slices.ContainsFunc(j.Kinds(), apprecord.RequestKind.IsKeyWrite) {
		events = append(events, apprecord.New(apprecord.WroteKeys, apprecord.Whole, ""))
	}
	// A stall of etcd may have ended the lease of a forgotten lock.
	if j.StartFailed && !j.notServing && !hasOutcome(findings, apprecord.RuleBroken) {
		events = append(events, apprecord.New(apprecord.RecoveredLate, apprecord.Whole, ""))
	}
	for _, f := range findings {
		if f = j.nameRequests(f); f.Outcome == waiting {
			f.Outcome = apprecord.RuleUnchecked
		}
		if f.Stalled {
			events = append(events, apprecord.New(apprecord.Stalled, string(f.Rule), stallExcuse))
		}
		cured := slices.DeleteFunc(slices.Clone(j.earlier), func(p apprecord.Problem) bool { return p.Rule != f.Rule })
		if f.Problems == nil && len(cured) > 0 {
			f = warn(f.Rule, cured...)
		}
		events = append(events, f.Events()...)
	}
	return events
}
