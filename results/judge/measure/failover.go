package measure

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/results"
)

// This file finds when a run lost its leader, and how long clients waited for the next one. It needs only the summary.
// Instants are in seconds since the start of the load.

// A Failover is a time in which a lost leader was replaced.
type Failover struct {
	From, To float64
	Leader   string // the new one
}

// Span returns when the failover began and ended.
func (f Failover) Span() [2]float64 { return [2]float64{f.From, f.To} }

// ObservedFailovers returns the failovers as the nodes showed them: from the loss of a leader until the next one was seen. A
// leader that hands over is not lost. They are in order of time.
func ObservedFailovers(leaders []results.Leadership, injections []results.Injection) (all []Failover) {
	faults := slices.DeleteFunc(slices.Clone(injections), func(k results.Injection) bool {
		return !k.TookLeader || k.InEffect == nil
	})
	slices.SortFunc(faults, func(a, b results.Injection) int { return cmp.Compare(*a.InEffect, *b.InEffect) })
	var last results.Leadership
	for i, next := range leaders {
		if next.Node == "" {
			continue
		}
		lost := next.At
		if i > 0 && leaders[i-1].Node == "" {
			lost = max(0, leaders[i-1].At)
		}
		for ; len(faults) > 0 && *faults[0].InEffect < next.At; faults = faults[1:] {
			if k := faults[0]; !endedWellBefore(cmp.Or(k.LeaderBack, k.Healed), lost) {
				lost = min(lost, *k.InEffect)
			}
		}
		isNew := next.Node != last.Node || next.Term != last.Term || next.Rebuilt
		if isNew && lost < next.At {
			all = append(all, Failover{From: lost, To: next.At, Leader: next.Node})
		}
		last = next
	}
	return all
}

// endedWellBefore reports whether a leader outlasted a fault that kept it until end. A nil end stands for never.
func endedWellBefore(end *float64, lost float64) bool {
	return end != nil && *end+results.JustThen < lost
}

// ShortFailover returns the failovers outside the outages of all clients, in order of time. Each is the longest gap in which
// its leader was replaced. At a low rate, the first operation waits only some time after the loss, so the gap is
// extended back to when the leader was known to be lost.
func ShortFailover(
	u results.Unavailability, leaders []results.Leadership, injections []results.Injection,
) (all []Failover) {
	longest := map[int]Failover{} // by the index of the new leader
	consider := func(gap [2]float64, i int, k results.Injection) {
		if i < 0 {
			return
		}
		f := Failover{From: gap[0], To: gap[1], Leader: leaders[i].Node}
		previous := i - 1
		if leaders[previous].Node == "" {
			f.From = min(f.From, max(0, leaders[previous].At))
			previous--
		}
		if k.TookLeader && k.InEffect != nil && (previous < 0 || leaders[previous].At <= *k.InEffect) {
			f.From = min(f.From, *k.InEffect)
		}
		if f.To-f.From > longest[i].To-longest[i].From {
			longest[i] = f
		}
	}
	consider(u.Gap, successor(leaders, u.Gap, false), results.Injection{})
	for i, r := range u.Recoveries {
		if r.Gap != nil && r.Kind != results.NotRecovered && i < len(injections) {
			k := injections[i]
			k.TookLeader = k.TookLeader && !endedWellBefore(k.LeaderBack, r.Gap[0])
			consider(*r.Gap, successor(leaders, *r.Gap, k.TookLeader), k)
		}
	}
	for _, gap := range u.Failovers {
		consider(gap, successor(leaders, [2]float64{gap[0], math.Inf(1)}, true), results.Injection{})
	}
	for _, i := range slices.Sorted(maps.Keys(longest)) {
		if !longest[i].InOutage(u.Outages) {
			all = append(all, longest[i])
		}
	}
	return all
}

// InOutage reports whether the failover overlaps one of the outages, which are in order of time.
func (f Failover) InOutage(outages []results.Outage) bool {
	i := sort.Search(len(outages), func(i int) bool { return outages[i].At[1] > f.From })
	return i < len(outages) && outages[i].At[0] < f.To
}

// successor returns the index of the leader that replaced a lost one in the gap, or -1. A new leader may be observed
// late. It follows a time without one, unless the old leader was paused or cut off.
func successor(leaders []results.Leadership, gap [2]float64, faultTookLeader bool) int {
	first := sort.Search(len(leaders), func(i int) bool { return leaders[i].At >= gap[0] })
	for i := max(1, first); i < len(leaders) && leaders[i].At <= gap[1]+results.JustThen; i++ {
		if leaders[i].Node != "" && (faultTookLeader || leaders[i-1].Node == "") {
			return i
		}
	}
	return -1
}

// FailoverGap returns the longest failover, and its new leader. It returns nil if there is none, or if the run had an
// outage.
func FailoverGap(s results.Summary) (longest *results.Downtime, leader string) {
	if s.Findings.LongestOutage() != nil || s.Findings.Gap == nil {
		return nil, ""
	}
	for _, f := range ShortFailover(s.Unavailability, s.Leaders.List, s.Injections) {
		if s.Unavailability.Lasted && f.To >= s.LoadEnd { // its length is not known
			continue
		}
		if length := 1e3 * (f.To - f.From); longest == nil || length > longest.Length {
			longest = &results.Downtime{Scope: results.OfAll, From: f.From, Length: length}
			leader = f.Leader
		}
	}
	return longest, leader
}
