package etcd

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/systems/etcd/internal/config"
)

// chooseNodes gives the run as many nodes as the file's cluster has.
func (t *translation) chooseNodes() {
	size := t.clusterSize()
	switch isGiven := t.isGiven(nodesFlag) || t.isGiven("wan-regions"); {
	case len(t.services) > 1 && !isGiven: // --compose gives each a node
		t.nodes = len(t.services)
	case t.nodes == 0 || size == t.nodes:
	case size == 0 && !isGiven:
		t.sizeNotes = t.unknownSizeNotes()
	case size == 0:
	case isGiven:
		t.overridden = append(t.overridden, "its "+human.CountOf(size, "member"))
	default:
		t.nodes = size
		t.set(nodesFlag, strconv.Itoa(size))
		if size == 1 {
			t.sizeNotes = []string{"it ends with one voting member and names no other, so the run has one node"}
		}
	}
}

// unknownSizeNotes says why the run does not have as few nodes as the file suggests.
func (t *translation) unknownSizeNotes() []string {
	single := fmt.Sprintf(", so the run has %d nodes; for a single node, add --%s 1", t.nodes, nodesFlag)
	switch {
	case t.config.Voters == 1:
		return []string{"it ends with one voting member, but names more" + single}
	case t.listedMembers() == 2:
		return []string{fmt.Sprintf("its initial-cluster has 2 names, but there may be more members; "+
			"for a cluster of two, add --%s 2", nodesFlag)}
	case t.namesOneMember():
		return []string{"it names only one member, which may be the first of several" + single}
	}
	return nil
}

// namesOneMember reports whether the file has exactly one member's name, or one replica.
func (t *translation) namesOneMember() bool {
	if t.config.NamesSeveral || len(t.config.Members) > 1 || t.listedMembers() > 1 {
		return false
	}
	names := t.config.Members[0].Setting("name")
	hasOneName := names.Value() != "" && len(names.Values) == 1
	isListed := t.listedMembers() == 1 && len(names.Values) == 1
	return t.config.IsLog || hasOneName || isListed || t.config.Replicas == 1
}

// clusterSize returns the number of members, or 0 if the file does not tell. A list of up to three may lack some, since
// kubeadm lists only those that had joined by then. One member is what every cluster begins with, so it counts only
// at the end of a log.
func (t *translation) clusterSize() int {
	if t.config.Voters == 1 && !t.config.NamesSeveral {
		return 1
	}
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
			listed = max(listed, config.CountMembers(cluster))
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
