package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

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

// sentence returns the check's explanation without the output of a process that it may quote: that
// stands in lines of its own, after a clause that introduces it.
func sentence(detail string) string {
	first, _, quotes := strings.Cut(detail, "\n")
	if i := strings.LastIndex(first, "; "); quotes && i > 0 {
		first = first[:i]
	}
	return strings.TrimRight(first, ".:?")
}

// lost returns the sentences on lost acknowledged writes, including losses that the store permits.
func lost(s results.Summary) []string {
	l, all := s.Findings.Lost, s.Stages.Writes()
	if l == nil || l.N == 0 && (l.Unseen == 0 || l.Raced) {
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
	if l.At != nil {
		when := strings.Join(slices.Compact([]string{amount.Fixed(l.At[0], 1), amount.Fixed(l.At[1], 1)}), " to ")
		when += " s into the load"
		if len(l.Under) > 0 {
			when += ", under " + numbered(s, results.Downtime{}, l.Under)
		}
		say = append(say, fmt.Sprintf("%s acknowledged by %s, %s.",
			map[bool]string{true: "It was", false: "They were"}[l.N == 1], list(l.By, ""), when))
	}
	if len(l.Then) > 0 {
		say = append(say, "Then came "+numbered(s, results.Downtime{}, l.Then)+".")
	}
	if l.Partly {
		say = append(say, "Later writes may hide more losses.")
	}
	return say
}

// revived returns the sentence on revocations of leases that a new cluster did not have.
func revived(l *results.LostWrites) []string {
	if l == nil || l.Revocations == 0 {
		return nil
	}
	return []string{"The new cluster lacks " + amount.Count(l.Revocations) +
		" of the acknowledged revocations of leases, so keys that those had deleted may have come back."}
}

func stale(s results.Summary) []string {
	r := s.Findings.Stale
	if r == nil || r.N == 0 {
		return nil
	}
	say := missed(r, "reads")
	if r.Member != "" {
		say += " (the oldest through " + r.Member + ")"
	}
	if s.Outages.LocalReads && len(s.Findings.Violated) == 0 {
		say += ", which this store does not exclude"
	}
	switch {
	case r.Before == r.N:
		say += "; no read was stale once a fault had begun"
	case r.Before > 0:
		say += fmt.Sprintf("; %s of them came before any fault, up to %s behind", amount.Count(r.Before), amount.Length(r.OldestBefore))
	}
	return []string{say + "."}
}

func missed(r *results.StaleReads, reads string) string {
	return fmt.Sprintf("%s of %s %s missed a write that had been acknowledged up to %s before",
		amount.Count(r.N), amount.Count(r.Of), reads, amount.Length(r.Oldest))
}

// allowed returns the sentences on late writes and stale serializable reads.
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

// watchers returns the sentences on whether watch streams detected a rebuilt cluster.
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

func lateEvents(f results.Findings) (say []string) {
	e, never := f.Events, "never came"
	if slices.Contains(f.Doubts, results.DoubtShort) {
		never = "had not come when the run stopped"
	}
	if e == nil {
		return nil
	}
	if e.Missing > 0 {
		plural := map[bool]string{false: "s"}[e.Missing == 1]
		say = append(say, fmt.Sprintf("%s watch event%s %s.", amount.Count(e.Missing), plural, never))
	}
	if e.Latest >= results.LateFrom {
		say = append(say, fmt.Sprintf("Watch events came up to %s late.", amount.Length(e.Latest)))
	}
	return say
}

// kept returns the closing sentences on durability and linearizability.
func kept(s results.Summary) (say []string) {
	l := s.Findings.Lost
	switch writes := s.Stages.Writes(); {
	case writes == 0 || l != nil && l.N > 0: // there is nothing to say, or it has been said
	case l != nil && l.Unseen > 0 && !l.Raced:
		say = append(say, "None of the writes that could be followed was undone by an earlier one, or vanished.")
	case l == nil:
		say = append(say, "Whether an acknowledged write was lost is not known.")
	case l.Partly:
		say = append(say, fmt.Sprintf("No acknowledged write lost, of the %s that could be followed (of %s).",
			amount.Count(l.Of), amount.Count(writes)))
	default:
		say = append(say, fmt.Sprintf("No acknowledged write lost (%[1]s of %[1]s).", amount.Count(l.Of)))
	}
	if l != nil && l.N == 0 && l.Raced {
		say = append(say, amount.Count(l.Unseen)+be(l.Unseen)+"overwritten by simultaneous writes, as in any linearizable store.")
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
