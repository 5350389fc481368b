package numbers

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// partCounts counts the operations of one client, member or region.
type partCounts struct {
	ops       results.Ops
	withinSLO [3]results.Share // by phase
}

// loadCounts holds the counts of all parts of the load.
type loadCounts struct {
	clients, members, regions       map[string]*partCounts
	hasOps, hasReads, hasKeepAlives bool
	maxLockWait                     time.Duration
}

// countLoad counts the operations of every part in one pass. limit is the latency limit of the SLO.
func countLoad(r *record, window faultWindow, outcomes *opOutcomes, limit time.Duration) *loadCounts {
	counts := &loadCounts{
		clients: map[string]*partCounts{}, members: map[string]*partCounts{}, regions: map[string]*partCounts{},
	}
	for _, c := range r.Info.ClientsIn(r.H) {
		counts.clients[c] = &partCounts{}
	}
	for i, o := range r.H.Rows() {
		if o.Stage != history.Load {
			continue
		}
		counts.hasOps = true
		counts.hasReads = counts.hasReads || o.Kind == history.Read
		if !o.Plain() {
			op := r.H.At(i)
			counts.maxLockWait = max(counts.maxLockWait, op.LockWait())
			counts.hasKeepAlives = counts.hasKeepAlives || op.Verb == history.KeepAlive
		}
		client, via := r.H.Hosts(i)
		count := func(byName map[string]*partCounts, name string) {
			c := countsFor(byName, name)
			countOp(&c.ops, o.Outcome)
			outcomes.countInShare(&c.withinSLO[window.phaseOf(o.Due, o.Return)], i, o, limit)
		}
		count(counts.clients, client)
		if via != "" {
			count(counts.members, via)
		}
		if region := r.Info.Regions[client]; region != "" {
			count(counts.regions, region)
		}
	}
	return counts
}

// outagesByPart returns the service of every part.
func outagesByPart(
	r *record, injections []results.Injection, cluster *clusterState, avail *availability, counts *loadCounts,
	service outage.Parts,
) results.Outages {
	out := results.Outages{
		Clients: []results.Part{}, Members: []results.Part{}, Regions: []results.Part{}, LocalReads: r.Info.LocalReads,
	}
	if !r.Loaded || !counts.hasOps {
		return out
	}
	if len(counts.members) > 0 {
		for _, m := range r.Info.Used {
			countsFor(counts.members, m) // list members that received nothing too
		}
		for m := range cluster.state.keptOut {
			countsFor(counts.members, m) // and those that no client uses, if a fault kept them from serving
		}
	}
	out.Reads, out.Writes = gapOf(r, service.All.Reads), gapOf(r, service.All.Writes)
	out.Clients = summarizeParts(r, counts.clients, service.Clients)
	for i, c := range out.Clients {
		out.Clients[i].CutOff = r.spanSeconds(cluster.state.cutClients[c.Name])
	}
	out.Members = summarizeParts(r, counts.members, avail.serviceOfNodes())
	out.Regions = summarizeParts(r, counts.regions, service.Regions)
	addMemberAbsences(r, cluster, out.Members, avail.serviceOfNodes())
	out.NoMajority = r.spanSeconds(cluster.state.noMajority[wholeCluster])
	out.Exits = findExits(r, injections)
	out.LockWait = human.Millis(counts.maxLockWait)
	out.KeepAlives = counts.hasKeepAlives && !counts.hasReads
	return out
}

// addMemberAbsences sets when each member was unable to serve, and what faults did to it during its outages.
func addMemberAbsences(r *record, cluster *clusterState, members []results.Part, service []outage.Part) {
	readGaps := findReadGaps(r, service)
	for i := range members {
		m := &members[i]
		m.Kept = human.Millis(cluster.state.noMajority.totalWithin(m.Name, r.instantAt(m.At[0]), r.instantAt(m.At[1])))
		m.Unable = spansFrom(r.Info.Warmup.Seconds(), cluster.unable[m.Name])
		if j := slices.IndexFunc(service, func(p outage.Part) bool { return p.Name == m.Name }); j >= 0 {
			m.Absences = memberAbsences(r, cluster.state, service[j], m.Unable, readGaps[m.Name])
		}
	}
}

// countsFor returns the named counts, and adds them if they are missing.
func countsFor(byName map[string]*partCounts, name string) *partCounts {
	if byName[name] == nil {
		byName[name] = &partCounts{}
	}
	return byName[name]
}

// summarizeParts combines the counts and the service of each client, member or region, in the order of their names.
func summarizeParts(r *record, counts map[string]*partCounts, service []outage.Part) []results.Part {
	parts := []results.Part{}
	for _, name := range slices.SortedFunc(maps.Keys(counts), link.CompareHosts) {
		c := counts[name]
		p := results.Part{Name: name, Region: r.Info.Regions[name], Ops: c.ops, WithinSLO: sharesByPhase(c.withinSLO)}
		if i := slices.IndexFunc(service, func(s outage.Part) bool { return s.Name == name }); i >= 0 {
			p.Reads, p.Writes = gapOf(r, service[i].Reads), gapOf(r, service[i].Writes)
			if all := gapOf(r, service[i].Service); all != nil {
				p.Gap = *all
			}
		}
		parts = append(parts, p)
	}
	return parts
}
