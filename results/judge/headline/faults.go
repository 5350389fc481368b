package headline

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// faultName names a fault in a few words: "leader n2 killed", "slow-disk on follower n1", "lossy".
func faultName(s *results.Summary, k results.Injection) string {
	switch {
	case k.Control:
		return k.Fault + " of size 0: nothing injected"
	case k.Marked:
		return `"` + ShortName(k.Fault) + `"`
	case hitsRegion(k) && k.Action.Kind == results.Partitioned:
		return "region " + ShortName(k.Action.Region) + " cut off"
	case hitsRegion(k):
		return "region " + ShortName(k.Action.Region) + " " + string(k.Action.Kind)
	case k.Action != nil && !k.Action.More && k.Action.Kind != results.Partitioned:
		return targets(s, k, k.Action.Hosts) + " " + string(k.Action.Kind)
	case k.Action != nil && k.Action.Rest != "":
		return targets(s, k, k.Action.Hosts) + " cut off"
	case k.Action != nil && len(k.Action.Hosts) == 1 && len(k.Action.From) == 1:
		return trait.DescribeCut(k.Action.Hosts[0], k.Action.From[0], leaderAt(s, k))
	case k.Action == nil && len(k.Impaired) > 0:
		return k.Fault + " on " + targets(s, k, k.Impaired)
	case impairsOneHost(k):
		return k.Fault + " on " + targets(s, k, k.LinksOf)
	}
	return FaultKind(k)
}

// FaultKind names an injection's fault without implying its target: "kill", "lossy".
func FaultKind(k results.Injection) string {
	if k.Marked {
		return k.Fault
	}
	return trait.KindName(k.Fault)
}

// FaultLabels returns the names of an injection that took effect, for figures. The most detailed is the first, and its
// kind is the last.
func FaultLabels(s *results.Summary, k results.Injection) []string {
	if k.Marked {
		return []string{k.Fault}
	}
	return slices.Compact([]string{FaultDetail(s, k), faultName(s, k), FaultKind(k)})
}

// impairsOneHost reports whether the fault only impaired links, and those of a single host.
func impairsOneHost(k results.Injection) bool {
	return k.Action == nil && len(k.Impaired) == 0 && !k.Control && !k.Marked && len(k.LinksOf) == 1
}

// hitsRegion reports whether the fault was aimed at a region whose name is known.
func hitsRegion(k results.Injection) bool {
	return k.Has(reckon.Regional) && k.Action != nil && k.Action.Region != ""
}

// FaultDetail names a fault, with what it did where the name does not say so.
func FaultDetail(s *results.Summary, k results.Injection) string {
	name, did := nameAndAction(s, k)
	if did == "" {
		return name
	}
	return name + ": " + did
}

// FaultAction is FaultDetail for a list that already names the fault's kind.
func FaultAction(s *results.Summary, k results.Injection) string {
	if name, did := nameAndAction(s, k); name == FaultKind(k) && did != "" {
		return did
	}
	return FaultDetail(s, k)
}

// nameAndAction returns the fault's name, and what it did unless the name says so.
func nameAndAction(s *results.Summary, k results.Injection) (name, did string) {
	name = faultName(s, k)
	if hitsRegion(k) && k.Action.RegionIsFrom {
		return name, targets(s, k, k.Action.From)
	}
	if hitsRegion(k) {
		return name, targets(s, k, k.Action.Hosts)
	}
	if impairsOneHost(k) && k.Detail != "" { // the detail names the host, and the impairment too
		name = FaultKind(k)
	}
	if name != FaultKind(k) || k.Detail == "" {
		return name, ""
	}
	return name, trait.MentionLeader(k.Detail, leaderAt(s, k))
}

// leaderAt returns the node that led when the fault acted, or "".
func leaderAt(s *results.Summary, k results.Injection) string {
	return s.Leaders.Leading(*cmp.Or(k.Acted, k.InEffect))
}

// targets lists the hosts that a fault hit, with their roles at that time: "leader n2 and followers n1, n3". Nodes have
// no roles while there is no leader.
func targets(s *results.Summary, k results.Injection, hosts []string) string {
	return trait.DescribeHosts(hosts, leaderAt(s, k))
}
