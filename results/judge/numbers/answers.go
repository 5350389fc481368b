package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// opOutcomes says what became of each operation: whether it was answered, and whether within the SLO.
type opOutcomes struct {
	rec        *record
	window     faultWindow
	noMajority memberSpans
	avail      *availability
}

// Served reports whether operation i of the load, whose row is o, was answered. Errors, latencies, throughput, the SLO
// and the figures all follow this decision. See results.AnswerStats.
func (oc *opOutcomes) Served(i int, o *history.Row) bool {
	return o.Answered() && !oc.heldUpAtEnd(i, o)
}

// Acknowledged reports whether the operation was answered with success. Only such an operation has a latency and adds
// to the throughput.
func (oc *opOutcomes) Acknowledged(i int, o *history.Row) bool {
	return o.Outcome == history.OK && !oc.heldUpAtEnd(i, o)
}

// heldUpAtEnd reports whether the operation was still waiting in an outage when the load ended. The outage is one of
// all clients, of its own client, or of its node. Without a majority, the wait may be too short to be an outage.
func (oc *opOutcomes) heldUpAtEnd(i int, o *history.Row) bool {
	if o.Return <= oc.rec.LoadEnd {
		return false
	}
	needsMajority := !oc.rec.Info.LocalReads || (!oc.rec.Info.Leaderless && oc.rec.kindOf(i, o) == "writes")
	if needsMajority && oc.noMajority.totalWithin(wholeCluster, oc.rec.LoadEnd-time.Millisecond, oc.rec.LoadEnd) > 0 {
		return true
	}
	isDown := func(p outage.Part) bool {
		if oc.rec.kindOf(i, o) == "writes" {
			return endsInOutage(oc.rec, p.Writes) || endsInOutage(oc.rec, p.Service)
		}
		return endsInOutage(oc.rec, p.Reads) || (!oc.rec.Info.LocalReads && endsInOutage(oc.rec, p.Service))
	}
	hostIsDown := func(parts []outage.Part, host string) bool {
		return slices.ContainsFunc(parts, func(p outage.Part) bool { return p.Name == host && isDown(p) })
	}
	service := oc.avail.service()
	client, via := oc.rec.H.Hosts(i)
	return isDown(service.All) || hostIsDown(service.Clients, client) || hostIsDown(service.Members, via)
}

// endsInOutage reports whether the last outage lasted to the end of the load, as results.Gap.DownAtEnd does.
func endsInOutage(r *record, s outage.Service) bool {
	last := len(s.Outages) - 1
	return last >= 0 && (s.Outages[last].Open || s.Outages[last].To >= r.LoadEnd)
}

// worstNode returns the node that more than half of the unanswered operations were sent through, or nil.
func worstNode(r *record, outcomes *opOutcomes, slo time.Duration) *results.NodeUnanswered {
	byNode := map[string]int{}
	all := 0
	for i, o := range r.sloOps(slo) {
		if !outcomes.Served(i, o) {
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
