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
	leads     = "leader"    // the leader at the time of the strike
	follows   = "follower"  // a random live node that does not lead
	allFollow = "followers" // all live nodes but the leader
	anyone    = "random"    // a random live node
	majority  = "majority"  // more than half of the nodes, random live ones
	everyone  = "all"       // every live node
)

var roles = []string{leads, follows, allFollow, anyone, majority, everyone}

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
	return target == allFollow || target == majority || target == everyone || strings.Contains(target, ",")
}

// who returns the role in words.
func who(role string) string {
	switch role {
	case leads:
		return "the leader"
	case follows:
		return "a follower"
	case allFollow:
		return "every follower"
	case anyone:
		return "a random node"
	case majority:
		return "each of a random majority"
	case everyone:
		return "every node"
	}
	return list(inOrder(targetNames(role)))
}

// takes is the set of targets that a word accepts in place of its own.
type takes int

const (
	noTarget  takes = iota // none: it has no target that could be replaced
	oneTarget              // any role of one node
	anyTarget
)

// check returns an error for a target that is unknown or that the word does not accept.
func (t takes) check(s reckon.Setting) error {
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
	case s.Target == allFollow:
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

// wantNodes returns an error for fewer nodes than least, or more than most unless that is 0.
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

// target selects the nodes that a strike affects. It is drawn when the strikes are listed, and
// resolved to nodes when one takes effect.
type target struct {
	setting reckon.Setting
	role    string   // a role, a node's name, or a comma list of nodes
	order   []string // of preference among the nodes
}

// draw draws a target. Its role is the one given unless the setting names another.
func draw(s reckon.Setting, role string, rng *rand.Rand) target {
	order := slices.Clone(s.Nodes)
	rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	return target{s, cmp.Or(s.Target, role), order}
}

// name returns what a strike does, with the target in place of WHO. If that is a follower, any
// other follower is another.
func (k target) name(does string) string {
	if k.role == follows {
		does = strings.ReplaceAll(does, "one follower", "another follower")
	}
	return strings.ReplaceAll(does, "WHO", who(k.role))
}

// on returns the site of a strike on the target.
func (k target) on(c reckon.Cluster) *site { return &site{Cluster: c, target: k} }

// site is the cluster at the time of a strike, where the target is resolved to nodes.
type site struct {
	reckon.Cluster
	target
	mode   reckon.CutMode
	size   *size
	leader reckon.Node // nil until it is asked for
}

// cutting sets the mode in which paths are cut.
func (g *site) cutting(mode reckon.CutMode) *site {
	g.mode = mode
	return g
}

// sized sets what is done to links, where the run says so.
func (g *site) sized(z *size) *site {
	g.size = z
	return g
}

// leads returns the leader, which must be alive.
func (g *site) leads(ctx context.Context) (reckon.Node, error) {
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

// preferred returns every node, in order of preference.
func (g *site) preferred() []reckon.Node {
	nodes := g.Nodes()
	slices.SortStableFunc(nodes, func(a, b reckon.Node) int {
		return cmp.Compare(slices.Index(g.order, a.Name()), slices.Index(g.order, b.Name()))
	})
	return nodes
}

// living returns every live node, in order of preference.
func (g *site) living() []reckon.Node {
	return slices.DeleteFunc(g.preferred(), func(n reckon.Node) bool { return n.State() == reckon.Dead })
}

// followers returns the live nodes other than the leader and those given. It is an error if they
// are fewer than wanted.
func (g *site) followers(ctx context.Context, wanted int, but ...reckon.Node) ([]reckon.Node, error) {
	l, err := g.leads(ctx)
	if err != nil {
		return nil, err
	}
	taken := append(names(but), l.Name())
	found := slices.DeleteFunc(g.living(), func(n reckon.Node) bool { return slices.Contains(taken, n.Name()) })
	if len(found) < wanted {
		return nil, fmt.Errorf("%d live followers, want at least %d", len(found), wanted)
	}
	return found, nil
}

// struck returns the nodes that the target stands for.
func (g *site) struck(ctx context.Context) ([]reckon.Node, error) {
	switch g.role {
	case leads:
		n, err := g.leads(ctx)
		return []reckon.Node{n}, err
	case follows:
		f, err := g.followers(ctx, 1)
		return f[:min(1, len(f))], err
	case allFollow:
		return g.followers(ctx, 1)
	case anyone:
		return g.some(1)
	case majority:
		return g.some(len(g.Nodes())/2 + 1)
	case everyone:
		return g.some(max(1, len(g.living())))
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
func (g *site) liveNode(name string) (reckon.Node, error) {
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

// one is struck for words whose target is a single node.
func (g *site) one(ctx context.Context) (reckon.Node, error) {
	nodes, err := g.struck(ctx)
	if err != nil {
		return nil, err
	}
	if len(nodes) != 1 {
		return nil, errors.New("not one node: " + list(names(nodes)))
	}
	return nodes[0], nil
}

// some returns as many live nodes as wanted.
func (g *site) some(wanted int) ([]reckon.Node, error) {
	l := g.living()
	if len(l) < wanted {
		return nil, fmt.Errorf("%d live nodes, want at least %d", len(l), wanted)
	}
	return l[:wanted], nil
}

// others returns the names of all nodes but those given, dead ones too.
func (g *site) others(but ...string) []string {
	return slices.DeleteFunc(names(g.Nodes()), func(n string) bool { return slices.Contains(but, n) })
}
