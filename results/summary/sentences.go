package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// Sentences puts the findings of a run into words, the gravest first. It decides nothing: what is not among the
// findings is not said.
func Sentences(s results.Summary) string {
	f := s.Findings
	say := slices.Concat(lost(s), broken(s), watchers(f.Watchers), stale(s), forgotten(f.Forgotten),
		leases(f.Leases, slices.ContainsFunc(f.Outages, crowded)))
	late := lateEvents(f.Events)
	if d := f.Away(); d == nil || f.Events == nil || f.Events.Missing > 0 || f.Events.Latest > max(d.Length, s.Unavailability.Down) {
		say, late = append(say, late...), nil
	}
	away := outages(s)
	if s.Kubernetes != nil {
		away = noChanges(s)
	}
	if away != "" {
		say = append(say, away+".")
	}
	say = append(say, late...)
	if d := doubtful(f); d != "" && len(say) > 0 { // none is quoted without it
		say = []string{d + lower(oneSentence(say))}
	} else if d != "" && s.Kibishii == nil {
		say = []string{"Nothing was measured."}
	} else if p := peak(s); p != "" && len(f.Violated) == 0 {
		say = slices.Insert(say, 0, p)
	}
	say = slices.Concat(say, exited(s), denied(f.Leases), outlived(f), unfenced(f.Unfenced), lockWait(f), defragmented(s),
		withinSLO(s), afterLoad(s), felt(s), stopped(s), undecided(f), allowed(f), kept(s))
	if f.Changes != nil {
		say = append(say, changed(*f.Changes))
	}
	return strings.Join(append(say, otherDoubts(f)...), " ")
}

// otherDoubts says why the measurements may not be the store's, as far as no sentence before has said so.
func otherDoubts(f results.Findings) []string {
	var say []string
	for _, d := range f.Doubts {
		if d != results.DoubtHarness && d != results.DoubtRecord && d != results.DoubtRare {
			say = append(say, d.Words())
		}
	}
	if len(say) == 0 {
		return nil
	}
	return []string{"Doubtful: " + strings.Join(say, ", ") + "."}
}

// doubtful is how a sentence begins that may be wrong, as the run or its record is not what it should be.
func doubtful(f results.Findings) string {
	switch {
	case slices.Contains(f.Doubts, results.DoubtHarness):
		return "Inconclusive, so none of this may be the store's doing: "
	case slices.Contains(f.Doubts, results.DoubtRecord):
		return "Not certain, as the record ends early and may lack operations: "
	}
	return ""
}

// oneSentence joins sentences by semicolons.
func oneSentence(all []string) string {
	say := strings.TrimSuffix(all[0], ".")
	for _, next := range all[1:] {
		say += "; " + lower(strings.TrimSuffix(next, "."))
	}
	return say + "."
}

func lower(sentence string) string { return strings.ToLower(sentence[:1]) + sentence[1:] }

// broken says which guarantees were violated, and how the first was; lost writes have a sentence of their own.
func broken(s results.Summary) (say []string) {
	for _, c := range s.Checks {
		switch {
		case c.NotGuaranteed || c.Verdict != check.Invalid || c.Missing != nil:
		case len(say) > 0: // one is enough to begin with; the checks have the others
			say = append(say, violated(c)+".")
		default:
			say = append(say, fmt.Sprintf("%s: %s.", violated(c), sentence(c.Detail)))
		}
	}
	return say
}

// lost says how many acknowledged writes are gone, also where that violates nothing.
func lost(s results.Summary) []string {
	l, all := s.Findings.Lost, s.Stages.Writes()
	if l == nil || l.N+l.Unseen == 0 {
		return nil
	}
	of := amount.Count(l.Of) + " acknowledged writes"
	if l.Partly {
		of = "the " + of + " that could be followed"
		if all > l.Of {
			of += " (of " + amount.Count(all) + ")"
		}
	}
	were := func(n int) string { return strings.TrimSuffix(be(n), " ") }
	gone := amount.Count(l.N) + " of " + of + were(l.N)
	switch {
	case l.N == 0:
		return []string{fmt.Sprintf("%s of %s%s overwritten by writes that had not seen them, which this store does not exclude.", amount.Count(l.Unseen), of, were(l.Unseen))}
	case l.Allowed == results.NotPromised:
		return []string{gone + " lost, which this store does not exclude."}
	case l.Allowed == results.QuorumLost:
		return []string{gone + " lost with the disks of a majority."}
	}
	say := []string{fmt.Sprintf("%s lost: %s.", gone, keys(l.Keys))}
	if l.Partly {
		say = append(say, "Later writes may hide more losses.")
	}
	if l.At != nil {
		when := strings.Join(slices.Compact([]string{amount.Fixed(l.At[0], 1), amount.Fixed(l.At[1], 1)}), " to ")
		say = append(say, fmt.Sprintf("%s acknowledged by %s, %s s into the load.",
			map[bool]string{true: "It was", false: "They were"}[l.N == 1], list(l.By, ""), when))
	}
	if len(l.Then) > 0 {
		say = append(say, fmt.Sprintf("Then, before %s acknowledged another write, came %s.",
			map[bool]string{true: l.By[0], false: "each"}[len(l.By) == 1], numbered(s, results.Downtime{}, l.Then)))
	}
	return say
}

