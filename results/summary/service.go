package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// withinSLO returns the sentences on the share of operations within the SLO, during and after the faults.
func withinSLO(s results.Summary) (say []string) {
	d := s.Findings.Degraded
	if d == nil {
		return nil
	}
	during, after := "While the fault lasted", "After the fault had ended"
	if len(Acted(s)) > 1 { // and there may be time between them
		during, after = "From the first fault to the end of the last", "After the last fault had ended"
	}
	if s.FaultFrom != nil && s.FaultTo != nil && *s.FaultTo-*s.FaultFrom < 2 {
		during += " (" + amount.Length(1e3*(*s.FaultTo-*s.FaultFrom)) + ")"
	}
	limit := amount.Length(d.Limit)
	if s.Findings.LockWait > 0 {
		limit += ", not counting waits for locks"
	}
	were := " of the operations were within SLO (" + limit + ")"
	if s.Load.InFlight > 0 && s.Findings.Away() != nil {
		were = " of the operations (few are sent in an outage) were within SLO (" + limit + ")"
	}
	if d.Before != nil {
		were += ", against " + amount.Share(*d.Before) + " before"
	}
	if d.During != nil {
		if d.FailedDuring > 0 {
			were += ", and " + amount.Share(d.FailedDuring) + " failed or timed out"
		}
		say, were = append(say, during+", "+amount.Share(*d.During)+were+missedThrough(s, d.Missed)+"."), " were within SLO"
		if d.Refused > 0 {
			say = append(say, "The share within SLO includes the "+amount.Share(d.Refused)+
				" that were told in time that their lease did not exist.")
		}
	}
	if d.After != nil {
		until := fmt.Sprintf("was degraded until %.1f s", d.Until)
		if d.Lasted {
			until = "was still degraded when the load ended"
		} else if d.Until > s.LoadEnd-0.05 {
			until = "was degraded into the last second of the load"
		}
		if d.Failed > 0 {
			were += ", and " + amount.Share(d.Failed) + " failed or timed out"
		}
		if d.Through != "" {
			were += ", most of them through " + d.Through
		}
		say = append(say, after+", "+amount.Share(*d.After)+were+"; service "+until+".")
	}
	return say
}

// Shown returns the degradation, which the run must have, as people are shown it. Where service was down before the
// fault, there is no share before: that counts only operations that had ended by then, and so none that hung.
func Shown(s results.Summary) results.Degradation {
	d := *s.Degradation
	if slices.Contains(s.Findings.Doubts, results.DoubtTrouble) {
		d.Good.Before = nil
	}
	return d
}

// afterLoad says when service was back, where it was not at the end of the load.
func afterLoad(s results.Summary) (say []string) {
	end := s.Findings.End
	if end == nil {
		return nil
	}
	if end.Silent > 0 {
		say = append(say, "Nothing was acknowledged in the last "+amount.Length(end.Silent)+" of the load.")
	}
	var back []string
	if end.Answered > 0 {
		back = append(back, fmt.Sprintf("the next answer came at %.1f s", end.Answered))
	}
	back = append(back, answeredAgain(s, end.Back[:min(len(end.Back), mostMembers)])...)
	if end.Settled > 0 {
		back = append(back, fmt.Sprintf("the cluster had settled by %.1f s", end.Settled))
	}
	if len(back) > 0 {
		ended := fmt.Sprintf("The load ended at %.1f s", s.LoadEnd)
		if s.FaultTo != nil && *s.FaultTo < s.LoadEnd-0.05 && end.Back != nil {
			ended += ", " + amount.Length(1e3*(s.LoadEnd-*s.FaultTo)) + " after the last fault"
		}
		say = append(say, ended+"; "+clauses(back)+".")
	}
	return say
}

// answeredAgain says by when the members had answered again, with one clause for all that fared alike.
func answeredAgain(s results.Summary, all []results.MemberBack) (say []string) {
	var order []string
	members := map[string][]string{}
	for _, m := range all {
		did := " answered none of the remaining " + cmp.Or(kindOf(s, m.Kind), "operations")
		if m.At > 0 {
			did = fmt.Sprintf(" %s again by %.1f s", strings.TrimSpace("had answered "+kindOf(s, m.Kind)), m.At)
		}
		if members[did] = append(members[did], m.Member); len(members[did]) == 1 {
			order = append(order, did)
		}
	}
	for _, did := range order {
		say = append(say, list(slices.SortedFunc(slices.Values(members[did]), link.CompareHosts), "")+did)
	}
	return say
}

// mostExits is how many exits a sentence describes.
const mostExits = 3

// exited says which members' processes ended under faults, and why. Of a member that exits again under the same fault,
// it has the first time.
func exited(s results.Summary) []string {
	all := s.Findings.Exits
	var firsts []results.Exit
	more := map[int]int{}
	for _, e := range all {
		i := slices.IndexFunc(firsts, func(b results.Exit) bool {
			return b.Member == e.Member && e.Strike != nil && b.Strike != nil && *b.Strike == *e.Strike
		})
		if more[i]++; i < 0 {
			firsts = append(firsts, e)
		}
	}
	var each []string
	for i, e := range firsts[:min(len(firsts), mostExits)] {
		who := e.Member
		if more[i] > 0 {
			who += " " + often(1+more[i]) + ", first"
		}
		each = append(each, who+exit(s, e))
	}
	switch {
	case len(all) == 0:
		return nil
	case len(all) == 1:
		say := "The process of " + all[0].Member + " exited" + exit(s, all[0])
		if k := all[0].Strike; k != nil && s.Strikes[*k].Healed != nil {
			say += fmt.Sprintf("; %s ended at %.1f s", s.Strikes[*k].Fault, *s.Strikes[*k].Healed)
		}
		return []string{say + "."}
	case len(firsts) == 1:
		return []string{"The process of " + all[0].Member + " exited " + often(len(all)) + ", first" + exit(s, all[0]) + "."}
	case len(each) < len(firsts):
		return []string{"Processes exited " + often(len(all)) + ", among them " + strings.Join(each, "; ") + "."}
	}
	return []string{"Processes exited " + often(len(all)) + ": " + strings.Join(each, "; ") + "."}
}

// exit says when and why a process ended.
func exit(s results.Summary, e results.Exit) string {
	say := fmt.Sprintf(" at %.1f s", e.At)
	if e.AtStart {
		say += " while starting"
	}
	if e.Strike == nil {
		return say
	}
	own := s.Strikes[*e.Strike]
	if len(e.Others) > 0 {
		names := []string{own.Fault}
		for _, i := range e.Others {
			names = append(names, s.Strikes[i].Fault)
		}
		return say + ", under the faults " + list(names, "")
	}
	if e.AtStart && own.Restarted == e.Member {
		return say + ", after reckon had restarted it for the fault " + own.Fault
	}
	return say + ", under the fault " + own.Fault
}

// defragmented says how long members took to rewrite their databases.
func defragmented(s results.Summary) []string {
	d := s.Findings.Defragmented
	if d == nil {
		return nil
	}
	return []string{fmt.Sprintf("Defragmentation took up to %s (%s; %s in all).",
		amount.Length(d.Took), d.Member, amount.Count(len(s.Defragmentations)))}
}
