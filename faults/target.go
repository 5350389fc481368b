package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// Roles that a timeline may name as a target, in place of a node.
const (
	roleLeader    = "leader"    // the leader at the time of the injection
	roleFollower  = "follower"  // a random live node that does not lead
	roleFollowers = "followers" // all live nodes but the leader
	roleRandom    = "random"    // a random live node
	roleMajority  = "majority"  // more than half of the nodes, random live ones
	roleAll       = "all"       // every live node
)

var roles = []string{roleLeader, roleFollower, roleFollowers, roleRandom, roleMajority, roleAll}

// targetNames splits a target at its commas. Only a list of nodes has more than one name.
func targetNames(target string) []string {
	all := strings.Split(target, ",")
	for i, name := range all {
		all[i] = strings.TrimSpace(name)
	}
	return all
}

// isGroup reports whether the target can stand for more than one node.
func isGroup(target string) bool {
	return target == roleFollowers || target == roleMajority || target == roleAll || strings.Contains(target, ",")
}

// describeRole returns the role as a phrase, such as "a follower".
func describeRole(role string) string {
	switch role {
	case roleLeader:
		return "the leader"
	case roleFollower:
		return "a follower"
	case roleFollowers:
		return "every follower"
	case roleRandom:
		return "a random node"
	case roleMajority:
		return "each of a random majority"
	case roleAll:
		return "every node"
	}
	return joinNames(sortedHosts(targetNames(role)))
}

// targetRule says which targets a fault accepts in place of its default.
type targetRule int

const (
	noTarget  targetRule = iota // none: it has no target that could be replaced
	oneTarget                   // any role of one node
	anyTarget
)

// check returns an error for a target that is unknown or that the fault does not accept.
func (t targetRule) check(s reckon.Setting) error {
	if s.Target == "" {
		return nil
	}
	if slices.Contains(s.Clients, s.Target) {
		return fmt.Errorf("target %s: a client host is a target only with the workload app, of leader, pause and isolate", s.Target)
	}
	if err := checkTarget(s.Target, s.Nodes); err != nil {
		return err
	}
	switch {
	case t == noTarget:
		return fmt.Errorf("target %s: this fault takes none", s.Target)
	case t == oneTarget && isGroup(s.Target):
		one := slices.DeleteFunc(slices.Concat(roles, s.Nodes), isGroup)
		return fmt.Errorf("target %s: this fault affects one node; want %s", s.Target, strings.Join(one, ", "))
	case s.Target == roleFollowers:
		return wantNodes(s, 2, 0, "so that there is a follower")
	}
	return nil
}

// targetsApp reports whether the target is the host of an instance of the user's application.
func targetsApp(s reckon.Setting) bool { return s.HasApp && slices.Contains(s.Clients, s.Target) }

// An appCluster is the Cluster of a run with a user's application.
type appCluster interface {
	Instance(host string) reckon.Node
}

// checkTarget returns an error unless the target is a role, one of the nodes, or a list of different nodes.
func checkTarget(target string, nodes []string) error {
	listed := targetNames(target)
	if len(listed) == 1 {
		if known := slices.Concat(roles, nodes); !slices.Contains(known, target) {
			return flags.Suggest("target", target, known)
		}
		return nil
	}
	for i, name := range listed {
		if !slices.Contains(nodes, name) {
			return fmt.Errorf("target %s: %q is not a node; a list takes %s", target, name, strings.Join(nodes, ", "))
		}
		if slices.Contains(listed[:i], name) {
			return fmt.Errorf("target %s: %s is there twice; want each node once", target, name)
		}
	}
	return nil
}

// wantNodes returns an error unless the number of nodes is from least to most. If most is 0, there is no upper bound.
func wantNodes(s reckon.Setting, least, most int, why string) error {
	n := len(s.Nodes)
	want := fmt.Sprintf("at least %d", least)
	switch {
	case least == most:
		want = fmt.Sprintf("%d", least)
	case most != 0:
		want = fmt.Sprintf("%d to %d", least, most)
	}
	if n >= least && (most == 0 || n <= most) {
		return nil
	}
	have := fmt.Sprintf("%d nodes", n)
	if n == 1 {
		have = "1 node"
	}
	return fmt.Errorf("%s: want %s, %s", have, want, why)
}

// target selects the nodes that an injection affects. It is drawn when the injections are planned, and resolved to
// nodes when one takes effect.
type target struct {
	setting reckon.Setting
	role    string   // a role, a node's name, or a comma list of nodes
	order   []string // of preference among the nodes
}

// drawTarget returns a target with a random order of preference. Its role is the one given, unless the setting names
// another.
func drawTarget(s reckon.Setting, role string, rng *rand.Rand) target {
	order := slices.Clone(s.Nodes)
	rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	return target{s, cmp.Or(s.Target, role), order}
}

