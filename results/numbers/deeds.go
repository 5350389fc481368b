package numbers

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// faultActions returns what each fault did to hosts, by fault number. It has only faults that the record shows as one
// kind of action: killing or pausing members, or a partition.
func (r *Reading) faultActions() map[int]*results.Deed {
	held, cut, other := map[int]*results.Deed{}, map[int]map[link.Path]bool{}, map[int]bool{}
	disk := map[int]bool{} // a disk fault is part of a power cut that tears writes
	seen := map[int]int{}  // how many things it was observed to do
	for _, e := range r.H.Events {
		i, struck := e.Strike()
		switch {
		case !struck:
		case e.Kind == history.Held:
			did := actionOf(e)
			if d := held[i]; did == "" {
				disk[i] = true
			} else if d != nil && d.Did != did {
				other[i] = true
			} else if d == nil {
				held[i] = &results.Deed{Did: did, Hosts: []string{e.Subject}}
			} else if !slices.Contains(d.Hosts, e.Subject) {
				d.Hosts = append(d.Hosts, e.Subject)
			}
		case e.Kind == history.Verified && e.End == history.EndStruck:
			seen[i]++
		case e.Kind == history.Degraded:
			if cut[i] == nil {
				cut[i] = map[link.Path]bool{}
			}
			for _, l := range e.Overlay {
				cut[i][link.Path{From: l.From, To: l.To}] = true
				other[i] = other[i] || !l.Cut
			}
		}
	}
	for i, paths := range cut {
		if len(paths) == 0 {
			continue
		}
		if d := r.partition(paths); d == nil || held[i] != nil {
			other[i] = true
		} else {
			held[i] = d
		}
	}
	maps.DeleteFunc(held, func(i int, d *results.Deed) bool { return other[i] || (disk[i] && d.Did != results.PoweredOff) })
	for i, d := range held {
		d.More = (d.Did == results.Killed || d.Did == results.Terminated) && seen[i] > len(d.Hosts)
		slices.SortFunc(d.Hosts, link.CompareHosts)
		d.Region = r.wholeRegion(d.Hosts)
	}
	return held
}

// singlesOut reports whether the action names the host: as a target, or as a host that the targets were partitioned
// from.
func singlesOut(d *results.Deed, host string) bool {
	return slices.Contains(d.Hosts, host) || (d.Rest == "" && slices.Contains(d.From, host))
}

// impairedHosts returns, by fault number, the hosts that are an endpoint of every path that the fault impaired.
func (r *Reading) impairedHosts() map[int][]string {
	hosts := map[int][]string{}
	for _, e := range r.H.Events {
		if i, struck := e.Strike(); struck && e.Kind == history.Degraded {
			for _, l := range e.Overlay {
				if _, known := hosts[i]; !known {
					hosts[i] = slices.SortedFunc(slices.Values([]string{l.From, l.To}), link.CompareHosts)
				}
				hosts[i] = slices.DeleteFunc(hosts[i], func(h string) bool { return h != l.From && h != l.To })
			}
		}
	}
	return hosts
}

// Impairs reports whether the fault with that number impaired a path from the member to another member.
func (r *Reading) Impairs(strike int, member string) bool {
	out := func(l history.Layer) bool { return l.From == member && slices.Contains(r.state.members, l.To) }
	return slices.ContainsFunc(r.H.Events, func(e history.Event) bool {
		i, struck := e.Strike()
		return struck && i == strike && e.Kind == history.Degraded && slices.ContainsFunc(e.Overlay, out)
	})
}

// wholeRegion returns the region of several hosts, if they share one and no other node is there.
func (r *Reading) wholeRegion(hosts []string) string {
	region := r.Info.Regions[hosts[0]]
	for _, h := range slices.Concat(hosts, r.Info.NodesIn(r.H)) {
		if len(hosts) == 1 || slices.Contains(hosts, h) != (r.Info.Regions[h] == region) {
			return ""
		}
	}
	return region
}

// actionOf returns what a Held event did to its member, or "" for a disk fault.
func actionOf(e history.Event) results.Did {
	switch {
	case e.State == history.Paused:
		return results.Paused
	case e.State != history.Dead:
		return ""
	case e.Unpowered():
		return results.PoweredOff
	case e.Terminated():
		return results.Terminated
	}
	return results.Killed
}

// partition returns the two sides of a partition, the smaller one first. It returns nil unless the paths are exactly
// those between two sets of hosts, in both directions.
func (r *Reading) partition(paths map[link.Path]bool) *results.Deed {
	far := map[string][]string{}
	for p := range paths {
		if !paths[link.Path{From: p.To, To: p.From}] {
			return nil // in one direction only
		}
		far[p.From] = append(far[p.From], p.To)
	}
	hosts := slices.SortedFunc(maps.Keys(far), link.CompareHosts)
	to := slices.SortedFunc(slices.Values(far[hosts[0]]), link.CompareHosts)
	from := slices.DeleteFunc(slices.Clone(hosts), func(h string) bool { return slices.Contains(to, h) })
	if 2*len(from)*len(to) != len(paths) {
		return nil
	}
	for _, h := range from {
		if !slices.Equal(to, slices.SortedFunc(slices.Values(far[h]), link.CompareHosts)) {
			return nil
		}
	}
	if len(to) < len(from) {
		from, to = to, from
	}
	d := &results.Deed{Did: results.Partitioned, Hosts: from, From: to}
	all := func(of []string) bool {
		return !slices.ContainsFunc(of, func(h string) bool { return !slices.Contains(hosts, h) })
	}
	nodes, clients := r.Info.NodesIn(r.H), r.Info.ClientsIn(r.H)
	switch {
	case all(nodes) && all(clients):
		d.Rest = "all others"
	case all(nodes) && len(hosts) == len(nodes):
		d.Rest = "the other nodes"
	}
	return d
}
