package headline

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// A FaultGroup has the injections that are named together, as indexes in Summary.Injections.
type FaultGroup []int

// FaultGroups returns the injections that took effect, with one group for each fault of the command line or entry of a
// timeline. Each fault that a user marked is a group of its own.
func FaultGroups(s *results.Summary) (groups []FaultGroup) {
	type source struct {
		fault string
		entry int
	}
	places := map[source]int{}
	for _, i := range s.Injected() {
		k := s.Injections[i]
		place, known := places[source{k.Fault, k.Entry}]
		if !known || k.Marked {
			place = len(groups)
			groups = append(groups, nil)
			places[source{k.Fault, k.Entry}] = place
		}
		groups[place] = append(groups[place], i)
	}
	return groups
}

// Name names the group in a few words: "leader n2 killed", "leader, 3 kills of 5 s". A link that is cut again and again
// is just "10 cuts of 1 s". The lengths are the planned ones.
func (g FaultGroup) Name(s *results.Summary) string {
	first := s.Injections[g[0]]
	if len(g) == 1 || first.Control {
		return faultName(s, first)
	}
	name := human.Count(len(g)) + " " + g.noun(s)
	hasOtherTarget := func(i int) bool { return s.Injections[i].Detail != first.Detail }
	subject := first.Fault
	if FaultKind(first) != first.Fault {
		subject = g.commonRole(s)
	}
	if subject != "" && (g.noun(s) != "cuts" || slices.ContainsFunc(g, hasOtherTarget)) {
		name = subject + ", " + name
	}
	var lengths []float64
	for _, i := range g {
		lengths = append(lengths, s.Injections[i].Planned[1]-s.Injections[i].Planned[0])
	}
	switch shortest, longest := human.Number(slices.Min(lengths)), human.Number(slices.Max(lengths)); {
	case slices.Max(lengths) == 0:
		return name
	case shortest == longest:
		return name + " of " + longest + " s"
	default:
		return name + " of " + shortest + " to " + longest + " s"
	}
}

// commonRole returns the role of the one node that each injection hit, or "" if they have no such role in common.
func (g FaultGroup) commonRole(s *results.Summary) string {
	role := func(i int) string {
		k := s.Injections[i]
		if k.Action == nil || len(k.Action.Hosts) != 1 {
			return ""
		}
		return trait.NodeRole(k.Action.Hosts[0], leaderAt(s, k))
	}
	first := role(g[0])
	if slices.ContainsFunc(g, func(i int) bool { return role(i) != first }) {
		return ""
	}
	return first
}

// noun returns what the group's injections are, in the plural.
func (g FaultGroup) noun(s *results.Summary) string {
	for did, noun := range map[results.ActionKind]string{
		results.Partitioned: "cuts", results.Killed: "kills", results.Paused: "pauses",
		results.Terminated: "terminations",
	} {
		differs := func(i int) bool { d := s.Injections[i].Action; return d == nil || d.Kind != did || d.More }
		if !slices.ContainsFunc(g, differs) {
			return noun
		}
	}
	return "injections"
}
