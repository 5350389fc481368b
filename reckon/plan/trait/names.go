package trait

import (
	"regexp"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// KindName names a fault without implying its target: leader is "kill", because it may be aimed at a follower.
func KindName(fault string) string {
	if Has(fault, reckon.PlainKill) {
		return "kill"
	}
	return fault
}

// nodeName matches the name of a node, as opposed to that of a client host.
var nodeName = regexp.MustCompile(`\bn\d+\b`)

// NodeRole returns "leader" or "follower". It returns "" for a client host, and if there is no leader.
func NodeRole(host, leader string) string {
	switch {
	case host == leader:
		return "leader"
	case leader != "" && nodeName.MatchString(host):
		return "follower"
	}
	return ""
}

// DescribeHosts lists hosts with their roles: "leader n2 and followers n1, n3".
func DescribeHosts(hosts []string, leader string) string {
	byRole := map[string][]string{}
	for _, host := range hosts {
		role := NodeRole(host, leader)
		byRole[role] = append(byRole[role], host)
	}
	var parts []string
	for _, role := range []string{"leader", "follower", ""} {
		names := byRole[role]
		if len(names) > 1 && role != "" {
			role += "s"
		}
		if len(names) > 0 {
			parts = append(parts, strings.TrimSpace(role+" "+human.JoinFirst(names, 3)))
		}
	}
	return strings.Join(parts, " and ")
}

// DescribeCut names the cut of one link, with the leader first: "leader n2 cut from follower n1".
func DescribeCut(a, b, leader string) string {
	if b == leader {
		a, b = b, a
	}
	return DescribeHosts([]string{a}, leader) + " cut from " + DescribeHosts([]string{b}, leader)
}

// MentionLeader adds the leader to a fault's own description, if that names nodes.
func MentionLeader(detail, leader string) string {
	if leader == "" || !nodeName.MatchString(detail) {
		return detail
	}
	return detail + " (leader " + leader + ")"
}
