package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

type row struct {
	name        apprecord.Rule
	judge       func(*Judge, apprecord.Rule) apprecord.Finding
	needsSurvey bool
}

// table has the rules, except view; see apprecord.JudgeViews. A rule returns how it stands now, or no outcome if it does
// not apply. Judge.Findings and Judge.IsDecided add the modes, the ignores and the deadlines.
var table = []row{
	{apprecord.Registrations, (*Judge).judgeRegistrations, true},
	{apprecord.Watches, (*Judge).judgeWatches, true},
	{apprecord.Updates, (*Judge).judgeUpdates, false},
	{apprecord.Leader, (*Judge).judgeLeader, false},
	{apprecord.Polls, (*Judge).judgePolls, true},
	{apprecord.Orphans, (*Judge).judgeOrphans, true},
	{apprecord.Writes, (*Judge).judgeWrites, true},
	{apprecord.Leaks, (*Judge).judgeLeaks, true},
	{apprecord.Leases, (*Judge).judgeLeases, false},
}

// NeedsSurvey reports whether the rule compares with a run without faults. It holds in the survey, and the control may
// excuse it.
func NeedsSurvey(rule string) bool {
	return slices.ContainsFunc(table, func(r row) bool { return string(r.name) == rule && r.needsSurvey })
}

func wait(rule apprecord.Rule, why string) apprecord.Finding {
	return apprecord.Finding{Rule: rule, Outcome: waiting, Detail: why}
}

func warn(rule apprecord.Rule, problems ...apprecord.Problem) apprecord.Finding {
	for i := range problems {
		problems[i].Warning = true
	}
	return rule.Judge(problems...)
}

// problem returns a problem whose evidence ends with the present state.
func (j *Judge) problem(instance, what, keys, state string, evidence ...apprecord.Evidence) apprecord.Problem {
	if j.Now > j.Deadline() {
		state += " (--app-recovery-timeout)"
	}
	slices.SortStableFunc(evidence, func(a, b apprecord.Evidence) int { return cmp.Compare(a.At, b.At) })
	evidence = append(evidence, apprecord.Evidence{At: j.Now, Text: state})
	return apprecord.Problem{Instance: instance, What: what, Keys: keys, Evidence: evidence}
}

func (j *Judge) judgeRegistrations(rule apprecord.Rule) apprecord.Finding {
	switch lost, isUntested := j.Lost(rule); {
	case !j.Expects(rule):
		return rule.Unchecked("it kept no leased key alive before the fault")
	case len(lost) > 0 && j.HasUnlistedLeases():
		return rule.Unchecked("its keys may have come back with leases beyond the limit")
	case len(lost) > 0:
		return j.judgeLosses(rule, lost, "did not re-register", "leased key")
	case isUntested:
		return wait(rule, "a lease was neither renewed nor expired within --app-recovery-timeout")
	}
	return rule.Kept()
}

func (j *Judge) judgeWatches(rule apprecord.Rule) apprecord.Finding {
	switch lost, isUntested := j.Lost(rule); {
	case !j.Expects(rule):
		return rule.Unchecked("it had no lasting watch before the fault")
	case len(lost) > 0:
		return j.judgeLosses(rule, lost, "stopped watching", "watch")
	case isUntested:
		return wait(rule, "the run ended before a watch had lasted")
	}
	return rule.Kept()
}

func (j *Judge) judgeLosses(rule apprecord.Rule, lost []*Loss, what, noun string) apprecord.Finding {
	if j.Config.Mode == apprecord.Scenario && j.Now > j.Deadline() && j.FollowsStall(lost) {
		return apprecord.Finding{Rule: rule, Outcome: apprecord.RuleUnchecked, Detail: stallExcuse, Stalled: true}
	}
	var problems []apprecord.Problem
	for _, l := range lost {
		state := "still no " + noun
		if l.Since == 0 {
			state = fmt.Sprintf("the %s is there, but has not lasted for %.0f s", noun, j.MinHoldingTime().Seconds())
		} else if l.Expected > 1 {
			state = fmt.Sprintf("%d of %d still missing", l.Count, l.Expected)
		}
		p := j.problem(l.Instance, what, l.Keys, state, l.Evidence...)
		if rule == apprecord.Watches && l.IsWatching {
			p.What = "lost one of its watches of"
		}
		problems = append(problems, p)
	}
	return rule.Judge(problems...)
}

func (j *Judge) judgeUpdates(rule apprecord.Rule) apprecord.Finding {
	var problems []apprecord.Problem
	for _, l := range j.MissedChanges() {
		state := "no event or read has shown the change"
		if l.Count > 1 {
			state = fmt.Sprintf("no event or read has shown %d changes", l.Count)
		}
		problems = append(problems, j.problem(l.Instance, "missed a change in", l.Keys, state, l.Evidence...))
	}
	switch delivered, pending, delay := j.Changes(); {
	case !j.Config.Traced:
		return rule.Unchecked("only the built-in etcd shows what it sent to whom")
	case len(problems) > 0:
		return rule.Judge(problems...)
	case !j.Expects(apprecord.Watches):
		return rule.Unchecked("it had no lasting watch before the fault")
	case delivered > 0:
		return apprecord.Finding{Rule: rule, Outcome: apprecord.RuleKept, Delay: delay}
	case pending > 0:
		return rule.Unchecked("it no longer watches the ranges that changed")
	case len(j.KeysToRewrite()) == 0:
		return rule.Unchecked("its watched ranges have no key to change, apart from its own; --app-setup can write one")
	}
	return rule.Unchecked("nothing changed in its watched ranges")
}

// judgeLeader expects one leader in each service that has a leader probe. One slow probe breaks nothing.
// JudgeOverlaps adds the times before the end.
func (j *Judge) judgeLeader(rule apprecord.Rule) apprecord.Finding {
	if len(j.Leaders) == 0 {
		return rule.Unchecked("it needs --app-leader")
	}
	var problems []apprecord.Problem
	f := rule.Kept()
	for _, service := range slices.Sorted(maps.Keys(j.Leaders)) {
		l := j.Leaders[service]
		what := noLeader
		if len(l.Leaders) > 1 {
			what = severalLeaders
		}
		if length := j.Now - l.Since; len(l.Leaders) != 1 && length <= maxPause {
			f = wait(rule, "the run ended while the leader changed")
		} else if len(l.Leaders) != 1 {
			state := fmt.Sprintf("that has lasted for %.0f s", length.Seconds())
			problems = append(problems, j.problem(service, what, "", state, l.Evidence()...))
		}
	}
	if len(problems) > 0 {
		return rule.Judge(problems...)
	}
	return f
}
