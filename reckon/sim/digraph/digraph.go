// Package digraph has the directed graphs of who can send to whom in a small cluster: each once, up to
// isomorphism, and what theory says about a replicated store whose members are connected so.
package digraph

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// most is the largest number of nodes that graphs here can have.
const most = 5

// A Graph says which nodes' messages arrive at which others. Nodes have numbers from 0. In most uses
// node 0 is the one that leads when the cluster comes to be connected so.
type Graph struct {
	Nodes int
	Arcs  uint32 // a bit for each ordered pair of nodes, see arc
}

// arc returns the bit of messages from one node to another.
func arc(nodes, from, to int) uint32 {
	if to > from {
		to--
	}
	return 1 << (from*(nodes-1) + to)
}

// newGraph returns the graph in which no message arrives.
func newGraph(nodes int) Graph { return Graph{Nodes: nodes} }

// Has reports whether messages from one node to another arrive.
func (g Graph) Has(from, to int) bool { return from != to && g.Arcs&arc(g.Nodes, from, to) != 0 }

// Both reports whether messages between the two nodes arrive both ways.
func (g Graph) Both(a, b int) bool { return g.Has(a, b) && g.Has(b, a) }

// With returns the graph in which messages from one node to another arrive, too.
func (g Graph) With(from, to int) Graph { return Graph{g.Nodes, g.Arcs | arc(g.Nodes, from, to)} }

// Symmetric reports whether every connection works both ways or not at all.
func (g Graph) Symmetric() bool { return g == g.Mutual() }

// Mutual returns the graph of the connections that work both ways. Over TCP no others last, since
// data that are never acknowledged stop.
func (g Graph) Mutual() Graph {
	m := newGraph(g.Nodes)
	for a := range g.Nodes {
		for b := range g.Nodes {
			if g.Both(a, b) {
				m = m.With(a, b)
			}
		}
	}
	return m
}

// Renamed returns the graph with the nodes renamed: i becomes to[i].
func (g Graph) Renamed(to []int) Graph {
	r := newGraph(g.Nodes)
	for a := range g.Nodes {
		for b := range g.Nodes {
			if g.Has(a, b) {
				r = r.With(to[a], to[b])
			}
		}
	}
	return r
}

// letters name the nodes in text: the leader, and the others.
const letters = "Labcd"

// String lists the connections, as in "L<>a L>b b>a". Node 0 is L.
func (g Graph) String() string {
	var parts []string
	for a := range g.Nodes {
		for b := a + 1; b < g.Nodes; b++ {
			switch x, y := letters[a:a+1], letters[b:b+1]; {
			case g.Both(a, b):
				parts = append(parts, x+"<>"+y)
			case g.Has(a, b):
				parts = append(parts, x+">"+y)
			case g.Has(b, a):
				parts = append(parts, y+">"+x)
			}
		}
	}
	if parts == nil {
		return "none"
	}
	return strings.Join(parts, " ")
}

// Parse reads what String returns.
func Parse(nodes int, text string) (Graph, error) {
	g := newGraph(nodes)
	if text == "none" {
		return g, nil
	}
	for part := range strings.FieldsSeq(text) {
		a, b, both := strings.Cut(part, "<>")
		if !both {
			a, b, _ = strings.Cut(part, ">")
		}
		from := strings.Index(letters[:nodes], a)
		to := strings.Index(letters[:nodes], b)
		if len(a) != 1 || len(b) != 1 || from < 0 || to < 0 || from == to {
			return g, fmt.Errorf("connection %q: want two different nodes out of %s, such as L<>a or a>L",
				part, strings.Join(strings.Split(letters[:nodes], ""), ", "))
		}
		if g = g.With(from, to); both {
			g = g.With(to, from)
		}
	}
	if g.Arcs == 0 {
		return g, errors.New("no connection is given; want at least one, such as L<>a, or none")
	}
	return g, nil
}

// renaming moves the bits of a graph's arcs as a permutation of its nodes does, ten at a time.
type renaming [2][1 << 10]uint32

func (r *renaming) of(arcs uint32) uint32 { return r[0][arcs&(1<<10-1)] | r[1][arcs>>10] }

// renamings returns all that leave the first nodes, as many as fixed says, where they are.
func renamings(nodes, fixed int) (all []*renaming) {
	for _, to := range permutations(nodes, fixed) {
		r := &renaming{}
		for part := range r {
			for low := range uint32(1 << 10) {
				if arcs := low << (10 * part); arcs < 1<<(nodes*(nodes-1)) {
					r[part][low] = Graph{nodes, arcs}.Renamed(to).Arcs
				}
			}
		}
		all = append(all, r)
	}
	return all
}

func permutations(nodes, fixed int) (all [][]int) {
	var extend func(p []int)
	extend = func(p []int) {
		if len(p) == nodes {
			all = append(all, slices.Clone(p))
			return
		}
		for i := range nodes {
			if !slices.Contains(p, i) && (len(p) >= fixed || i == len(p)) {
				extend(append(p, i))
			}
		}
	}
	extend(nil)
	return all
}

// Canonical returns the one graph that stands for all that differ from g by the names of their nodes
// alone. The first nodes, as many as fixed says, keep theirs: with 1 the leader stays the leader.
func (g Graph) Canonical(fixed int) Graph {
	least := g
	for _, to := range permutations(g.Nodes, fixed) {
		if r := g.Renamed(to); r.Arcs < least.Arcs {
			least = r
		}
	}
	return least
}

// All returns every canonical graph, from the one without connections to the complete one: 16 and 9,608
// on three and five nodes, and with one node fixed 36 and 45,960.
func All(nodes, fixed int) (all []Graph) {
	names := renamings(nodes, fixed)
graphs:
	for arcs := range uint32(1 << (nodes * (nodes - 1))) {
		for _, r := range names {
			if r.of(arcs) < arcs {
				continue graphs
			}
		}
		all = append(all, Graph{nodes, arcs})
	}
	return all
}