func stale(s results.Summary) []string {
	r := s.Findings.Stale
	if r == nil || r.N == 0 {
		return nil
	} else if s.Outages.LocalReads && len(s.Findings.Violated) == 0 {
		return []string{missed(r, "reads") + ", which this store does not exclude."}
	}
	return []string{missed(r, "reads") + "."}
}

func missed(r *results.StaleReads, reads string) string {
	return fmt.Sprintf("%s of %s %s missed a write that had been acknowledged up to %s before",
		amount.Count(r.N), amount.Count(r.Of), reads, amount.Length(r.Oldest))
}

// allowed says what violates no guarantee, and would surprise an application.
func allowed(f results.Findings) (say []string) {
	if r := f.Serializable; r != nil {
		say = append(say, missed(r, "serializable reads")+", which is allowed.")
	}
	if w := f.LateWrites; w != nil {
		late := "At least " + amount.Count(w.N) + " of the writes of unknown outcome took effect after the client had " +
			"given up, over a newer acknowledged write, which is allowed"
		if w.Remain > 0 {
			late += "; on at least " + amount.Count(w.Remain) + " of the keys the older write was the last"
		}
		say = append(say, late+".")
	}
	return say
}

func forgotten(all []results.Forgotten) (say []string) {
	for _, f := range all[:min(len(all), mostMembers)] {
		when := slices.Compact([]string{amount.Fixed(f.At[0], 1), amount.Fixed(f.At[1], 1)})
		say = append(say, fmt.Sprintf("Member %s had lost data: at %s s, %s of its reads found nothing, for %s of the keys that it had held.",
			f.Member, strings.Join(when, " to "), amount.Count(f.Reads), amount.Count(f.Keys)))
	}
	return say
}

// leases says how many ended early, and how long after their fault unless faults overlap.
func leases(l *results.EndedLeases, overlap bool) []string {
	if l == nil || l.N == 0 {
		return nil
	}
	say := fmt.Sprintf("%s of %s leases ended against their clients' will, as renewals did not get through", amount.Count(l.N), amount.Count(l.Of))
	if l.Last > 0 && !overlap {
		after := slices.Compact([]string{amount.Length(l.First), amount.Length(l.Last)})
		say += ", " + strings.Join(after, " to ") + " after the start of the preceding fault"
	}
	return []string{say + "."}
}

func denied(l *results.EndedLeases) []string {
	if l == nil || l.Denied == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s of the keep-alives%stold that their lease was gone, though it lived on.",
		amount.Count(l.Denied), be(l.Denied))}
}

func outlived(f results.Findings) []string {
	if f.Leases == nil || f.Leases.Outlived == 0 {
		return nil
	}
	say := "Keys outlived their leases' time to live by up to " + amount.Length(f.Leases.Outlived)
	if f.Leases.Overdue >= f.Leases.Outlived {
		say = "Keys outlived their leases' time to live, one by at least " + amount.Length(f.Leases.Outlived)
	}
	if f.Changes != nil && *f.Changes > 0 {
		say += " (it starts anew with each leader)"
	}
	if n := f.Leases.Remain; n > 0 {
		say += ", and at least " + amount.Count(n) + be(n) + "still there when the run ended"
		if f.Leases.Overdue < f.Leases.Outlived {
			say += ", up to " + amount.Length(f.Leases.Overdue) + " overdue"
		}
	}
	return []string{say + "."}
}

func unfenced(u *check.Unfenced) []string {
	if u == nil {
		return nil
	}
	return []string{fmt.Sprintf("%s of %s acknowledged writes without a fencing token took effect after the client had lost its lock "+
		"(the workload had paused %s of these holders on purpose).",
		amount.Count(u.Late), amount.Count(u.Writes), amount.Count(u.Paused))}
}

// watchers says what watch streams noticed of a cluster that was made anew.
func watchers(w *check.Watchers) (say []string) {
	if w == nil {
		return nil
	}
	if w.Unaware > 0 {
		say = append(say, fmt.Sprintf("%d of %d watch streams were not told that revisions were lost, and missed %s of "+
			"the later events.", w.Unaware, w.Open, amount.Count(w.Missed)))
	}
	if w.Told > 0 {
		say = append(say, fmt.Sprintf("%d of %d watch streams were told to start anew.", w.Told, w.Open))
	}
	return say
}

