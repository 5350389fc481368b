package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/gonum/graph/simple"
	"gonum.org/v1/gonum/graph/topo"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A dependency is the reason why one transaction must precede another.
type dependency uint8

const (
	writeWrite   dependency = iota // its append is followed by the other's
	writeRead                      // the other read its append
	readWrite                      // it did not see the other's append
	realTime                       // it had ended before the other began
	fromJunction                   // an edge out of a junction; it continues the dependency that led there
)

func (d dependency) String() string { return [...]string{"ww", "wr", "rw", "rt", ""}[d] }

type edge struct {
	to   int
	kind dependency
	key  string
}

// A graph is the dependency graph. Its nodes are the transactions, by index, followed by junctions. A junction stands
// for all dependencies between two groups of transactions, which keeps the graph linear in the size of the history.
type graph struct {
	edges        [][]edge
	txns         int
	dependencies int
}

func (g *graph) add(from, to int, kind dependency, key string) {
	if from != to {
		g.edges[from] = append(g.edges[from], edge{to, kind, key})
		if kind != fromJunction {
			g.dependencies++
		}
	}
}

func (g *graph) addJunction() int {
	g.edges = append(g.edges, nil)
	return len(g.edges) - 1
}

// buildGraph builds the dependency graph from what the transactions read and from their real-time order.
func (o *appendOrder) buildGraph() {
	o.graph = graph{edges: make([][]edge, len(o.txns)), txns: len(o.txns)}
	happened := make([]bool, len(o.txns)) // it was acknowledged, or one of its appends was read
	for i := range o.txns {
		happened[i] = o.txns[i].Outcome == history.OK
	}
	for key, list := range o.longest {
		for n := range list {
			happened[o.writer(key, n)] = true
		}
	}
	unseen := o.unreadAppenders(happened)
	for _, key := range slices.Sorted(maps.Keys(o.longest)) {
		last := len(o.longest[key]) - 1
		for n := range last {
			o.graph.add(o.writer(key, n), o.writer(key, n+1), writeWrite, key)
		}
		if last >= 0 {
			unseen[key].orderAfter(&o.graph, o.writer(key, last), writeWrite, key)
		}
	}
	for _, v := range o.views {
		n := len(v.list)
		if n > 0 {
			o.graph.add(o.writer(v.key, n-1), v.txn, writeRead, v.key)
		}
		if n < len(o.longest[v.key]) {
			o.graph.add(v.txn, o.writer(v.key, n), readWrite, v.key)
		} else {
			unseen[v.key].orderAfter(&o.graph, v.txn, readWrite, v.key)
		}
	}
	if o.timed {
		o.addRealTimeEdges(happened)
	}
}

// unreadAppenders returns, for each list that was read, the transactions that appended elements that nobody read. Their
// appends follow everything that was read, in an unknown order.
func (o *appendOrder) unreadAppenders(happened []bool) map[string]*txnGroup {
	read := map[element]bool{}
	groups := map[string]*txnGroup{}
	for key, list := range o.longest {
		groups[key] = &txnGroup{}
		for _, v := range list {
			read[element{key, v}] = true
		}
	}
	for i, t := range o.txns {
		for _, p := range t.Parts {
			group := groups[p.Key]
			unreadAppend := !p.Read && !read[element{p.Key, p.Value}]
			if !unreadAppend || !happened[i] || group == nil {
				continue
			}
			if n := len(group.members); n == 0 || group.members[n-1] != i {
				group.members = append(group.members, i)
			}
		}
	}
	for _, group := range groups {
		group.connect(&o.graph)
	}
	return groups
}

// A txnGroup is a set of transactions that all come after some others. Two chains of junctions make it possible to
// reach all of them but one. That is needed because a member is often one of those others too: it read the list and
// then appended to it.
//
//	up:    to the first, the first two, ...      down:  to all, all but the first, ...
type txnGroup struct{ members, up, down []int }

// connect adds the group's two chains of junctions to the graph.
func (t *txnGroup) connect(g *graph) {
	for i, txn := range t.members {
		t.up = append(t.up, g.addJunction())
		g.add(t.up[i], txn, fromJunction, "")
		if i > 0 {
			g.add(t.up[i], t.up[i-1], fromJunction, "")
		}
	}
	t.down = make([]int, len(t.members))
	for i, txn := range slices.Backward(t.members) {
		t.down[i] = g.addJunction()
		g.add(t.down[i], txn, fromJunction, "")
		if i+1 < len(t.members) {
			g.add(t.down[i], t.down[i+1], fromJunction, "")
		}
	}
}

