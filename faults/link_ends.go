package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
)

// linkEnds select links: those between some hosts, or those from senders to receivers.
type linkEnds struct {
	between, from, to []string
	bothWays          bool // also affect the paths in the other direction
}

// hasAllNodesAlone reports whether one end names every node, and the other is missing. That stands for every host
// then, because the remaining hosts would be only the clients.
func (e linkEnds) hasAllNodesAlone(s reckon.Setting) bool {
	names := slices.Concat(e.from, e.to)
	isUnnamed := func(node string) bool { return !slices.Contains(names, node) }
	hasAllNodes := slices.Contains(names, allNodes) || !slices.ContainsFunc(s.Nodes, isUnnamed)
	hasBothEnds := len(e.from) > 0 && len(e.to) > 0
	return hasAllNodes && !hasBothEnds && len(s.Nodes) > 1
}

// Names that stand for several hosts.
const (
	roleMinority = "minority" // the largest minority, of random live nodes
	allNodes     = "nodes"
	allClients   = "clients"
	allOthers    = "others"
)

// minNodesForRole is the size of the smallest cluster in which a role exists.
var minNodesForRole = map[string]int{roleFollower: 2, roleFollowers: 2, roleMinority: 3}

// nodeRoles has the names whose nodes are known only at the time of the injection.
var nodeRoles = []string{roleLeader, roleFollower, roleFollowers, roleRandom, roleMinority, roleAppNode}

// names returns all names of the flags: those of --fault-between, or else the senders and then the receivers.
func (e linkEnds) names() []string { return slices.Concat(e.between, e.from, e.to) }

// checkHostNames returns an error for a name that is unknown or ambiguous, or a role that no node can have.
func (e linkEnds) checkHostNames(s reckon.Setting) error {
	groups := slices.Concat(nodeRoles, []string{allNodes, allClients, allOthers})
	groups = slices.DeleteFunc(groups, func(name string) bool { return name == roleAppNode })
	known := slices.Concat(groups, sortedHosts(s.Nodes), sortedHosts(s.Clients))
	for _, region := range s.Regions {
		if !slices.Contains(known, region) {
			known = append(known, region)
		}
	}
	slices.Sort(known[len(groups)+len(s.Nodes)+len(s.Clients):])
	known = append(known, applicationNames(s)...)
	for _, name := range e.names() {
		if !slices.Contains(known, resolveRegion(s, name)) && !isService(s, name) {
			return flags.Suggest("host", name, known)
		}
		isRegion := slices.Contains(slices.Collect(maps.Values(s.Regions)), resolveRegion(s, name))
		if slices.Contains(groups, name) && isRegion && !s.Recorded {
			return fmt.Errorf("%s is a region here, and also names other hosts; rename the region", name)
		}
		if minNodes := minNodesForRole[name]; len(s.Nodes) < minNodes && !s.Recorded {
			return fmt.Errorf("%s: needs at least %d nodes, and the cluster has %d", name, minNodes, len(s.Nodes))
		}
	}
	return nil
}

// resolveRegion returns the topology's spelling of a region's name. Any other name stays as it is.
func resolveRegion(s reckon.Setting, name string) string {
	if s.Services[name] != nil {
		return name
	}
	return flags.ResolveRegion(s.Regions, name)
}

// checkEnds returns an error if the flags select no hosts, or contradict each other.
func (e linkEnds) checkEnds(s reckon.Setting) error {
	switch ends := len(e.from) + len(e.to); {
	case len(e.between) == 0 && ends == 0:
		return errors.New("no hosts are selected; give --fault-between n1,n3, or --fault-from and --fault-to")
	case len(e.between) > 0 && ends > 0:
		return errors.New("--fault-between cannot be combined with --fault-from or --fault-to")
	case e.bothWays && ends == 0:
		return errors.New("--fault-both-ways only applies with --fault-from or --fault-to; " +
			"--fault-between already affects both directions")
	case len(e.between) == 1 && !isMultiHost(s, e.between[0]):
		return fmt.Errorf("--fault-between %s: want at least two, such as %s,%s", e.between[0], e.between[0], allOthers)
	}
	return nil
}

