package apprecord

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Rule is something that an application must have restored after a fault.
type Rule string

// The rules.
const (
	Registrations Rule = "registrations"
	Watches       Rule = "watches"
	Updates       Rule = "updates"
	Leader        Rule = "leader"
	Polls         Rule = "polls"
	Orphans       Rule = "orphans"
	View          Rule = "view"
	Writes        Rule = "writes"
	Leaks         Rule = "leaks"
	Leases        Rule = "leases"
)

// Rules returns all rules.
func Rules() []Rule {
	return []Rule{Registrations, Watches, Updates, Leader, Polls, Orphans, View, Writes, Leaks, Leases}
}

// commonRules is how many rules have a finding in every run. The others have one only where they apply.
const commonRules = 4

// retryAdvice has two parts, because etcd cannot tell a long wait from the last attempt.
const retryAdvice = "retry without a limit, or raise --app-recovery-timeout if it retries slowly"

var remedies = map[Rule]string{
	Registrations: "when keep-alives end, get a new lease and write the keys again; " + retryAdvice,
	Watches:       "when a watch ends, read the range again and watch from that revision; " + retryAdvice,
	Updates:       "resume a watch after the last revision received; if that is compacted, read the range again",
	Leader:        "stop leading when the lease may have expired, and campaign again with a new lease",
	Polls:         "give each read a deadline, and go on reading after an error; " + retryAdvice,
	Orphans: "a request that timed out may have been applied or not: recognise your own lock, and repeat a failed " +
		"release, or else give up the lease",
	View:   "after a lost watch, replace the cache with a new read: drop keys that are gone, and retry a failed read",
	Writes: "go on after an error; if the work has a lease, start it on each new one, also if it looks assigned",
	Leaks:  "end the old watch or keep-alive loop before starting a new one",
	Leases: `get a new lease or session when keep-alives end, or when a write fails with "lease not found"`,
}

// Remedy returns what usually fixes an application that breaks the rule.
func (r Rule) Remedy() string { return remedies[r] }

// The outcomes of a rule. They are the steps of events whose subject is the rule.
const (
	RuleKept      = history.Step("kept")
	RuleBroken    = history.Step("broken")
	RuleWarned    = history.Step("warning") // its problems fail no run
	RuleUnchecked = history.Step("not checked")
)

// A Finding is the outcome of a rule.
type Finding struct {
	Rule    Rule
	Outcome history.Step
	Detail  string        // why the rule is broken or was not checked, and what it leaves out
	Delay   time.Duration // of a kept rule Updates: the longest time that a change took to reach an instance
	Stalled bool          // the rule is unchecked, because it lost something only when etcd stood still after the faults

	// These have events of their own; see Events.
	Problems []Problem
	Covered  []string // the names of what was checked
}

// Kept returns the finding that the rule holds.
func (r Rule) Kept() Finding { return Finding{Rule: r, Outcome: RuleKept} }

// Unchecked returns the finding that the rule was not checked.
func (r Rule) Unchecked(why string) Finding {
	return Finding{Rule: r, Outcome: RuleUnchecked, Detail: why}
}

// NewFinding returns the event of a finding.
func NewFinding(f Finding) history.Event {
	e := New(f.Outcome, string(f.Rule), f.Detail)
	if f.Delay > 0 {
		e.Data = map[string]float64{"delay_ns": float64(f.Delay)}
	}
	return e
}

// FindingOf returns the finding of an event whose step is an outcome.
func FindingOf(e history.Event) Finding {
	return Finding{Rule: Rule(e.Subject), Outcome: e.Step, Detail: e.Detail, Delay: time.Duration(e.Data["delay_ns"])}
}

// RulesCheckName is the name of CheckRules's result.
const RulesCheckName = "app-rules"

// CheckRules judges whether the application used etcd, and broke no rule.
func CheckRules(h *history.History) check.Result { return checkRules(h, Rules(), true) }

// CheckBasicRules judges only the rules that need no control run. It passes an application that was not seen to use
// etcd, because only the built-in etcd shows plain reads and writes.
func CheckBasicRules(h *history.History) check.Result {
	return checkRules(h, []Rule{Registrations, Leader}, false)
}

func checkRules(h *history.History, deciding []Rule, mustUseEtcd bool) check.Result {
	result := func(v check.Verdict, detail string) check.Result {
		return check.Result{Name: RulesCheckName, Verdict: v, Detail: detail}
	}
	var failures, broken, outcomes []string
	usedEtcd := false
	judged := 0
	for _, e := range h.Events {
		if e.Kind != Kind {
			continue
		}
		switch e.Step {
		case Connected, Registered, Watching:
			usedEtcd = true
		case RuleBroken, RuleKept, RuleWarned, RuleUnchecked:
			judged++
			if !slices.Contains(deciding, Rule(e.Subject)) {
				continue
			}
			outcomes = append(outcomes, e.Subject+" "+string(e.Step))
			if e.Step == RuleBroken {
				failures = append(failures, e.Detail)
				broken = append(broken, e.Subject)
			}
		}
	}
	switch {
	case len(failures) > 0:
		wayOut := "if that is intended, add --app-ignore " + strings.Join(broken, ",")
		return result(check.Invalid, strings.Join(append(failures, wayOut), "; "))
	case judged < commonRules:
		return result(check.Unknown, "the run ended before the rules were judged")
	case mustUseEtcd && !usedEtcd:
		return result(check.Unknown, "no instance was seen to use etcd")
	}
	return result(check.Valid, strings.Join(outcomes, ", "))
}
