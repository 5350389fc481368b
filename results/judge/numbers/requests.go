package numbers

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A requestIndex finds the requests that show whether a node served.
type requestIndex struct {
	rec          *record
	cutClients   memberSpans
	roundTrip    time.Duration             // the longest of any link, as planned
	opsByMember  map[string][]*history.Row // filled by sentTo
	cachedStalls nodeStalls                // the result of stalls
}

// showsService reports whether a request says anything about its node. It does not if it met a cut of its client, or
// is an answered keep-alive (a renewal) that the node passed on in a stall.
func (r *requestIndex) showsService(client, node string, during history.Span, isRenewal bool) bool {
	isPassedOn := isRenewal && r.stalls().contain(node, during.To)
	return !isPassedOn && !r.metClientCut(client, during.From, during.To)
}

// sentTo returns the operations that show the member's service and were due in [from, to), in the order of their due
// times. The first call for a member indexes its operations.
func (r *requestIndex) sentTo(member string, from, to float64) []*history.Row {
	ops, indexed := r.opsByMember[member]
	if !indexed {
		for i, o := range r.rec.H.Rows() {
			client, via := r.rec.H.Hosts(i)
			if via != member {
				continue
			}
			isRenewal := r.rec.isKeepAlive(i, o) && o.Answered()
			if r.showsService(client, via, history.Span{From: o.Due, To: o.Return}, isRenewal) {
				ops = append(ops, o)
			}
		}
		slices.SortFunc(ops, func(a, b *history.Row) int { return cmp.Compare(a.Due, b.Due) })
		r.opsByMember[member] = ops
	}
	ops = ops[sort.Search(len(ops), func(i int) bool { return r.rec.Since(ops[i].Due) >= from }):]
	return ops[:sort.Search(len(ops), func(i int) bool { return r.rec.Since(ops[i].Due) >= to })]
}

// countUnanswered counts the operations sent to the member that were due in [from, to) and were not acknowledged by the
// end of that span.
func (r *requestIndex) countUnanswered(member string, from, to float64) (n int) {
	for _, o := range r.sentTo(member, from, to) {
		if o.Outcome != history.OK || r.rec.Since(o.Return) > to {
			n++
		}
	}
	return n
}

// isSilent reports whether requests were sent to the node from that time on, and it answered none. Local reads
// count only if nothing else was sent, and keep-alives never.
func (r *requestIndex) isSilent(node string, from time.Duration) bool {
	var asked []*history.Row
	for i, o := range r.rec.H.Rows() {
		client, via := r.rec.H.Hosts(i)
		if via == node && o.Due >= from && !r.rec.isKeepAlive(i, o) && !r.metClientCut(client, o.Due, o.Return) {
			asked = append(asked, o)
		}
	}
	if others := slices.DeleteFunc(slices.Clone(asked), r.rec.isLocalRead); len(others) > 0 {
		asked = others
	}
	return len(asked) > 0 && !slices.ContainsFunc(asked, (*history.Row).Answered)
}

// wasConnecting reports whether the span is the wait for the member's first answer, and all its requests were answered.
// A connection takes several round trips of its own.
func (r *requestIndex) wasConnecting(member string, s Span) bool {
	asked := r.sentTo(member, r.rec.Since(s.From), r.rec.Since(s.To))
	isLost := func(o *history.Row) bool { return !o.Answered() }
	return s.From == r.rec.loadStart && len(asked) > 0 && !slices.ContainsFunc(asked, isLost)
}