// orderAfter adds edges from txn to every member of the group except txn itself.
func (t *txnGroup) orderAfter(g *graph, txn int, kind dependency, key string) {
	i, member := slices.BinarySearch(t.members, txn)
	switch {
	case len(t.members) == 0:
	case !member:
		g.add(txn, t.down[0], kind, key)
	default:
		if i > 0 {
			g.add(txn, t.up[i-1], kind, key)
		}
		if i+1 < len(t.members) {
			g.add(txn, t.down[i+1], kind, key)
		}
	}
}

// addRealTimeEdges orders each acknowledged transaction before those that began after it ended.
func (o *appendOrder) addRealTimeEdges(happened []bool) {
	var begun, ended []int
	for i, t := range o.txns {
		if happened[i] {
			begun = append(begun, i)
		}
		if t.Outcome == history.OK {
			ended = append(ended, i)
		}
	}
	slices.SortStableFunc(begun, func(a, b int) int { return cmp.Compare(o.txns[a].Call, o.txns[b].Call) })
	slices.SortStableFunc(ended, func(a, b int) int { return cmp.Compare(o.txns[a].Return, o.txns[b].Return) })
	last := -1 // the junction that all ended transactions lead to
	for _, i := range begun {
		before := 0
		for before < len(ended) && o.txns[ended[before]].Return < o.txns[i].Call {
			before++
		}
		if before > 0 {
			next := o.graph.addJunction()
			if last >= 0 {
				o.graph.add(last, next, fromJunction, "")
			}
			last = next
		}
		for _, t := range ended[:before] {
			o.graph.add(t, last, realTime, "")
		}
		ended = ended[before:]
		if last >= 0 {
			o.graph.add(last, i, fromJunction, "")
		}
	}
}

// An edgeFilter selects the dependencies that a kind of anomaly may use.
type edgeFilter struct {
	maxKind dependency
	timed   bool
}

func (f edgeFilter) allows(k dependency) bool {
	return k <= f.maxKind || k == fromJunction || (k == realTime && f.timed)
}

// maxCyclesTried limits how many rw edges findSingleRWCycle tries.
const maxCyclesTried = 1000

// findCycle looks for anomalies from the most to the least severe, first without real-time edges and then with them.
func (o *appendOrder) findCycle() (string, []int) {
	o.buildGraph()
	candidates := o.graph.cycleCandidates()
	if len(candidates) == 0 {
		return "", nil
	}
	for _, timed := range []bool{false, true} {
		suffix := ""
		o.byTime = timed
		if timed {
			if anomaly, involved := o.findEarlyRead(); anomaly != "" {
				return anomaly, involved
			}
			suffix = "-realtime"
		}
		for _, a := range []struct {
			name    string
			maxKind dependency
		}{{"G0", writeWrite}, {"G1c", writeRead}} {
			f := edgeFilter{a.maxKind, timed}
			if components := o.graph.components(candidates, f); len(components) > 0 {
				return o.describe(a.name+suffix, o.graph.shortestPath(components[0][0], components[0][0], f))
			}
		}
		anyEdge := edgeFilter{readWrite, timed}
		components := o.graph.components(candidates, anyEdge)
		if cycle := o.graph.findSingleRWCycle(components, edgeFilter{writeRead, timed}); cycle != nil {
			return o.describe("G-single"+suffix, cycle)
		}
		if len(components) > 0 {
			return o.describe("G2-item"+suffix, o.graph.shortestPath(components[0][0], components[0][0], anyEdge))
		}
	}
	return "", nil
}

