package numbers

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// talliesByName has the tallies of the clients, the nodes or the regions.
type talliesByName map[string]*tallies

// of returns the named tallies, and adds them if they are missing.
func (n talliesByName) of(name string) *tallies {
	t := n[name]
	if t == nil {
		t = new(tallies)
		n[name] = t
	}
	return t
}

func (n talliesByName) names() []string { return slices.SortedFunc(maps.Keys(n), link.CompareHosts) }

// sum adds the tallies of the names.
func (n talliesByName) sum(names []string) *tallies {
	var all []*tallies
	for _, name := range names {
		all = append(all, n[name])
	}
	return sumTallies(all)
}

// groups returns the names by their group. It leaves out those whose group is "".
func (n talliesByName) groups(groupOf func(name string) string) map[string][]string {
	groups := map[string][]string{}
	for _, name := range n.names() {
		if g := groupOf(name); g != "" {
			groups[g] = append(groups[g], name)
		}
	}
	return groups
}

// tallyLoad returns the sorted tallies of every client and of every node in use.
func tallyLoad(
	r *record, window faultWindow, outcomes *opOutcomes, rates *rateWindows, slo time.Duration,
) (clients, nodes talliesByName) {
	clients = talliesByName{}
	nodes = talliesByName{}
	for _, c := range r.Info.Clients {
		clients.of(c)
	}
	for _, n := range r.Info.Used {
		nodes.of(n)
	}
	for i, o := range r.H.Rows() {
		if o.Stage != history.Load {
			continue
		}
		client, node := r.hostsOf(i)
		if r.isMeasured(o) {
			p := window.phaseOf(o.Due, o.Return)
			outcomes.tallyOp(i, o, slo, &clients.of(client)[o.Kind][p], &nodes.of(node)[o.Kind][p])
		} else if !outcomes.Acknowledged(i, o) {
			continue
		}
		rates.count(i, o, slo, clients.of(client), nodes.of(node)) // a backlog of the warm-up takes time to answer
	}
	for _, byName := range []talliesByName{clients, nodes} {
		for _, t := range byName {
			t.sort()
		}
	}
	return clients, nodes
}

// addLoadNumbers sets the latency, the answers and the throughput of the whole load, and its slices.
func addLoadNumbers(
	r *record, window faultWindow, outcomes *opOutcomes, load *slicedLoad, rates *rateWindows, s *results.Summary,
	slo time.Duration,
) {
	clients, nodes := tallyLoad(r, window, outcomes, rates, slo)
	whole, byKind := slicesOf(rates, clients.sum(clients.names()))
	reads := byKind[history.Read]
	writes := byKind[history.Write]
	l := whole.Latency
	a := whole.Answers
	s.Throughput = whole.Throughput
	s.Latency = results.Latency{
		All: l.All, Before: l.Before, During: l.During, After: l.After,
		Reads: reads.Latency.All, Writes: writes.Latency.All,
	}
	s.Answers = results.Answers{
		All: a.All, Before: a.Before, During: a.During, After: a.After,
		Reads: reads.Answers.All, Writes: writes.Answers.All, WorstNode: worstNode(r, outcomes, slo),
	}
	if a.All == nil {
		return
	}
	addKinds := func(of results.Slice, parts [2]results.Slice) {
		for kind, part := range parts {
			if byKind[kind].Answers.All != nil { // the load has that kind
				part.Label = of.Label
				part.Name = of.Name
				part.Nodes = of.Nodes
				s.Slices = append(s.Slices, part)
			}
		}
	}
	add := func(label results.SliceLabel, name string, nodes []string, t *tallies) {
		both, parts := slicesOf(rates, t)
		both.Label = label
		both.Name = name
		both.Nodes = nodes
		s.Slices = append(s.Slices, both)
		addKinds(both, parts)
	}
	addKinds(whole, byKind)
	regions := clients.groups(func(client string) string { return r.Info.Regions[client] })
	for _, name := range slices.SortedFunc(maps.Keys(regions), link.CompareHosts) {
		add(results.ByRegion, name, nil, clients.sum(regions[name]))
	}
	for _, name := range clients.names() {
		add(results.ByClient, name, nil, clients[name])
	}
	for _, name := range nodes.names() {
		add(results.ByNode, name, nil, nodes[name])
	}
	roles := nodes.groups(load.roles())
	for _, name := range slices.Sorted(maps.Keys(roles)) {
		add(results.ByRole, name, roles[name], nodes.sum(roles[name]))
	}
}

// kindNames has the value of Slice.Kind for each kind.
var kindNames = [2]string{history.Read: "read", history.Write: "write"}

// slicesOf returns the numbers of both kinds together, and of each.
func slicesOf(rates *rateWindows, t *tallies) (both results.Slice, byKind [2]results.Slice) {
	var sum [3]tally
	for kind, phases := range t {
		byKind[kind] = numbersOf(rates, phases)
		byKind[kind].Kind = kindNames[kind]
		for p := range sum {
			sum[p] = sum[p].plus(phases[p])
		}
	}
	return numbersOf(rates, sum), byKind
}
