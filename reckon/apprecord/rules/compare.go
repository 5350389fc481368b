package rules

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// The rules of this file compare the application's work with that in the survey.

// stoppedProblems returns a problem for each of the selected routines that has not resumed.
func (j *Judge) stoppedProblems(test func(apprecord.RequestKind) bool, what string) (all []apprecord.Problem) {
	for _, r := range j.Stopped(j.Since(), test) {
		instance := apprecord.Whole
		most := 0
		kind := j.KindOf(r.Kind)
		if names := j.Instances(); len(names) == 1 {
			instance = names[0]
		}
		var evidence []apprecord.Evidence
		senders := j.Senders(kind)
		for _, name := range slices.Sorted(maps.Keys(senders)) { // another instance may have sent it only once
			if s := senders[name]; s.Last() < j.Since() && s.CountSince(0) > most {
				instance = name
				most = s.CountSince(0)
				evidence = []apprecord.Evidence{{At: s.Last(), Text: fmt.Sprintf("last successful %q", kind)}}
			}
		}
		keys := kind.FirstPattern()
		if !slices.ContainsFunc(all, func(p apprecord.Problem) bool { return p.Keys == keys }) {
			all = append(all, j.problem(instance, what, keys, "it has not resumed", evidence...))
		}
	}
	return all
}

// judgeRoutines returns the finding of a rule about the selected routines. They get one period, however short the time
// to recover is.
func (j *Judge) judgeRoutines(f apprecord.Finding, test func(apprecord.RequestKind) bool) apprecord.Finding {
	if f.Problems != nil && j.Now <= j.Since()+j.Period+maxPause {
		f = wait(f.Rule, "the run ended before its next regular request was due")
	}
	for _, r := range j.Routines {
		if pattern := j.KindOf(r.Kind).FirstPattern(); test(r.Kind) && !slices.Contains(f.Covered, pattern) {
			f.Covered = append(f.Covered, pattern)
		}
	}
	if f.Covered == nil {
		return apprecord.Finding{}
	}
	return f
}

func (j *Judge) judgePolls(rule apprecord.Rule) apprecord.Finding {
	problems := j.stoppedProblems(apprecord.RequestKind.IsRead, "stopped polling")
	writes := j.stoppedProblems(apprecord.RequestKind.IsKeyWrite, "")
	for i, p := range problems {
		// A key that it also writes is the state of its work, and no poll.
		if slices.ContainsFunc(writes, func(w apprecord.Problem) bool { return w.Keys == p.Keys }) {
			problems[i].What = stoppedWriting
			problems[i].Remedy = apprecord.Writes.Remedy()
		}
	}
	return j.judgeRoutines(rule.Judge(problems...), apprecord.RequestKind.IsRead)
}

const stoppedWriting = "stopped writing"

func (j *Judge) isBroken(rule apprecord.Rule, judge func(apprecord.Rule) apprecord.Finding) bool {
	return !j.Config.Ignores(rule) && judge(rule).Outcome == apprecord.RuleBroken
}

// judgeLeases is broken by an instance that keeps writing with a lease that has ended, even if another does its work.
func (j *Judge) judgeLeases(rule apprecord.Rule) apprecord.Finding {
	x := j.Config.Expected
	f := rule.Kept()
	switch {
	case x.LeaseTTL == 0, j.isBroken(apprecord.Registrations, j.judgeRegistrations): // one bug is one problem
		return apprecord.Finding{}
	case x.LeaseTTL > apprecord.MaxTTL: // a correct client may notice the end only at its next renewal
		return rule.Unchecked(fmt.Sprintf("it has a lease of more than %.0f s", apprecord.MaxTTL.Seconds()))
	case len(j.Leaseless) > 0 && (x.LockTime > 0 || !j.Expects(apprecord.Registrations)):
		f = wait(rule, "an instance neither replaced a lost lease nor kept using it")
	}
	var problems []apprecord.Problem
	for _, lease := range slices.Sorted(maps.Keys(j.Expired)) {
		switch use := j.Expired[lease]; {
		case use.Tries.IsRegular(j.Now):
			state := fmt.Sprintf("etcd has refused %d writes with it, such as of %s",
				use.Tries.CountSince(0), apprecord.ShowKey(use.Key))
			problems = append(problems, j.problem(use.Instance, "kept using an expired lease", "", state))
		case j.Now-use.Tries.Last() <= max(drillLasting, j.Period)+maxPause:
			f = wait(rule, "the run ended soon after a write with an expired lease")
		}
	}
	if len(problems) > 0 {
		return rule.Judge(problems...)
	}
	return f
}

