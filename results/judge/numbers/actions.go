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
func faultActions(r *record) map[int]*results.Action {
	records := map[int]*actionRecord{}
	for _, e := range r.H.Events {
		if i, ok := e.InjectionNumber(); ok {
			if records[i] == nil {
				records[i] = &actionRecord{cut: map[link.Path]bool{}}
			}
			records[i].add(e)
		}
	}
	actions := map[int]*results.Action{}
	for i, record := range records {
		if d := singleAction(r, record); d != nil {
			actions[i] = d
		}
	}
	return actions
}

// An actionRecord collects what the events of one fault say that it did.
type actionRecord struct {
	stop         *results.Action // how it stopped which members; nil if it stopped none
	cut          map[link.Path]bool
	diskFault    bool
	mixed        bool // it stopped members in different ways, or impaired a path without cutting it
	observations int  // how many of its effects were observed
}

func (a *actionRecord) add(e history.Event) {
	switch {
	case e.Kind == history.Held:
		switch action := actionOf(e); {
		case action == "":
			a.diskFault = true
		case a.stop == nil:
			a.stop = &results.Action{Kind: action, Hosts: []string{e.Subject}}
		case a.stop.Kind != action:
			a.mixed = true
		case !slices.Contains(a.stop.Hosts, e.Subject):
			a.stop.Hosts = append(a.stop.Hosts, e.Subject)
		}
	case e.Kind == history.Verified && e.End == history.EndInjected:
		a.observations++
	case e.Kind == history.Degraded:
		for _, l := range e.Overlay {
			a.cut[link.Path{From: l.From, To: l.To}] = true
			a.mixed = a.mixed || !l.Cut
		}
	}
}

// singleAction returns what the fault did, or nil unless that is exactly one kind of action.
func singleAction(r *record, a *actionRecord) *results.Action {
	if a.mixed || (a.stop != nil && len(a.cut) > 0) {
		return nil
	}
	d := a.stop
	if len(a.cut) > 0 {
		d = partitionOf(r, a.cut)
	}
	if d == nil || (a.diskFault && d.Kind != results.PoweredOff) { // a power cut may include torn writes
		return nil
	}
	d.More = (d.Kind == results.Killed || d.Kind == results.Terminated) && a.observations > len(d.Hosts)
	slices.SortFunc(d.Hosts, link.CompareHosts)
	d.Region = wholeRegion(r, d.Hosts)
	return d
}

// singlesOut reports whether the action names the host: as a target, or as a host that the targets were partitioned
// from.
func singlesOut(d *results.Action, host string) bool {
	return slices.Contains(d.Hosts, host) || (d.Rest == "" && slices.Contains(d.From, host))
}

// impairedHosts returns, by fault number, the hosts that are an endpoint of every path that the fault impaired.
func impairedHosts(r *record) map[int][]string {
	hosts := map[int][]string{}
	for _, e := range r.H.Events {
		if i, ok := e.InjectionNumber(); ok && e.Kind == history.Degraded {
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

// wholeRegion returns the region of several hosts, if they share one and no other node is there.
func wholeRegion(r *record, hosts []string) string {
	region := r.Info.Regions[hosts[0]]
	for _, h := range slices.Concat(hosts, r.Info.NodesIn(r.H)) {
		if len(hosts) == 1 || slices.Contains(hosts, h) != (r.Info.Regions[h] == region) {
			return ""
		}
	}
	return region
}

// actionOf returns what a Held event did to its member, or "" for a disk fault.
func actionOf(e history.Event) results.ActionKind {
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

// partitionOf returns the two sides of a partition, the smaller one first. It returns nil unless the paths are exactly
// those between two sets of hosts, in both directions.
func partitionOf(r *record, paths map[link.Path]bool) *results.Action {
	cutFrom := map[string][]string{} // by host: the hosts that it is cut off from
	for p := range paths {
		if !paths[link.Path{From: p.To, To: p.From}] {
			return nil // in one direction only
		}
		cutFrom[p.From] = append(cutFrom[p.From], p.To)
	}
	hosts := slices.SortedFunc(maps.Keys(cutFrom), link.CompareHosts)
	to := slices.SortedFunc(slices.Values(cutFrom[hosts[0]]), link.CompareHosts)
	from := slices.DeleteFunc(slices.Clone(hosts), func(h string) bool { return slices.Contains(to, h) })
	if 2*len(from)*len(to) != len(paths) {
		return nil
	}
	for _, h := range from {
		if !slices.Equal(to, slices.SortedFunc(slices.Values(cutFrom[h]), link.CompareHosts)) {
			return nil
		}
	}
	if len(to) < len(from) {
		from, to = to, from
	}
	d := &results.Action{Kind: results.Partitioned, Hosts: from, From: to}
	includesAll := func(names []string) bool {
		return !slices.ContainsFunc(names, func(h string) bool { return !slices.Contains(hosts, h) })
	}
	nodes := r.Info.NodesIn(r.H)
	clients := r.Info.ClientsIn(r.H)
	switch {
	case includesAll(nodes) && includesAll(clients):
		d.Rest = "all others"
	case includesAll(nodes) && len(hosts) == len(nodes):
		d.Rest = "the other nodes"
	}
	return d
}
