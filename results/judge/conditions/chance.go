package conditions

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// A hit is whom a run's faults hit: by its first injection with a random target, or else by its first one.
type hit struct {
	hosts    []string
	isLeader bool
	isRandom bool // chance decided isLeader
}

// hitOf returns the hit of a run with those flags.
func (c Conditions) hitOf(flags plan.Flags, leaders results.Leaders) hit {
	var entries []struct {
		Target string
		With   map[string]string
	}
	_ = json.Unmarshal([]byte(valueOf(flags, TimelineFlag)), &entries) // most runs have none
	isRandom := func(k results.Injection) bool {
		if k.Entry > 0 && k.Entry <= len(entries) {
			entry := entries[k.Entry-1]
			flag := func(name string) string { return entry.With[name] }
			return k.TookEffect() && (hasRandomTarget(k, entry.Target) || hasRandomEnd(k.Fault, flag))
		}
		isNamed := slices.Contains(strings.Split(c.fault, ","), k.Fault) // and not drawn, as by churn
		flag := func(name string) string { return valueOf(flags, name) }
		isDrawn := hasRandomTarget(k, flag("fault-target")) || hasRandomEnd(k.Fault, flag)
		return k.TookEffect() && isNamed && isDrawn
	}
	first := slices.IndexFunc(c.Injections, results.Injection.TookEffect)
	if first < 0 {
		return hit{}
	}
	i := max(first, slices.IndexFunc(c.Injections, isRandom))
	k := c.Injections[i]
	impaired := k.LinksOf
	if k.Action != nil && k.Action.Kind == results.Partitioned {
		impaired = slices.Concat(impaired, k.Action.Hosts)
		if k.Action.Rest == "" {
			impaired = append(impaired, k.Action.From...)
		}
	}
	stillLeads := !slices.ContainsFunc(c.Injections[:i], func(k results.Injection) bool { return k.TookLeader })
	isLeader := k.TookLeader || k.ImpairedLeader || (stillLeads && slices.Contains(impaired, c.FirstLeader))
	if victims := k.Stops(); len(victims) > 0 { // TookLeader is also set if the leader only lost its majority
		began := cmp.Or(k.Acted, k.InEffect)
		isLeader = slices.Contains(victims, cmp.Or(leaders.At(*began), c.FirstLeader))
	}
	return hit{
		hosts:    distinct(slices.Concat(k.Impaired, k.Stops(), impaired)),
		isRandom: isRandom(k) && len(k.Stops()) < c.Nodes,
		isLeader: isLeader,
	}
}

// hasRandomEnd reports whether the fault takes the ends of links, and one of them is a random node.
func hasRandomEnd(fault string, flag func(name string) string) bool {
	return slices.ContainsFunc(trait.EndFlags, func(name string) bool {
		if !slices.Contains(strings.Split(strings.ReplaceAll(flag(name), "+", ","), ","), "random") {
			return false
		}
		w, err := reckon.Faults.Lookup(fault)
		return err == nil && w.Flags().Lookup(name) != nil
	})
}

// HitLeader reports whether a fault with a random target hit the leader. ok is false if the run had no such fault.
// A kill or pause hits only its victims. A partition hits the hosts that it names as cut, and a leader that it
// leaves without a majority.
func (c Conditions) HitLeader() (isHit, ok bool) {
	return c.hit.isLeader, c.hit.isRandom && c.targetRole() != ""
}

// What a fault with a random target hit.
const (
	LeaderHit   = "leader"
	FollowerHit = "follower"
)

// RandomHit returns LeaderHit or FollowerHit. It returns "" if the target was not random, or if there were several,
// which one role does not describe.
func (c Conditions) RandomHit() string {
	faults := 0
	for _, k := range c.Injections {
		if k.TookEffect() && !k.Continues {
			faults++
		}
	}
	if !c.hit.isRandom || faults > 1 {
		return ""
	}
	return c.targetRole()
}