// findEarlyRead looks for a transaction that ended before the append of a value that it read was called.
func (o *appendOrder) findEarlyRead() (string, []int) {
	latest := map[string][]int{} // by key and position: the appender up to there that was called last
	for key, list := range o.longest {
		for n := range list {
			appender := o.writer(key, n)
			if n > 0 && o.txns[latest[key][n-1]].Call > o.txns[appender].Call {
				appender = latest[key][n-1]
			}
			latest[key] = append(latest[key], appender)
		}
	}
	for _, v := range o.views {
		if len(v.list) == 0 {
			continue
		}
		appender := latest[v.key][len(v.list)-1]
		if reader, writer := &o.txns[v.txn], &o.txns[appender]; reader.Return < writer.Call {
			o.premature = true
			anomaly := fmt.Sprintf("%s read of %s what %s was called to append only later",
				reader.Name, v.key, writer.Name)
			return anomaly, []int{v.txn, appender}
		}
	}
	return "", nil
}

// findSingleRWCycle returns a cycle with exactly one rw edge in one of the components, or nil if it finds none.
func (g *graph) findSingleRWCycle(parts [][]int, others edgeFilter) []step {
	tried := 0
	for _, part := range parts {
		for _, from := range part {
			for _, e := range g.edges[from] {
				if e.kind != readWrite {
					continue
				}
				if tried++; tried > maxCyclesTried {
					return nil
				}
				if back := g.shortestPath(e.to, from, others); back != nil {
					return append([]step{{from, e}}, back...)
				}
			}
		}
	}
	return nil
}

// cycleCandidates repeatedly removes nodes without incoming edges and returns the rest. The result is empty if the
// graph has no cycle.
func (g *graph) cycleCandidates() map[int]bool {
	inDegree := make([]int, len(g.edges))
	for _, edges := range g.edges {
		for _, e := range edges {
			inDegree[e.to]++
		}
	}
	var removed []int
	for i, n := range inDegree {
		if n == 0 {
			removed = append(removed, i)
		}
	}
	for n := 0; n < len(removed); n++ {
		for _, e := range g.edges[removed[n]] {
			if inDegree[e.to]--; inDegree[e.to] == 0 {
				removed = append(removed, e.to)
			}
		}
	}
	rest := map[int]bool{}
	for i, n := range inDegree {
		if n > 0 {
			rest[i] = true
		}
	}
	return rest
}

// components returns the transactions of each strongly connected component that has a cycle, smallest first. It uses
// only the edges that f allows.
func (g *graph) components(among map[int]bool, f edgeFilter) (all [][]int) {
	d := simple.NewDirectedGraph()
	for from := range among {
		for _, e := range g.edges[from] {
			if among[e.to] && f.allows(e.kind) {
				d.SetEdge(simple.Edge{F: simple.Node(from), T: simple.Node(e.to)})
			}
		}
	}
	for _, part := range topo.TarjanSCC(d) {
		var ids []int
		for _, n := range part {
			if id := int(n.ID()); id < g.txns && len(part) > 1 {
				ids = append(ids, id)
			}
		}
		if len(ids) > 0 {
			slices.Sort(ids)
			all = append(all, ids)
		}
	}
	slices.SortFunc(all, func(a, b []int) int { return cmp.Or(len(a)-len(b), a[0]-b[0]) })
	return all
}

// A step is an edge of a path, with the node that it leaves.
type step struct {
	from int
	edge edge
}

// shortestPath returns the shortest path of at least one edge between two nodes, or nil if there is none.
func (g *graph) shortestPath(from, to int, f edgeFilter) []step {
	reachedBy := map[int]step{}
	queue := []int{from}
	for len(queue) > 0 {
		at := queue[0]
		queue = queue[1:]
		for _, e := range g.edges[at] {
			if _, seen := reachedBy[e.to]; seen || !f.allows(e.kind) {
				continue
			}
			reachedBy[e.to] = step{at, e}
			if e.to != to {
				queue = append(queue, e.to)
				continue
			}
			path := []step{reachedBy[to]}
			for path[0].from != from {
				path = append([]step{reachedBy[path[0].from]}, path...)
			}
			return path
		}
	}
	return nil
}

// describe returns a description of the cycle, and its transactions.
func (o *appendOrder) describe(name string, cycle []step) (string, []int) {
	var b strings.Builder
	var involved []int
	for _, s := range cycle {
		if s.edge.kind == fromJunction {
			continue
		}
		fmt.Fprintf(&b, "%s -%s-> ", o.txns[s.from].Name, strings.TrimSpace(s.edge.kind.String()+" "+s.edge.key))
		involved = append(involved, s.from)
	}
	return fmt.Sprintf("%s: %s%s", name, &b, o.txns[involved[0]].Name), involved
}
