package scorecard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// A faultGroup has the injections that share a row, as indexes in Summary.Strikes.
type faultGroup []int

// faultGroups returns the injections that took effect, with one group for each fault of the command line or entry of a
// timeline. Each fault that a user marked is a group of its own.
func faultGroups(r run) (groups []faultGroup) {
	type source struct {
		fault string
		entry int
	}
	places := map[source]int{}
	for _, i := range Injected(*r.Summary) {
		k := r.Strikes[i]
		place, known := places[source{k.Fault, k.Entry}]
		if !known || k.Marked {
			place, groups = len(groups), append(groups, nil)
			places[source{k.Fault, k.Entry}] = place
		}
		groups[place] = append(groups[place], i)
	}
	return groups
}

func byFirstInjection(a, b faultGroup) int { return cmp.Compare(a[0], b[0]) }

// severity is that of the group's worst injection.
func (g faultGroup) severity(r run) (worst int) {
	for _, i := range g {
		worst = max(worst, severity(r.Strikes[i]))
	}
	return worst
}

// name names the group in a few words: "leader n2 killed", "leader, 3 kills of 5 s". A link that is cut again and again
// is just "10 cuts of 1 s". The lengths are the planned ones.
func (g faultGroup) name(r run) string {
	first := r.Strikes[g[0]]
	if len(g) == 1 || first.Control {
		return faultName(r, first)
	}
	name := human.Count(len(g)) + " " + g.noun(r)
	hasOtherTarget := func(i int) bool { return r.Strikes[i].Detail != first.Detail }
	subject := first.Fault
	if FaultKind(first) != first.Fault {
		subject = g.commonRole(r)
	}
	if subject != "" && (g.noun(r) != "cuts" || slices.ContainsFunc(g, hasOtherTarget)) {
		name = subject + ", " + name
	}
	var lengths []float64
	for _, i := range g {
		lengths = append(lengths, r.Strikes[i].Planned[1]-r.Strikes[i].Planned[0])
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
func (g faultGroup) commonRole(r run) string {
	role := func(i int) string {
		k := r.Strikes[i]
		if k.Did == nil || len(k.Did.Hosts) != 1 {
			return ""
		}
		return trait.NodeRole(k.Did.Hosts[0], leaderAt(r, k))
	}
	first := role(g[0])
	if slices.ContainsFunc(g, func(i int) bool { return role(i) != first }) {
		return ""
	}
	return first
}

// noun returns what the group's injections are, in the plural.
func (g faultGroup) noun(r run) string {
	for did, noun := range map[results.Did]string{
		results.Partitioned: "cuts", results.Killed: "kills", results.Paused: "pauses",
		results.Terminated: "terminations",
	} {
		differs := func(i int) bool { d := r.Strikes[i].Did; return d == nil || d.Did != did || d.More }
		if !slices.ContainsFunc(g, differs) {
			return noun
		}
	}
	return "injections"
}

// row shows the time from the group's first injection to its last heal, and what the injections did.
func (g faultGroup) row(r run) Row {
	whole := r.Strikes[g[0]]
	if len(g) == 1 {
		return Row{Label: "fault", Value: faultSpan(whole), Detail: joinDetails(faultDetail(r, whole), g.describeReclaimed(r))}
	}
	var details []string
	seen := map[string]bool{}
	for _, i := range g {
		k := r.Strikes[i]
		detail := strings.TrimPrefix(faultDetail(r, k), FaultKind(k)+": ")
		repeatsWithoutRoles := i != g[0] && leaderAt(r, k) == "" && k.Detail == whole.Detail
		if !seen[detail] && !repeatsWithoutRoles {
			seen[detail], details = true, append(details, detail)
		}
		if whole.Healed != nil && (k.Healed == nil || *k.Healed > *whole.Healed) {
			whole.Healed = k.Healed
		}
	}
	shown := maxListed
	if whole.Did == nil { // such details are whole sentences
		shown = 1
	}
	detail := g.name(r)
	if !whole.Control {
		detail += ": " + human.JoinFirst(details, shown)
	}
	return Row{Label: "fault", Value: faultSpan(whole), Detail: joinDetails(detail, g.describeReclaimed(r))}
}

// describeReclaimed returns what the group's compactions or defragmentations reclaimed together, or "" if it has none.
func (g faultGroup) describeReclaimed(r run) string {
	var revisions, bytes int64
	var revisionsText, bytesText string
	for _, i := range g {
		switch k := r.Strikes[i].Reclaimed; {
		case k == nil:
		case k.Revisions != nil:
			revisions += *k.Revisions
			revisionsText = "reclaimed " + human.CountOf(int(revisions), "revision")
		case k.Bytes != nil:
			bytes += *k.Bytes
			bytesText = "reclaimed " + human.Size(float64(bytes))
		}
	}
	return joinDetails(revisionsText, bytesText)
}