func lateEvents(e *results.LateEvents) (say []string) {
	if e == nil {
		return nil
	}
	if e.Missing > 0 {
		say = append(say, fmt.Sprintf("%s watch event%s never came.", amount.Count(e.Missing), map[bool]string{false: "s"}[e.Missing == 1]))
	}
	if e.Latest >= results.LateFrom {
		say = append(say, fmt.Sprintf("Watch events came up to %s late.", amount.Length(e.Latest)))
	}
	return say
}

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
	were := " of the operations were within SLO (" + amount.Length(d.Limit) + ")"
	if d.Before != nil {
		were += ", against " + amount.Share(*d.Before) + " before"
	}
	if d.During != nil {
		if d.FailedDuring > 0 {
			were += ", and " + amount.Share(d.FailedDuring) + " failed or timed out"
		}
		say, were = append(say, during+", "+amount.Share(*d.During)+were+missedThrough(s, d.Missed)+"."), " were within SLO"
		if d.Refused > 0 {
			say = append(say, "That counts as served the "+amount.Share(d.Refused)+" that were told in time that their lease did not exist.")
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
	case len(all) > 1 && starting == len(all):
		return []string{fmt.Sprintf("Under faults, processes exited %s%s (%s), first at %.1f s.", often(len(all)), how, list(members, ""), e.At)}
	case len(all) > 1:
		return []string{fmt.Sprintf("Under faults, processes exited %s (%s), first at %.1f s%s.", often(len(all)), list(members, ""), e.At, how)}
	case e.Strike != nil && e.AtStart && s.Strikes[*e.Strike].Restarted == e.Member:
		return []string{fmt.Sprintf("For the fault %s, reckon restarted %s, which failed to start and exited at %.1f s.",
			s.Strikes[*e.Strike].Fault, e.Member, e.At)}
	case e.Strike != nil:
		how += ", under the fault " + s.Strikes[*e.Strike].Fault
	}
	return []string{fmt.Sprintf("The process of %s exited at %.1f s%s.", e.Member, e.At, how)}
}

// lockWait returns a sentence on waits for locks, which gaps exclude.
func lockWait(f results.Findings) []string {
	if f.LockWait == 0 {
		return nil
	}
	say := "Clients waited up to " + amount.Length(f.LockWait) + " for a lock"
	if f.Away() == nil && f.WithWaits != nil {
		return []string{say + "."}
	} else if f.Away() == nil {
		return []string{say + ", which is no outage."}
	}
	return []string{say + ". Requests that need no lock were not measured, and may have been served."}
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

// Shown returns the degradation, which the run must have, as people are shown it. Where service was down before the
// fault, there is no share before: that counts only operations that had ended by then, and so none that hung.
func Shown(s results.Summary) results.Degradation {
	d := *s.Degradation
	if slices.Contains(s.Findings.Doubts, results.DoubtTrouble) {
		d.Good.Before = nil
	}
	return d
}

// stopped says which faults did not go on, as a member did not serve.
func stopped(s results.Summary) (say []string) {
	for _, i := range s.Findings.Stopped {
		k := s.Strikes[i]
		say = append(say, fmt.Sprintf("Fault %d (%s) stopped, as an operator would have: %s.", i+1, k.Fault, sentence(k.Missed)))
	}
	return say
}

func undecided(f results.Findings) []string {
	if len(f.Undecided) == 0 {
		return nil
	}
	return []string{"Not decided: " + strings.Join(f.Undecided, ", ") + "."}
}

// kept says what the store kept, or did not have to.
func kept(s results.Summary) (say []string) {
	l := s.Findings.Lost
	switch writes := s.Stages.Writes(); {
	case writes == 0 || l != nil && l.N > 0: // there is nothing to say, or it has been said
	case l != nil && l.Unseen > 0:
		say = append(say, "No other of the writes that could be followed was lost.")
	case l == nil:
		say = append(say, "Whether an acknowledged write was lost is not known.")
	case l.Partly:
		say = append(say, fmt.Sprintf("No acknowledged write lost, of the %s that could be followed (of %s).",
			amount.Count(l.Of), amount.Count(writes)))
	default:
		say = append(say, fmt.Sprintf("No acknowledged write lost (%[1]s of %[1]s).", amount.Count(l.Of)))
	}
	for _, c := range s.Checks {
		switch {
		case c.NotGuaranteed && c.Verdict == check.Invalid && c.Missing == nil:
			say = append(say, fmt.Sprintf("Not %s, which this system does not promise: %s.", c.Name, strings.TrimSuffix(c.Detail, ".")))
		case IsCheck(c, "linearizable") && c.Verdict == check.Valid && !c.NotGuaranteed && (l == nil || l.Allowed != results.QuorumLost):
			say = append(say, "Linearizable.")
		}
	}
	return say
}

// sentence returns the check's explanation without the output of a process that it may quote: that
// stands in lines of its own, after a clause that introduces it.
func sentence(detail string) string {
	first, _, quotes := strings.Cut(detail, "\n")
	if i := strings.LastIndex(first, "; "); quotes && i > 0 {
		first = first[:i]
	}
	return strings.TrimRight(first, ".:?")
}

func changed(n int) string {
	switch n {
	case 0:
		return "No leader change."
	case 1:
		return "One leader change."
	}
	return fmt.Sprintf("%d leader changes.", n)
}
