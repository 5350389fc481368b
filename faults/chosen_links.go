package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/internal/syntax/regionname"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
)

// chosenLinks holds the flags by which the user selects links.
type chosenLinks struct {
	between, from, to []string
	bothWays          bool // also affect the paths in the other direction
}

// given reports whether any of the flags is set.
func (f *chosenLinks) given() bool { return len(f.between)+len(f.from)+len(f.to) > 0 || f.bothWays }

func (f *chosenLinks) bind(fs *pflag.FlagSet) {
	fs.Var((*hostList)(&f.between), "fault-between",
		"affect the links between these hosts, both ways. List hosts, regions or roles with commas. "+
			"The roles are leader, follower, followers, minority, nodes, clients and others. "+
			"A single name, such as nodes, means the links within that group")
	fs.Var((*hostList)(&f.from), "fault-from",
		"affect only packets or connections from these hosts, named as in --fault-between")
	fs.Var((*hostList)(&f.to), "fault-to",
		"affect only packets or connections to these hosts, named as in --fault-between")
	fs.BoolVar(&f.bothWays, "fault-both-ways", false, "also affect the direction from --fault-to to --fault-from")
}

// hostList is the value of a comma list.
type hostList []string

func (l *hostList) Type() string   { return "HOSTS" }
func (l *hostList) String() string { return strings.Join(*l, ",") }

