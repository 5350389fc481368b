package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/reckon-bench/reckon/results/judge/summary"
)

// A vertex is a node, or the clients of one region that all faults treat alike.
type vertex struct {
	host    string // the first one
	clients int    // 0 for a node
	site    *site
	box     vg.Rectangle
}

func (v *vertex) name() string {
	if v.clients > 1 {
		return fmt.Sprint(v.clients, " clients")
	}
	return v.host
}

// A site is a region, or a single vertex where there are no regions.
type site struct {
	ring   []*vertex // those on the diagram's circle, nodes first
	beside *vertex   // clients outside the circle, with lines only to the site's nodes; may be nil
	name   label
	box    vg.Rectangle
}

// More nodes, or more vertices in all, cannot be told apart on a circle.
const maxRingNodes, maxRingVertices = 12, 16

// groupHosts returns the sites to draw, the largest first, and the number of hosts that they leave out.
func groupHosts(info summary.Info, states []reachability) (sites []*site, hidden int) {
	byName := map[string]*site{}
	ring := 0
	add := func(v *vertex) {
		key := cmp.Or(info.Regions[v.host], v.host)
		if byName[key] == nil {
			byName[key] = &site{name: label{text: info.Regions[v.host]}}
			sites = append(sites, byName[key])
		}
		v.site = byName[key]
		v.site.ring = append(v.site.ring, v)
		ring++
	}
	nodes := chooseNodes(info.Nodes, states)
	for _, node := range nodes {
		add(&vertex{host: node})
	}
	hidden = len(info.Nodes) - len(nodes)
	for _, v := range groupClients(info, nodes, states) {
		s := byName[info.Regions[v.host]]
		hasHiddenNode := s == nil && slices.ContainsFunc(info.Nodes, func(n string) bool {
			return info.Regions[n] != "" && info.Regions[n] == info.Regions[v.host]
		})
		switch {
		case s != nil && s.beside == nil && s.showsFaultsOf(v.host, nodes, states):
			s.beside = v
			v.site = s
		case ring < maxRingVertices && !hasHiddenNode:
			add(v)
		default:
			hidden += v.clients
		}
	}
	slices.SortStableFunc(sites, func(a, b *site) int { return cmp.Compare(len(b.ring), len(a.ring)) })
	return sites, hidden
}

// chooseNodes returns the nodes to draw. The sides of the faults take turns, each with its most affected node first.
func chooseNodes(nodes []string, states []reachability) []string {
	if len(nodes) <= maxRingNodes {
		return nodes
	}
	rank := mostAffectedFirst(states)
	turn := map[string]int{}
	sideSize := map[string]int{}
	for _, node := range slices.SortedStableFunc(slices.Values(nodes), rank) {
		side := sideOf(node, nodes, states)
		turn[node] = sideSize[side]
		sideSize[side]++
	}
	return keepFirst(nodes, maxRingNodes, func(a, b string) int { return cmp.Or(turn[a]-turn[b], rank(a, b)) })
}

// sideOf returns a key that is the same for nodes that are always down together, and have the same faulty links.
func sideOf(node string, nodes []string, states []reachability) string {
	var key strings.Builder
	for _, h := range states {
		fmt.Fprintln(&key, slices.Contains(h.dead, node), slices.Contains(h.paused, node))
		for _, other := range nodes {
			if state := h.between(node, other); state != (linkState{}) {
				fmt.Fprintln(&key, other, state)
			}
		}
	}
	return key.String()
}

// mostAffectedFirst ranks hosts: the dead or paused ones, the leaders, and then by the number of faulty paths.
func mostAffectedFirst(states []reachability) func(a, b string) int {
	held := map[string]int{}
	led := map[string]int{}
	paths := map[string]int{}
	for _, h := range states {
		led[h.leader]++
		for _, host := range slices.Concat(h.dead, h.paused) {
			held[host]++
		}
		for p := range h.links {
			paths[p.From]++
			paths[p.To]++
		}
	}
	return func(a, b string) int { return cmp.Or(held[b]-held[a], led[b]-led[a], paths[b]-paths[a]) }
}

func groupClients(info summary.Info, nodes []string, states []reachability) (groups []*vertex) {
	for _, client := range info.Clients {
		i := slices.IndexFunc(groups, func(g *vertex) bool {
			sameRegion := info.Regions[g.host] == info.Regions[client]
			return sameRegion && !slices.ContainsFunc(states, func(h reachability) bool {
				linkDiffers := func(n string) bool { return h.between(client, n) != h.between(g.host, n) }
				return h.discOf(client) != h.discOf(g.host) || slices.ContainsFunc(nodes, linkDiffers)
			})
		})
		if i < 0 {
			i = len(groups)
			groups = append(groups, &vertex{host: client})
		}
		groups[i].clients++
	}
	return groups
}

// showsFaultsOf reports whether the site has a node that shares every fault on the client's links to other sites.
func (s *site) showsFaultsOf(client string, nodes []string, states []reachability) bool {
	for _, node := range nodes {
		isLocal := slices.ContainsFunc(s.ring, func(v *vertex) bool { return v.host == node })
		for _, h := range states {
			own := h.between(client, node)
			if !isLocal && own != (linkState{}) && own != h.between(s.ring[0].host, node) {
				return false
			}
		}
	}
	return s.ring[0].clients == 0
}
