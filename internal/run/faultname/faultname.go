// Package faultname names what a fault did, in the same terms during a run and in its result.
package faultname

import (
	"regexp"
	"strings"

	"github.com/reckon-bench/reckon/internal/run/trait"
	"github.com/reckon-bench/reckon/reckon/amount"
)

// Kind names a fault without implying its target: leader is "kill", because it may be aimed at a follower.
func Kind(fault string) string {
	if trait.Has(fault, trait.PlainKill) {
		return "kill"
	}
	return fault
}

// nodeName matches the name of a node, as opposed to that of a client host.
var nodeName = regexp.MustCompile(`\bn\d+\b`)

// Role returns "leader" or "follower". It returns "" for a client host, and if there is no leader.
func Role(host, leader string) string {
	switch {
	case host == leader:
		return "leader"
	case leader != "" && nodeName.MatchString(host):
		return "follower"
	}
	return ""
}

// Hosts lists hosts with their roles: "leader n2 and followers n1, n3".
func Hosts(hosts []string, leader string) string {
	byRole := map[string][]string{}
	for _, host := range hosts {
		role := Role(host, leader)
		byRole[role] = append(byRole[role], host)
	}
	var parts []string
	for _, role := range []string{"leader", "follower", ""} {
		names := byRole[role]
		if len(names) > 1 && role != "" {
			role += "s"
		}
		if len(names) > 0 {
			parts = append(parts, strings.TrimSpace(role+" "+listFirst(names)))
		}
	}
	return strings.Join(parts, " and ")
}

func listFirst(hosts []string) string {
	const shown = 3
	if len(hosts) <= shown {
		return strings.Join(hosts, ", ")
	}
	return strings.Join(hosts[:shown], ", ") + " and " + amount.Count(len(hosts)-shown) + " more"
}

// Cut names the cut of one link, with the leader first: "leader n2 cut from follower n1".
func Cut(a, b, leader string) string {
	if b == leader {
		a, b = b, a
	}
	return Hosts([]string{a}, leader) + " cut from " + Hosts([]string{b}, leader)
}

// WithLeader adds the leader to a fault's own description, if that names nodes.
func WithLeader(detail, leader string) string {
	if leader == "" || !nodeName.MatchString(detail) {
		return detail
	}
	return detail + " (leader " + leader + ")"
}
