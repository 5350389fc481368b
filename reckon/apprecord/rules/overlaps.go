package rules

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// stepDownTime is how long an instance may take to notice that its lease has expired.
const stepDownTime = 2 * time.Second

// What the problems of the rule Leader say.
const (
	noLeader       = "had no leader"
	severalLeaders = "had more than one leader"
	lateStepDown   = "did not step down in time"
)

// JudgeOverlaps returns a run's events with the rule Leader broken if two instances led together for too long. A Judge
// sees only who leads after a fault, but the events have every probe.
//
// leaseTTL is the longest TTL of any lease. It counts only if the application had no registration.
func JudgeOverlaps(events []history.Event, leaseTTL time.Duration) []history.Event {
	i := slices.IndexFunc(events, isLeaderFinding)
	if i < 0 || events[i].Detail == ignoredDetail {
		return events
	}
	isOfOtherRule := func(p apprecord.Problem) bool { return p.Rule != apprecord.Leader }
	known := slices.DeleteFunc(apprecord.ProblemsIn(events), isOfOtherRule)
	added := slices.DeleteFunc(longOverlaps(events, leaseTTL), func(p apprecord.Problem) bool {
		return slices.ContainsFunc(known, func(k apprecord.Problem) bool {
			return k.Instance == p.Instance && k.What != noLeader && !k.Warning
		})
	})
	if len(added) == 0 {
		return events
	}
	f := apprecord.Leader.Judge(slices.Concat(known, added)...)
	f.Problems = f.Problems[len(known):] // the others have their events
	judged := f.Events()
	for k := range judged {
		judged[k].At = events[i].At
	}
	return slices.Concat(events[:i], judged, events[i+1:])
}

func isLeaderFinding(e history.Event) bool {
	outcomes := []history.Step{apprecord.RuleKept, apprecord.RuleBroken, apprecord.RuleWarned, apprecord.RuleUnchecked}
	return e.Kind == apprecord.Kind && e.Subject == string(apprecord.Leader) && slices.Contains(outcomes, e.Step)
}

// longOverlaps returns a problem for each service whose longest overlap exceeds what a correct leader needs.
func longOverlaps(events []history.Event, leaseTTL time.Duration) (problems []apprecord.Problem) {
	services := leaderProbes(events)
	noticing := stepDownTime + revocationAllowance(events, leaseTTL)
	for _, service := range slices.Sorted(maps.Keys(services)) {
		var terms []history.Span
		var interval time.Duration // the longest mean of any instance
		for _, probes := range services[service] {
			slices.SortFunc(probes, func(a, b apprecord.Probe) int { return cmp.Compare(a.Call, b.Call) })
			_, proven := apprecord.LeaderTerms(probes, 0)
			terms = append(terms, proven...)
			interval = max(interval, (probes[len(probes)-1].Call-probes[0].Call)/time.Duration(max(1, len(probes)-1)))
		}
		var longest history.Span
		for _, overlap := range apprecord.CoveredBy(2, terms, history.Span{To: math.MaxInt64}) {
			if overlap.Length() > longest.Length() {
				longest = overlap
			}
		}
		if allowed := noticing + interval; longest.Length() > allowed {
			text := fmt.Sprintf("two instances led for %s, and %s is allowed",
				human.Length(human.Millis(longest.Length())), human.Length(human.Millis(allowed)))
			problems = append(problems, apprecord.Problem{
				Instance: service, What: lateStepDown, Remedy: "stop leading as soon as the lease may have expired",
				Evidence: []apprecord.Evidence{{At: longest.From, Text: text}},
			})
		}
	}
	return problems
}

// leaderProbes returns the leader probes since the application was ready, by service and by instance.
func leaderProbes(events []history.Event) map[string]map[string][]apprecord.Probe {
	probes := map[string]map[string][]apprecord.Probe{}
	serviceOf := map[string]string{}
	for _, e := range events {
		switch service, isReady := serviceOf[e.Subject]; {
		case e.Kind != apprecord.Kind:
		case e.Step == apprecord.Ready:
			serviceOf[e.Subject] = apprecord.Group(e)
		case e.Step == apprecord.LeaderProbe && isReady:
			if probes[service] == nil {
				probes[service] = map[string][]apprecord.Probe{}
			}
			probes[service][e.Subject] = append(probes[service][e.Subject], apprecord.ProbeOf(e))
		}
	}
	return probes
}

// revocationAllowance returns the application's TTL if a fault may have taken a lease away, and else 0. A correct
// leader steps down before its lease can expire. But it learns of such a loss only at its next renewal.
func revocationAllowance(events []history.Event, leaseTTL time.Duration) time.Duration {
	var registered time.Duration
	isRevoked := false
	for _, e := range events {
		switch {
		case e.Kind == apprecord.Kind && e.Step == apprecord.Registered:
			registered = max(registered, apprecord.HoldingOf(e).TTL)
		case e.Kind != apprecord.Kind && trait.Has(e.Subject, reckon.RevokesLeases|reckon.Restores|reckon.RunsCommand):
			isRevoked = true
		}
	}
	if !isRevoked {
		return 0
	}
	return cmp.Or(registered, leaseTTL)
}