// judgeWrites warns if a regular write has stopped, or if more instances do it than in the survey.
func (j *Judge) judgeWrites(rule apprecord.Rule) apprecord.Finding {
	if j.isBroken(apprecord.Orphans, j.judgeOrphans) || j.isBroken(apprecord.Leases, j.judgeLeases) {
		return apprecord.Finding{} // that is why they have stopped
	}
	problems := j.stoppedProblems(apprecord.RequestKind.IsKeyWrite, stoppedWriting)
	for _, r := range j.Routines {
		if writers := j.BusyWriters(r); len(writers) > r.Instances {
			state := fmt.Sprintf("%s each write it as often as the busiest of %d did in the survey",
				strings.Join(writers, " and "), r.Instances)
			p := j.problem(apprecord.Service(writers[0]), "had more instances than usual writing",
				j.KindOf(r.Kind).FirstPattern(), state)
			p.Remedy = "stop the work when its lease ends"
			problems = append(problems, p)
		}
	}
	f := j.judgeRoutines(warn(rule, problems...), apprecord.RequestKind.IsKeyWrite)
	if j.Config.Mode == apprecord.Scenario && !j.Config.Expected.Measured {
		return rule.Unchecked("an older reckon has saved this drill")
	}
	return f
}

// judgeOrphans is broken by a lock that a failed request was about, if regular writes have stopped. A lock that lasts
// without a fault too counts only if all of them have. Any other lock warns if it lasts far longer than in the survey.
func (j *Judge) judgeOrphans(rule apprecord.Rule) apprecord.Finding {
	x := j.Config.Expected
	isWrite := func(r apprecord.Routine) bool { return r.Kind.IsKeyWrite() }
	stopped := j.Stopped(j.Since(), apprecord.RequestKind.IsKeyWrite)
	writes := len(slices.DeleteFunc(slices.Clone(j.Routines), func(r apprecord.Routine) bool { return !isWrite(r) }))
	isIdle := writes > 0 && len(stopped) == writes
	f := rule.Kept()
	switch {
	case len(j.LockPatterns()) == 0, !x.InjectsAtStart() && x.LockTime == 0:
		return apprecord.Finding{}
	case writes == 0 && x.LockTime == 0:
		return rule.Unchecked("it has no regular writes, so a forgotten lock looks like one that is in use")
	case isIdle:
		f = wait(rule, "its regular writes have stopped, but no failed request has left a lock behind")
	}
	var problems []apprecord.Problem
	for _, l := range j.Locks() {
		isBlocking := l.Injection != nil && len(stopped) > 0 && (!l.Lasts || isIdle)
		excess := j.Now - l.At - x.LockTime
		switch isSuspect := x.LockTime > 0 && !l.Lasts && (excess > maxPause || l.Injection != nil); {
		case !isBlocking && !isSuspect:
			continue
		case !l.IsRenewed, !isBlocking && excess <= drillLasting:
			f = wait(rule, "the run ended before a lock was released or had expired")
			continue
		}
		state := fmt.Sprintf("its lease is still renewed; no lock lasted for more than %v in the survey", x.LockTime)
		if isBlocking {
			state = fmt.Sprintf("its lease is still renewed, and %q has not resumed", j.KindOf(stopped[0].Kind))
		}
		p := j.problem(l.Instance, "left behind the lock", apprecord.ShowKey(l.Pattern), state,
			apprecord.Evidence{At: l.At, Text: apprecord.ShowKey(l.Key) + " created"})
		if p.Warning = !isBlocking; l.Injection != nil {
			j.attribute(&p, l.Injection)
		}
		problems = append(problems, p)
	}
	if len(problems) > 0 {
		f = rule.Judge(problems...)
	}
	f.Covered = j.LockPatterns()
	return f
}

// minLeak is one for each lease that a drill revokes. Fewer prove no leak, because etcd's Go client itself can reopen
// a cancelled watch.
const minLeak = 3

func (j *Judge) judgeLeaks(rule apprecord.Rule) apprecord.Finding {
	var problems []apprecord.Problem
	compare := func(what string, now, usual int) {
		if now >= usual+minLeak {
			state := fmt.Sprintf("it has %d, and had at most %d without a fault", now, usual)
			problems = append(problems, j.problem(apprecord.Whole, what, "", state))
		}
	}
	compare(apprecord.LeakedWatchers, j.Count().Watchers, j.UsualCount().Watchers)
	compare(apprecord.LeakedLeases, j.Count().Leases, j.UsualCount().Leases)
	if len(problems) == 0 && !j.Expects(apprecord.Registrations) && !j.Expects(apprecord.Watches) {
		return apprecord.Finding{}
	}
	return warn(rule, problems...)
}
