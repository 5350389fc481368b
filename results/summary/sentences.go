package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
)

// Sentences puts the findings of a run into words, the gravest first. It decides nothing: what is not among the
// findings is not said.
func Sentences(s results.Summary) string {
	f := s.Findings
	say := slices.Concat(lost(s), revived(f.Lost), broken(s), watchers(f.Watchers), stale(s), forgotten(f.Forgotten),
		leases(f.Leases, slices.ContainsFunc(f.Outages, crowded)))
	late := lateEvents(f)
	if d, e := f.Away(), f.Events; d == nil || e == nil || e.Missing > 0 ||
		results.AsGood*e.Latest > max(d.Length, s.Unavailability.Down) {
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
	say = slices.Concat(say, exited(s), denied(f.Leases), outlived(f), unfenced(f.Unfenced), lockWait(s), defragmented(s),
		withinSLO(s), afterLoad(s), felt(s), stopped(s), undecided(f), allowed(f), kept(s))
	if f.Changes != nil {
		say = append(say, changed(*f.Changes))
	}
	return strings.Join(append(say, otherDoubts(s)...), " ")
}

// otherDoubts says why the measurements may not be the store's, as far as no sentence before has said so.
func otherDoubts(s results.Summary) []string {
	var say []string
	for _, d := range s.Findings.Doubts {
		if d == results.DoubtShort {
			say = append(say, fmt.Sprintf("the load ended at %.1f s, earlier than planned", s.LoadEnd))
		} else if d != results.DoubtHarness && d != results.DoubtRecord && d != results.DoubtRare {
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
		return "Inconclusive, so this says nothing about the store: "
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

func changed(n int) string {
	switch n {
	case 0:
		return "No leader change."
	case 1:
		return "One leader change."
	}
	return fmt.Sprintf("%d leader changes.", n)
}