// targetRole says whether the leader was hit. It returns "" if no host was hit, or if none led.
func (c Conditions) targetRole() string {
	switch {
	case len(c.hit.hosts) == 0 || c.FirstLeader == "":
		return ""
	case c.hit.isLeader:
		return LeaderHit
	}
	return FollowerHit
}

// askedRole is the same for rows that should hit the leader equally often. In a block, more victims include the fewer,
// so their further hits are what the study varies.
func (c Conditions) askedRole() string {
	switch {
	case !c.hit.isRandom:
		return c.layout() + c.Asked.Target
	case c.Block != "":
		return c.Asked.Target
	}
	return "random"
}

// targetPlaces returns the places of the hosts that were hit.
func (c Conditions) targetPlaces(placeOf func(host string) string) string {
	var places []string
	for _, host := range c.hit.hosts {
		places = append(places, placeOf(host))
	}
	return strings.Join(distinct(places), " with ")
}

// targetRegions returns the regions of the hosts that were hit, or "" if there are no regions.
func (c Conditions) targetRegions() string {
	if c.Regions == nil {
		return ""
	}
	return c.targetPlaces(c.placeOf)
}

func (c Conditions) hasPinnedClient(node string) bool {
	return c.PinnedNodes != nil && slices.Contains(*c.PinnedNodes, node)
}

// HitPinnedNode reports whether the fault hit one of PinnedNodes.
func (c Conditions) HitPinnedNode() bool { return slices.ContainsFunc(c.hit.hosts, c.hasPinnedClient) }

// hitPinnedNode says whether a pinned client's node was hit. It returns "" if there is none, or if no host was hit.
func (c Conditions) hitPinnedNode() string {
	switch {
	case c.PinnedNodes == nil || len(c.hit.hosts) == 0:
		return ""
	case c.HitPinnedNode():
		return "yes"
	}
	return "no"
}

// askedPinning is the same for rows that should hit a pinned client's node equally often.
func (c Conditions) askedPinning() string {
	if plan.IsLeaderRole(c.Balance) { // the node differs between repeats
		return c.Balance + c.Asked.Target
	}
	return fmt.Sprint(c.PinnedNodes, c.Asked.Target)
}

// ChanceConditions returns what chance decided in each earlier and current run of a configuration: whether the leader was
// hit, and where nodes differ, which ones led and were hit. It leaves out what any of the records does not say.
func ChanceConditions[R run](earlier, current []R) [2][]string {
	names := [2][]string{make([]string, len(earlier)), make([]string, len(current))}
	if len(current) == 0 {
		return names
	}
	now := current[0].Conditions() // older summaries lack the regions, and do not say whether nodes differ
	placeOf := func(host string) string {
		if now.hasPinnedClient(host) && !plan.IsLeaderRole(now.Balance) {
			return host
		}
		return now.placeOf(host)
	}
	add := func(format string, value func(Conditions) string) {
		isUnknown := func(r R) bool { return value(r.Conditions()) == "" }
		if slices.ContainsFunc(current, isUnknown) || slices.ContainsFunc(earlier, isUnknown) {
			return
		}
		for side, runs := range [][]R{earlier, current} {
			for i, r := range runs {
				names[side][i] = strings.TrimPrefix(names[side][i]+fmt.Sprintf(format, value(r.Conditions())), ", ")
			}
		}
	}
	if now.NodesDiffer {
		add(", leader %s", func(c Conditions) string { return placeOf(c.FirstLeader) })
		add(", target %s", func(c Conditions) string { return c.targetPlaces(placeOf) })
	}
	add(", %s hit", Conditions.targetRole)
	if now.Balance == plan.FollowerRole {
		add(", clients' node hit: %s", Conditions.hitPinnedNode)
	}
	return names
}

// hasRandomTarget reports whether chance decides if the injection hits the leader. target is "" for its fault's own.
func hasRandomTarget(k results.Injection, target string) bool {
	if target == "" {
		return k.Has(reckon.RandomTarget)
	}
	return target == "random" || target == "majority"
}
