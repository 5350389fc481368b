package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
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
	if d.Before != nil {
		were += ", against " + amount.Share(*d.Before) + " before"
	}
	if d.During != nil {
		if d.FailedDuring > 0 {
			were += ", and " + amount.Share(d.FailedDuring) + " failed or timed out"
		}
		say, were = append(say, during+", "+amount.Share(*d.During)+were+missedThrough(s, d.Missed)+"."), " were within SLO"
		if d.Refused > 0 {
			say = append(say, "That counts as served the "+amount.Share(d.Refused)+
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
	for _, m := range end.Back[:min(len(end.Back), mostMembers)] {
		if m.At == 0 {
			back = append(back, m.Member+" answered none of the remaining "+cmp.Or(kindOf(s, m.Kind), "operations"))
		} else {
			did := strings.TrimSpace("had answered " + kindOf(s, m.Kind))
			back = append(back, fmt.Sprintf("%s %s again by %.1f s", m.Member, did, m.At))
		}
	}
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

// exited says which members' processes ended under faults.
func exited(s results.Summary) []string {
	all := s.Findings.Exits
	var members []string
	starting := 0
	for _, e := range all {
		if !slices.Contains(members, e.Member) {
			members = append(members, e.Member)
		}
		if e.AtStart {
			starting++
		}
	}
	if len(all) == 0 {
		return nil
	}
	e, how := all[0], ""
	switch {
	case starting == len(all):
		how = " while starting"
	case starting > 0:
		how = fmt.Sprintf("; %d of them while starting", starting)
	}
	switch {
	case len(all) > 1:
		where := fmt.Sprintf(" (%s), first at %.1f s", list(members, ""), e.At)
		if starting == len(all) {
			where, how = how+where, ""
		}
		return []string{"Under faults, processes exited " + often(len(all)) + where + how + "."}
	case e.Strike != nil && e.AtStart && s.Strikes[*e.Strike].Restarted == e.Member:
		return []string{fmt.Sprintf("For the fault %s, reckon restarted %s, which failed to start and exited at %.1f s.",
			s.Strikes[*e.Strike].Fault, e.Member, e.At)}
	case e.Strike != nil:
		how += ", under the fault " + s.Strikes[*e.Strike].Fault
	}
	return []string{fmt.Sprintf("The process of %s exited at %.1f s%s.", e.Member, e.At, how)}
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
