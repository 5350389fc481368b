package preview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
)

// Reachability is which hosts reach each other while faults are in effect.
type Reachability struct {
	Nodes   []string // members, in order
	Clients []string
	Leader  string // "" for none
	Dead    []string
	Paused  []string
	Overlay link.Matrix // the overlays of all faults, composed
}

// maxUngroupedNodes is the most nodes that get a row each. With more, equivalent nodes share a row.
const maxUngroupedNodes = 9

// String draws a row for each host that packets come from and a column for each that they go to.
// Clients on whose paths there is no overlay are left out.
func (r Reachability) String() string {
	groups := r.groups()
	rows := [][]string{{`from\to`}}
	for _, from := range groups {
		rows[0] = append(rows[0], groupName(from))
		row := []string{groupName(from)}
		for _, to := range groups {
			row = append(row, r.cell(from, to))
		}
		rows = append(rows, append(row, r.state(from[0])))
	}
	return human.Columns(rows)
}

// cell returns the sign for packets between two groups: from the first host of one to the last of
// the other.
func (r Reachability) cell(from, to []string) string {
	a := from[0]
	b := to[len(to)-1]
	switch {
	case a == b:
		return "·"
	case slices.Contains(r.Dead, a) || slices.Contains(r.Dead, b):
		return "†"
	}
	switch shape := r.Overlay[link.Path{From: a, To: b}]; {
	case shape.Cut:
		return "✗"
	case shape == link.Shape{}:
		return "✓"
	default:
		return "+ " + shape.String()
	}
}

// state returns the host's own state, "" where there is nothing to report.
func (r Reachability) state(host string) string {
	var is []string
	if host == r.Leader {
		is = append(is, "leads")
	}
	if slices.Contains(r.Dead, host) {
		is = append(is, "dead")
	}
	if slices.Contains(r.Paused, host) {
		is = append(is, "paused")
	}
	return strings.Join(is, ", ")
}

// groups returns the hosts that are shown, grouped by row.
func (r Reachability) groups() (groups [][]string) {
	for _, n := range r.Nodes {
		groups = r.addToGroup(groups, n, len(r.Nodes) > maxUngroupedNodes)
	}
	nodes := len(groups)
	touched := map[string]bool{}
	for p := range r.Overlay {
		touched[p.From] = true
		touched[p.To] = true
	}
	for _, c := range r.Clients {
		if touched[c] {
			groups = append(groups[:nodes:nodes], r.addToGroup(groups[nodes:], c, true)...)
		}
	}
	return groups
}

// addToGroup adds the host to the first group of equivalent hosts if merge is true, and otherwise to a new group.
func (r Reachability) addToGroup(groups [][]string, host string, merge bool) [][]string {
	i := slices.IndexFunc(groups, func(g []string) bool { return merge && r.equivalent(g[0], host) })
	if i < 0 {
		return append(groups, []string{host})
	}
	groups[i] = append(groups[i], host)
	return groups
}

// equivalent reports whether nothing would change if the two hosts swapped places.
func (r Reachability) equivalent(a, b string) bool {
	if r.state(a) != r.state(b) {
		return false
	}
	for _, x := range slices.Concat(r.Nodes, r.Clients) {
		if x == a || x == b {
			continue
		}
		sameOutgoing := r.Overlay[link.Path{From: a, To: x}] == r.Overlay[link.Path{From: b, To: x}]
		sameIncoming := r.Overlay[link.Path{From: x, To: a}] == r.Overlay[link.Path{From: x, To: b}]
		if !sameOutgoing || !sameIncoming {
			return false
		}
	}
	return r.Overlay[link.Path{From: a, To: b}] == r.Overlay[link.Path{From: b, To: a}]
}

// groupName returns the first and last host of a group.
func groupName(g []string) string {
	switch len(g) {
	case 1:
		return g[0]
	case 2:
		return g[0] + "," + g[1]
	}
	return fmt.Sprintf("%s..%s (%d)", g[0], g[len(g)-1], len(g))
}
