package numbers

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A follower only passes keep-alives on, and can do so while it answers nothing else. An answered keep-alive is
// therefore no service while the node fails its other requests. At other times it counts, and a failed one always does:
// a small load of leases sends little else.

// minLateRequests is how many late requests in a row make a stall. Fewer are latency.
const minLateRequests = 3

// nodeStalls has, by node and in order, the spans from a failed request to the node's last failure before its next
// answer. Keep-alives are no such requests or answers.
type nodeStalls map[string][]history.Span

// contain reports whether the instant lies in a stall of the node.
func (s nodeStalls) contain(node string, at time.Duration) bool {
	spans := s[node]
	i := sort.Search(len(spans), func(i int) bool { return spans[i].To > at })
	return i < len(spans) && spans[i].From < at
}

// stalls returns the stalls of the nodes that answered keep-alives. It caches the result.
func (r *requestIndex) stalls() nodeStalls {
	if r.cachedStalls != nil {
		return r.cachedStalls
	}
	requests := map[string][]*history.Row{}
	for i, o := range r.rec.H.Rows() {
		if r.rec.isKeepAlive(i, o) && o.Answered() {
			_, via := r.rec.H.Hosts(i)
			requests[via] = []*history.Row{}
		}
	}
	r.cachedStalls = nodeStalls{}
	if len(requests) == 0 {
		return r.cachedStalls
	}
	for i, o := range r.rec.H.Rows() {
		client, via := r.rec.H.Hosts(i)
		counts := o.Stage == history.Load || o.Stage == history.Probing
		needsQuorum := counts && !o.Serializable() && !r.rec.isKeepAlive(i, o)
		isUnderLock := !o.Plain() && r.rec.H.At(i).Lock != "" // it waits for others, and uses several nodes
		if requests[via] != nil && needsQuorum && !isUnderLock && !r.metClientCut(client, o.Due, o.Return) {
			requests[via] = append(requests[via], o)
		}
	}
	for node, all := range requests {
		if spans := stallsOf(all); spans != nil {
			r.cachedStalls[node] = spans
		}
	}
	return r.cachedStalls
}

// stallsOf returns the stalls in the requests of one node.
func stallsOf(requests []*history.Row) (stalls []history.Span) {
	var answers []time.Duration
	var failed []*history.Row
	for _, o := range requests {
		if o.Answered() {
			answers = append(answers, o.Return)
		}
		if !o.Answered() || o.Return-o.Due >= history.MinOutageMillis*time.Millisecond {
			failed = append(failed, o)
		}
	}
	slices.Sort(answers)
	slices.SortFunc(failed, func(a, b *history.Row) int { return cmp.Compare(a.Due, b.Due) })
	for len(failed) > 0 {
		stall := history.Span{From: failed[0].Due}
		next := time.Duration(math.MaxInt64)
		if i, _ := slices.BinarySearch(answers, stall.From+1); i < len(answers) {
			next = answers[i]
		}
		n := 0
		anyLost := false
		for ; n < len(failed) && failed[n].Due < next; n++ {
			stall.To = max(stall.To, min(failed[n].Return, next))
			anyLost = anyLost || !failed[n].Answered()
		}
		if anyLost || n >= minLateRequests {
			stalls = append(stalls, stall)
		}
		failed = failed[n:]
	}
	return stalls
}
