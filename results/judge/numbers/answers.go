package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// worstNode returns the node that more than half of the unanswered operations were sent through, or nil.
func (r *Reading) worstNode(slo time.Duration) *results.NodeUnanswered {
	byNode, all := map[string]int{}, 0
	for i, o := range r.sloOps(slo) {
		if !r.Served(i, o) {
			_, via := r.H.Hosts(i)
			byNode[via]++
			all++
		}
	}
	for node, n := range byNode {
		if node != "" && 2*n > all {
			return &results.NodeUnanswered{Node: node, Unanswered: n}
		}
	}
	return nil
}

// Served reports whether operation i of the load, whose row is o, was answered. Errors, latencies, throughput, the SLO
// and the figures all follow this decision. See results.AnswerStats.
func (r *Reading) Served(i int, o *history.Row) bool { return o.Answered() && !r.heldUpAtEnd(i, o) }

// Acknowledged reports whether the operation was answered with success. Only such an operation has a latency and adds
// to the throughput.
func (r *Reading) Acknowledged(i int, o *history.Row) bool {
	return o.Outcome == history.OK && !r.heldUpAtEnd(i, o)
}

// heldUpAtEnd reports whether the operation was still waiting in an outage when the load ended. The outage is one of
// all clients, of its own client, or of its node. Without a majority, the wait may be too short to be an outage.
func (r *Reading) heldUpAtEnd(i int, o *history.Row) bool {
	if o.Return <= r.LoadEnd {
		return false
	}
	needsMajority := !r.Info.LocalReads || (!r.Info.Leaderless && r.kindOf(i, o) == "writes")
	if needsMajority && r.state.noMajority.totalWithin(wholeCluster, r.LoadEnd-time.Millisecond, r.LoadEnd) > 0 {
		return true
	}
	isDown := func(p outage.Part) bool {
		if r.kindOf(i, o) == "writes" {
			return r.endsInOutage(p.Writes) || r.endsInOutage(p.Service)
		}
		return r.endsInOutage(p.Reads) || (!r.Info.LocalReads && r.endsInOutage(p.Service))
	}
	hostIsDown := func(parts []outage.Part, host string) bool {
		return slices.ContainsFunc(parts, func(p outage.Part) bool { return p.Name == host && isDown(p) })
	}
	service := r.service()
	client, via := r.H.Hosts(i)
	return isDown(service.All) || hostIsDown(service.Clients, client) || hostIsDown(service.Members, via)
}

// endsInOutage reports whether the last outage lasted to the end of the load, as results.Gap.DownAtEnd does.
func (r *Reading) endsInOutage(s outage.Service) bool {
	last := len(s.Outages) - 1
	return last >= 0 && (s.Outages[last].Open || s.Outages[last].To >= r.LoadEnd)
}
