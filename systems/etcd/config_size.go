package etcd

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/systems/etcd/internal/config"
)

// chooseNodes gives the run as many nodes as the file's cluster has.
func (t *translation) chooseNodes() {
	size := t.clusterSize()
	switch isGiven := t.isGiven(nodesFlag) || t.isGiven("wan-regions"); {
	case len(t.services) > 1 && !isGiven: // --compose gives each a node
		t.nodes = len(t.services)
	case t.nodes == 0 || size == t.nodes:
	case size == 0 && t.listedMembers() == 2 && !isGiven:
		t.sizeNotes = []string{fmt.Sprintf("its initial-cluster has 2 names, but there may be more members; "+
			"for a cluster of two, add --%s 2", nodesFlag)}
	case size == 0:
	case isGiven:
		t.overridden = append(t.overridden, fmt.Sprintf("its %d members", size))
	default:
		t.nodes = size
		t.set(nodesFlag, strconv.Itoa(size))
	}
}

// clusterSize returns the number of members, or 0 if the file does not tell. A list of up to three may lack some, since
// kubeadm lists only those that had joined by then. One member is what every cluster begins with, so it never counts.
func (t *translation) clusterSize() int {
	listed := t.listedMembers()
	if t.config.Voters > 1 && (t.config.Voters >= listed || !t.config.VotersMayGrow) {
		return t.config.Voters
	}
	if t.config.IsLog && len(t.config.Members) > 2 {
		listed = max(listed, len(t.config.Members))
	}
	switch {
	case t.config.Replicas > 1 || listed > 3:
		return max(t.config.Replicas, listed)
	case listed == 2 && !slices.ContainsFunc(t.config.Members, mayHaveMoreMembers):
		return listed
	}
	return 0
}

// listedMembers returns the number of names in the longest initial-cluster.
func (t *translation) listedMembers() (listed int) {
	for _, m := range t.config.Members {
		for _, cluster := range m.Setting("initial-cluster").Values {
			names := map[string]bool{}
			for member := range strings.SplitSeq(cluster, ",") {
				if name, _, ok := strings.Cut(member, "="); ok {
					names[strings.TrimSpace(name)] = true
				}
			}
			listed = max(listed, len(names))
		}
	}
	return listed
}

// openMemberList matches an initial-cluster with a loop of a template, or a variable in place of members.
var openMemberList = regexp.MustCompile(`\{%|\{\{-? *range|<%[^=]|(^|,)[^=,]+(,|$)|:\d+\$`)

// mayHaveMoreMembers reports whether the member may join a running cluster, or its initial-cluster may have more than
// two. Entries whose names are placeholders or computed may look like the URLs of one member.
func mayHaveMoreMembers(m config.Member) bool {
	mayJoin := slices.ContainsFunc(m.Setting("initial-cluster-state").Values, func(state string) bool {
		return state != "" && state != "new"
	})
	lists := m.Setting("initial-cluster").Values
	list := strings.Trim(lists[0], ", \t\n")
	return mayJoin || len(lists) > 1 || strings.Count(list, ",") > 1 || openMemberList.MatchString(list)
}