func (l *hostList) Set(s string) error {
	*l = nil
	for name := range strings.SplitSeq(s, ",") {
		name = strings.TrimSpace(name)
		if name == "" || slices.Contains(*l, name) {
			return fmt.Errorf("want a comma-separated list of distinct names, such as n1,n3")
		}
		*l = append(*l, name)
	}
	return nil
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

// nodeRoles are the names whose nodes are known only at the time of the injection.
var nodeRoles = []string{roleLeader, roleFollower, roleFollowers, roleMinority, roleAppNode}

// checkHostNames returns an error for a name that is unknown or ambiguous, or a role that no node can have.
func (f *chosenLinks) checkHostNames(s reckon.Setting) error {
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
	for _, name := range slices.Concat(f.between, f.from, f.to) {
		if !slices.Contains(known, resolveRegion(s, name)) && !isService(s, name) {
			return flags.Suggest("host", name, known)
		}
		isRegion := slices.Contains(slices.Collect(maps.Values(s.Regions)), name)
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
	return regionname.Resolve(s.Regions, name)
}

// checkEnds returns an error if the flags select no hosts, or contradict each other.
func (f *chosenLinks) checkEnds(s reckon.Setting) error {
	switch ends := len(f.from) + len(f.to); {
	case len(f.between) == 0 && ends == 0:
		return errors.New("no hosts are selected; give --fault-between n1,n3, or --fault-from and --fault-to")
	case len(f.between) > 0 && ends > 0:
		return errors.New("--fault-between cannot be combined with --fault-from or --fault-to")
	case f.bothWays && ends == 0:
		return errors.New("--fault-both-ways only applies with --fault-from or --fault-to; " +
			"--fault-between already affects both directions")
	case len(f.between) == 1 && !isMultiHost(s, f.between[0]):
		return fmt.Errorf("--fault-between %s: want at least two, such as %s,%s", f.between[0], f.between[0], allOthers)
	}
	return nil
}

// candidatePaths returns the paths that the fault may affect, whichever node leads.
func (f *chosenLinks) candidatePaths(s reckon.Setting) []link.Path {
	anyNode := func(names []string) []string {
		names = slices.Clone(names)
		for i, name := range names {
			if slices.Contains(nodeRoles, name) {
				names[i] = allNodes
			}
		}
		return names
	}
	named := &chosenLinks{between: anyNode(f.between), from: anyNode(f.from), to: anyNode(f.to), bothWays: f.bothWays}
	// An error means that there are no paths.
	paths, _ := named.paths(context.Background(), &resolver{target: target{setting: s}})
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

// describeLinks returns a readable description of the affected links. If r is not nil, roles are replaced by the nodes
// that they stand for.
func (f *chosenLinks) describeLinks(r *resolver) string {
	phrases := map[string]string{
		roleLeader: describeRole(roleLeader), roleFollower: describeRole(roleFollower), roleFollowers: "the followers",
		roleMinority: "a random minority", allNodes: "the nodes", allClients: "the clients", allOthers: "all others",
		roleAppNode: describeRole(roleAppNode),
	}
	if r != nil {
		ctx := context.Background() // the roles have been resolved, so nothing waits
		for _, role := range nodeRoles {
			if slices.Contains(slices.Concat(f.between, f.from, f.to), role) {
				if h, err := r.hosts(ctx, role, nil); err == nil {
					phrases[role] = joinHosts(h)
				}
			}
		}
	}
	clause := func(preposition string, names []string) string {
		var all []string
		for _, n := range names {
			all = append(all, cmp.Or(phrases[n], n))
		}
		return preposition + joinNames(all)
	}
	if len(f.between) == 1 {
		return "among " + cmp.Or(phrases[f.between[0]], f.between[0])
	}
	if len(f.between) > 0 {
		return clause("between ", f.between)
	}
	where := clause("from ", endOrRest(f.from, f.to)) + clause(" to ", endOrRest(f.to, f.from))
	if f.bothWays {
		where += " and back"
	}
	return where
}

// endOrRest returns the names of one end of the links. An end that is not given has the hosts that the other lacks.
func endOrRest(end, other []string) []string {
	switch {
	case len(end) > 0:
		return end
	case slices.Equal(other, []string{allNodes}):
		return []string{allClients}
	case slices.Equal(other, []string{allClients}):
		return []string{allNodes}
	}
	return []string{allOthers}
}

// paths returns the paths between the hosts that the names stand for now.
func (f *chosenLinks) paths(ctx context.Context, r *resolver) ([]link.Path, error) {
	named := slices.Concat(f.between, f.from, f.to)
	var groups [][]string
	for _, name := range named {
		hosts, err := r.hosts(ctx, name, named)
		if err != nil {
			return nil, err
		}
		groups = append(groups, hosts)
	}
	var m link.Matrix
	if len(f.between) > 0 {
		m = linksBetween(groups)
	} else {
		senders, receivers := slices.Concat(groups[:len(f.from)]...), slices.Concat(groups[len(f.from):]...)
		m = f.directedLinks(r.setting, senders, receivers)
	}
	if len(m) == 0 {
		return nil, errors.New("there is no link between " + joinNames(named))
	}
	return m.Paths(), nil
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
// other consists of all remaining hosts.
func (f *chosenLinks) directedLinks(s reckon.Setting, senders, receivers []string) link.Matrix {
	allExcept := func(hosts []string) []string {
		return slices.DeleteFunc(allHosts(s), func(h string) bool { return slices.Contains(hosts, h) })
	}
	if len(f.from) == 0 {
		senders = allExcept(receivers)
	}
	if len(f.to) == 0 {
		receivers = allExcept(senders)
	}
	m := link.Matrix{}
	for _, a := range senders {
		for _, b := range receivers {
			if a == b {
				continue
			}
			path := link.Path{From: a, To: b}
			m[path] = link.Shape{Cut: true}
			if f.bothWays {
				m[path.Back()] = link.Shape{Cut: true}
			}
		}
	}
	return m
}

// hosts resolves the name to hosts. named lists all names that the fault's flags mention.
func (r *resolver) hosts(ctx context.Context, name string, named []string) ([]string, error) {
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
	case allOthers:
		all := allHosts(r.setting)
		for _, n := range named {
			if n == allOthers {
				continue
			}
			excluded, err := r.hosts(ctx, n, nil)
			if err != nil {
				return nil, err
			}
			all = slices.DeleteFunc(all, func(h string) bool { return slices.Contains(excluded, h) })
		}
		return all, nil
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
