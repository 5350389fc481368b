package summary

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// plain are the components as people call them.
var plain = []struct{ program, name string }{
	{"kube-apiserver", "API server"}, {"kube-controller-manager", "controller manager"},
	{"kube-scheduler", "scheduler"}, {"kwok", "kwok"},
}

// felt says what a Kubernetes control plane felt besides: what restarted, and what became of leases, nodes and pods.
func felt(s results.Summary) []string {
	k := s.Kubernetes
	if k == nil {
		return nil
	}
	say := slices.Concat([]string{restarted(k.Restarts)}, tenures(k.Leases))
	evicted := amount.Count(len(k.Evicted)) + " pods were evicted."
	if n := len(k.Evicted); n < 2 {
		evicted = []string{"no", "one"}[n] + " pod was evicted."
	}
	say = append(say, unready(k.NotReady)+", "+evicted)
	switch all := k.Rollouts.All; {
	case k.Unfinished >= slowRollout:
		say = append(say, "A Deployment's change had no running pod after "+amount.Length(k.Unfinished)+
			", when the load ended.")
	case all != nil && all.Max >= slowRollout:
		say = append(say, "A Deployment's change took up to "+amount.Length(all.Max)+" until its pod ran.")
	}
	if k.Unwell != "" {
		say = append(say, "A minute after etcd had settled, "+k.Unwell+".")
	}
	return say
}

// slowRollout is from how many milliseconds on the time of a Deployment's change is worth a sentence.
const slowRollout = 3000

// tenures says for how long nobody renewed the leases that were taken anew, and where there were two holders.
func tenures(all []results.Tenure) (say []string) {
	var vacant []string
	for _, c := range plain {
		longest, overlap := 0.0, 0.0
		for _, t := range all {
			if t.Component == c.program {
				longest, overlap = max(longest, t.Vacant), max(overlap, t.Overlap)
			}
		}
		if longest > 0 {
			vacant = append(vacant, "the "+c.name+"'s lease for "+amount.Length(longest))
		}
		if overlap > 0 {
			say = append(say, fmt.Sprintf(
				"Two %ss may have acted at once: one was still there %s after another took its lease.",
				c.name, amount.Length(overlap)))
		}
	}
	if len(vacant) > 0 {
		say = slices.Insert(say, 0, "Nobody renewed "+strings.Join(vacant, ", or ")+".")
	}
	return say
}

// noticeable is from how many milliseconds on a gap is named that is no outage, as changes were rare.
const noticeable = 500

// noChanges says for how long the API accepted no changes, through all servers together and through the worst, and for
// how long only some. It has no full stop yet.
func noChanges(s results.Summary) string {
	if !s.Outages.Writes.Measured() {
		return ""
	}
	none, some := refusals(s)
	var worst []results.Downtime
	for i := range s.Outages.Members {
		m := &s.Outages.Members[i]
		d := asListed(s, results.OfMember, results.PartGap{Part: m, Kind: "writes", Gap: m.Writes})
		if length(d) > length(worst) {
			worst = d
		}
	}
	say, through := "The API accepted ", ", and none for "
	switch gap := s.Outages.Writes.Length; {
	case len(none) > 0 && some != nil:
		say += "no changes" + lasting(s, none) + fmt.Sprintf("; only %s for %s from %.1f s on",
			amount.Share(s.Kubernetes.Scarce.Accepted), amount.Length(some.Length), some.From)
		say += untilEnd([]results.Downtime{*some})
	case len(none) > 0:
		say, through = say+"no changes"+lasting(s, none), ", and for "
	case some != nil:
		say += "only " + amount.Share(s.Kubernetes.Scarce.Accepted) + " of the changes"
		say += lasting(s, []results.Downtime{*some})
	case gap >= noticeable:
		say += "changes with gaps of up to " + amount.Length(gap)
	default:
		say += "changes all the time"
	}
	late := lateReturn(s, none)
	if late != "" {
		late = "; " + late
	}
	switch {
	case len(worst) == 0 || results.AsGood*length(worst) < length(none):
		return say + late
	case len(none) > 0 || some != nil:
		say += through + amount.Length(length(worst)) + " through " + worst[0].Of + untilEnd(worst)
	default:
		say += ", but through " + worst[0].Of + " none" + lasting(s, worst)
	}
	switch last, slow := lastBack(s, none); {
	case !slow || last.Of != worst[0].Of:
		return say + late
	case last.Lasted: // which has been said
		return say
	default:
		return say + ", until " + amount.Length(last.After) + " after its fault had ended"
	}
}

// sameEnds is by how many seconds the ends of one outage may differ between all operations and the changes among them.
const sameEnds = 0.25

// asListed returns the outages of a part, each with the times that it has among the findings: one outage has one length.
func asListed(s results.Summary, scope results.Scope, p results.PartGap) []results.Downtime {
	all := numbers.DowntimesOf(s, scope, p)
	for i, d := range all {
		for _, f := range s.Findings.Outages {
			if f.Scope == d.Scope && f.Of == d.Of && f.Kind == "" && max(math.Abs(f.From-d.From), math.Abs(f.To()-d.To())) <= sameEnds {
				all[i].From, all[i].Length = f.From, f.Length
			}
		}
	}
	return all
}

// refusals returns the outages in which the API accepted no changes, the longest first, and as one the time in which it
// accepted some.
func refusals(s results.Summary) (none []results.Downtime, some *results.Downtime) {
	all := asListed(s, results.OfAll, results.PartGap{Kind: "writes", Gap: s.Outages.Writes})
	for _, d := range all {
		switch x := s.Kubernetes.Scarce; {
		case x == nil || d.From < x.At[0]-sameEnds || d.From >= x.At[1]:
			none = append(none, d)
		case some == nil:
			d.Length, d.Lasted = 1e3*(x.At[1]-d.From), x.At[1] >= s.LoadEnd
			some = &d
		}
	}
	slices.SortStableFunc(none, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	return none, some
}

// restarted says which components ended by themselves.
func restarted(all []results.Restart) string {
	var say []string
	for _, c := range plain {
		n := 0
		for _, r := range all {
			if r.Component != c.program {
				continue
			}
			if n++; len(all) == 1 {
				return "The " + c.name + " on " + r.Node + " restarted."
			}
		}
		if n > 0 {
			say = append(say, fmt.Sprintf("%d of the %s", n, c.name))
		}
	}
	if len(say) == 0 {
		return "No component restarted."
	}
	return amount.Count(len(all)) + " restarts: " + strings.Join(say, ", ") + "."
}

// unready says how many nodes were not ready at some time, and for how long at most. It has no full stop yet.
func unready(all []results.Unready) string {
	nodes, longest, stayed := map[string]bool{}, 0.0, false
	for _, u := range all {
		nodes[u.Node] = true
		if stayed = stayed || u.Back == nil; u.Back != nil {
			longest = max(longest, 1e3*(*u.Back-u.At))
		}
	}
	switch n := amount.Count(len(nodes)); {
	case len(nodes) == 0:
		return "No node became NotReady"
	case len(nodes) == 1 && stayed:
		return "One node became NotReady and stayed so"
	case len(nodes) == 1:
		return "One node was NotReady for " + amount.Length(longest)
	case stayed:
		return n + " nodes became NotReady (not all came back)"
	default:
		return n + " nodes were NotReady for up to " + amount.Length(longest)
	}
}