// candidatePaths returns the paths that the fault may affect, whichever node leads.
func (e linkEnds) candidatePaths(s reckon.Setting) []link.Path {
	anyNode := func(names []string) []string {
		names = slices.Clone(names)
		for i, name := range names {
			if slices.Contains(nodeRoles, name) {
				names[i] = allNodes
			}
		}
		return names
	}
	named := linkEnds{between: anyNode(e.between), from: anyNode(e.from), to: anyNode(e.to), bothWays: e.bothWays}
	// An error means that there are no paths.
	paths, _, _ := named.resolveEnds(context.Background(), &resolver{setting: s})
	return paths
}

// isMultiHost reports whether the name is a region, "nodes" or "clients", and stands for more than one host.
func isMultiHost(s reckon.Setting, name string) bool {
	hostsInRegion := 0
	wanted := resolveRegion(s, name)
	for _, region := range s.Regions {
		if region == wanted {
			hostsInRegion++
		}
	}
	severalNodes := name == allNodes && len(s.Nodes) > 1
	severalClients := name == allClients && len(s.Clients) > 1
	return hostsInRegion > 1 || severalNodes || severalClients
}

// namePhrases has the phrase for each name that is no host or region.
var namePhrases = map[string]string{
	roleLeader: describeRole(roleLeader), roleFollower: describeRole(roleFollower), roleFollowers: "the followers",
	roleRandom: describeRole(roleRandom), roleMinority: "a random minority", roleAppNode: describeRole(roleAppNode),
	allNodes: "the nodes", allClients: "the clients", allOthers: "all others",
}

// describeLinks returns a description of the affected links. hosts has those of each name, or is nil.
func (e linkEnds) describeLinks(s reckon.Setting, hosts [][]string) string {
	phrases := e.names()
	for i, name := range phrases {
		if hosts != nil && slices.Contains(nodeRoles, name) {
			phrases[i] = joinHosts(hosts[i])
		} else {
			phrases[i] = cmp.Or(namePhrases[name], name)
		}
	}
	if len(e.between) == 1 {
		return "among " + phrases[0]
	}
	if len(e.between) > 0 {
		return "between " + joinNames(phrases)
	}
	rest := namePhrases[restOf(e.names())]
	if e.hasAllNodesAlone(s) {
		rest = "every host"
	}
	senders := phrases[:len(e.from)]
	receivers := phrases[len(e.from):]
	switch {
	case len(senders) == 0:
		return e.describeDirection(rest, joinNames(receivers))
	case len(receivers) == 0:
		return e.describeDirection(joinNames(senders), rest)
	}
	return e.describeDirection(joinNames(senders), joinNames(receivers))
}

func (e linkEnds) describeDirection(from, to string) string {
	if e.bothWays {
		to += " and back"
	}
	return "from " + from + " to " + to
}

// restOf returns the name of an end that is not given. It has the hosts that the other end lacks.
func restOf(other []string) string {
	switch {
	case slices.Equal(other, []string{allNodes}):
		return allClients
	case slices.Equal(other, []string{allClients}):
		return allNodes
	}
	return allOthers
}

// resolveEnds returns the paths between the hosts that the names stand for now, and a description of them.
func (e linkEnds) resolveEnds(ctx context.Context, r *resolver) ([]link.Path, string, error) {
	groups, err := r.hostsOfNames(ctx, e.names())
	if err != nil {
		return nil, "", err
	}
	var m link.Matrix
	if len(e.between) > 0 {
		m = linksBetween(groups)
	} else {
		senders := slices.Concat(groups[:len(e.from)]...)
		receivers := slices.Concat(groups[len(e.from):]...)
		m = e.directedLinks(r.setting, senders, receivers)
	}
	if len(m) == 0 {
		return nil, "", errors.New("there is no link between " + joinNames(e.names()))
	}
	return m.Paths(), e.describeLinks(r.setting, groups), nil
}