// describe returns the text with the target in place of WHO. If the target is a follower, "one follower" becomes
// "another follower".
func (k target) describe(does string) string {
	if k.role == roleFollower {
		does = strings.ReplaceAll(does, "one follower", "another follower")
	}
	return strings.ReplaceAll(does, "WHO", describeRole(k.role))
}

// on returns a resolver of the target in the cluster.
func (k target) on(c reckon.Cluster) *resolver { return &resolver{Cluster: c, target: k} }

// resolver resolves a target to nodes of the cluster, at the time of an injection.
type resolver struct {
	reckon.Cluster
	target
	mode        reckon.CutMode
	impairments *impairments
	leader      reckon.Node // nil until it is asked for
}

func (g *resolver) withCutMode(mode reckon.CutMode) *resolver {
	g.mode = mode
	return g
}

func (g *resolver) withImpairments(z *impairments) *resolver {
	g.impairments = z
	return g
}

// liveLeader returns the leader, or an error if it is dead. It asks the cluster only until it has found one.
func (g *resolver) liveLeader(ctx context.Context) (reckon.Node, error) {
	if g.leader == nil {
		n, err := g.Leader(ctx)
		if err != nil {
			return nil, err
		}
		if n.State() == reckon.Dead {
			return nil, fmt.Errorf("%s, which leads, is dead already", n.Name())
		}
		g.leader = n
	}
	return g.leader, nil
}

// preferredNodes returns every node, in order of preference.
func (g *resolver) preferredNodes() []reckon.Node {
	nodes := g.Nodes()
	slices.SortStableFunc(nodes, func(a, b reckon.Node) int {
		return cmp.Compare(slices.Index(g.order, a.Name()), slices.Index(g.order, b.Name()))
	})
	return nodes
}

// liveNodes returns every live node, in order of preference.
func (g *resolver) liveNodes() []reckon.Node {
	return slices.DeleteFunc(g.preferredNodes(), func(n reckon.Node) bool { return n.State() == reckon.Dead })
}

// followers returns the live nodes other than the leader and those given. It is an error if they
// are fewer than wanted.
func (g *resolver) followers(ctx context.Context, wanted int, but ...reckon.Node) ([]reckon.Node, error) {
	l, err := g.liveLeader(ctx)
	if err != nil {
		return nil, err
	}
	taken := append(nodeNames(but), l.Name())
	found := slices.DeleteFunc(g.liveNodes(), func(n reckon.Node) bool { return slices.Contains(taken, n.Name()) })
	if len(found) < wanted {
		return nil, fmt.Errorf("%d live followers, want at least %d", len(found), wanted)
	}
	return found, nil
}

// targetNodes returns the nodes that the target stands for.
func (g *resolver) targetNodes(ctx context.Context) ([]reckon.Node, error) {
	switch g.role {
	case roleLeader:
		n, err := g.liveLeader(ctx)
		return []reckon.Node{n}, err
	case roleFollower:
		f, err := g.followers(ctx, 1)
		return f[:min(1, len(f))], err
	case roleFollowers:
		return g.followers(ctx, 1)
	case roleRandom:
		return g.pickLive(1)
	case roleMajority:
		return g.pickLive(len(g.Nodes())/2 + 1)
	case roleAll:
		return g.pickLive(max(1, len(g.liveNodes())))
	}
	if c, ok := g.Cluster.(appCluster); ok && targetsApp(g.setting) {
		return []reckon.Node{c.Instance(g.role)}, nil
	}
	var nodes []reckon.Node
	for _, name := range targetNames(g.role) {
		n, err := g.liveNode(name)
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// liveNode returns the node with the name, which must be alive.
func (g *resolver) liveNode(name string) (reckon.Node, error) {
	i := slices.IndexFunc(g.Nodes(), func(n reckon.Node) bool { return n.Name() == name })
	if i < 0 {
		return nil, fmt.Errorf("there is no node %s", name)
	}
	n := g.Nodes()[i]
	if n.State() == reckon.Dead {
		return nil, fmt.Errorf("%s is dead already", name)
	}
	return n, nil
}

// targetNode is like targetNodes, for faults whose target must be a single node.
func (g *resolver) targetNode(ctx context.Context) (reckon.Node, error) {
	nodes, err := g.targetNodes(ctx)
	if err != nil {
		return nil, err
	}
	if len(nodes) != 1 {
		return nil, errors.New("not one node: " + joinNames(nodeNames(nodes)))
	}
	return nodes[0], nil
}

// pickLive returns the first wanted live nodes in order of preference, or an error if there are fewer.
func (g *resolver) pickLive(wanted int) ([]reckon.Node, error) {
	l := g.liveNodes()
	if len(l) < wanted {
		return nil, fmt.Errorf("%d live nodes, want at least %d", len(l), wanted)
	}
	return l[:wanted], nil
}

// otherNames returns the names of all nodes but those given, dead ones too.
func (g *resolver) otherNames(but ...string) []string {
	return slices.DeleteFunc(nodeNames(g.Nodes()), func(n string) bool { return slices.Contains(but, n) })
}