// linksBetween returns the links between hosts of different groups. For a single group, it returns those within it.
func linksBetween(groups [][]string) link.Matrix {
	if len(groups) == 1 {
		groups = slices.Collect(slices.Chunk(groups[0], 1))
	}
	m := link.Matrix{}
	for i, a := range groups {
		for _, b := range groups[i+1:] {
			maps.Copy(m, link.Cut(a, b))
		}
	}
	return m
}

// directedLinks returns the paths from the senders to the receivers. If the flags name only one of the two sides, the
// other consists of all remaining hosts, except as hasAllNodesAlone says.
func (e linkEnds) directedLinks(s reckon.Setting, senders, receivers []string) link.Matrix {
	rest := hostsExcept(s, slices.Concat(senders, receivers))
	if e.hasAllNodesAlone(s) {
		rest = allHosts(s)
	}
	if len(e.from) == 0 {
		senders = rest
	}
	if len(e.to) == 0 {
		receivers = rest
	}
	m := link.Matrix{}
	for _, a := range senders {
		for _, b := range receivers {
			if a == b {
				continue
			}
			path := link.Path{From: a, To: b}
			m[path] = link.Shape{Cut: true}
			if e.bothWays {
				m[path.Back()] = link.Shape{Cut: true}
			}
		}
	}
	return m
}

// hostsExcept returns all hosts but the given ones.
func hostsExcept(s reckon.Setting, hosts []string) []string {
	return slices.DeleteFunc(allHosts(s), func(h string) bool { return slices.Contains(hosts, h) })
}

// hostsOfNames returns the hosts of each name. If it can, random takes a node that no other name stands for, so that
// the ends of a link differ. others has the hosts that are left after that.
func (r *resolver) hostsOfNames(ctx context.Context, names []string) (groups [][]string, err error) {
	groups = make([][]string, len(names))
	for i, name := range names {
		if name == allOthers || name == roleRandom {
			continue
		}
		if groups[i], err = r.hosts(ctx, name); err != nil {
			return nil, err
		}
	}
	for i, name := range names {
		if name != roleRandom {
			continue
		}
		live := nodeNames(r.liveNodes())
		named := slices.Concat(groups...)
		if len(live) == 0 {
			return nil, errors.New("no node is alive")
		}
		unnamed := slices.IndexFunc(live, func(node string) bool { return !slices.Contains(named, node) })
		groups[i] = []string{live[max(0, unnamed)]}
	}
	others := hostsExcept(r.setting, slices.Concat(groups...))
	for i, name := range names {
		if name == allOthers {
			groups[i] = others
		}
	}
	return groups, nil
}

// hosts returns the hosts of a name that does not depend on other names.
func (r *resolver) hosts(ctx context.Context, name string) ([]string, error) {
	switch name {
	case roleLeader:
		n, err := r.liveLeader(ctx)
		if err != nil {
			return nil, err
		}
		return []string{n.Name()}, nil
	case roleAppNode:
		n, err := r.appNode()
		if err != nil {
			return nil, err
		}
		return []string{n.Name()}, nil
	case roleFollower:
		n, err := r.followers(ctx, 1)
		if err != nil {
			return nil, err
		}
		return nodeNames(n[:1]), nil
	case roleFollowers:
		n, err := r.followers(ctx, 1)
		return nodeNames(n), err
	case roleMinority:
		found, err := r.pickLive((len(r.setting.Nodes) - 1) / 2)
		return nodeNames(found), err
	case allNodes:
		return slices.Clone(r.setting.Nodes), nil
	case allClients:
		return slices.Clone(r.setting.Clients), nil
	}
	var matching []string
	region := resolveRegion(r.setting, name)
	for _, h := range allHosts(r.setting) {
		if h == name || r.setting.Regions[h] == region {
			matching = append(matching, h)
		}
	}
	if len(matching) == 0 {
		return r.instanceHosts(name), nil
	}
	return matching, nil
}
