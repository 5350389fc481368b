package outage

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A client that uses three members in turn loses every third operation while one of them hangs. That is no outage. But
// several of its reads in a row may happen to go to that member, and would look like one. This file finds such
// misrouted operations, so that the client is judged by the rest.

// A request is an operation of the load, reduced to what finding outages needs.
type request struct {
	due, end time.Duration
	member   int32 // see Load.memberNumber
	class    requestClass
	lost     bool // it was never acknowledged
}

// unknownMember is the member of a request that names none, or that may have used several.
const unknownMember = -1

// A requestClass has the requests that are routed and served alike. Keep-alives may share a stream to one member.
type requestClass uint8

const (
	readClass requestClass = iota
	writeClass
	keepAliveClass
	classCount
)

func classOf(o *history.Op) requestClass {
	switch {
	case o.Verb == history.KeepAlive:
		return keepAliveClass
	case o.Kind == history.Write:
		return writeClass
	}
	return readClass
}

// kind returns the kind for whose outages the class counts. A leader answers a keep-alive without its log, so that is
// no evidence for writes.
func (c requestClass) kind() history.Kind {
	if c == writeClass {
		return history.Write
	}
	return history.Read
}

// memberOutages has the service of each member, by its number and by kind.
type memberOutages [][2]Service

// outagesByNumber returns nil if no member had an outage, not even a possible one.
func (l *Load) outagesByNumber(members []Part) memberOutages {
	all := make(memberOutages, len(l.memberNumbers))
	count := 0
	for _, m := range members {
		if number, used := l.memberNumbers[m.Name]; used {
			all[number] = [2]Service{history.Read: m.Reads, history.Write: m.Writes}
			count += len(m.Reads.Outages) + len(m.Reads.Possible) + len(m.Writes.Outages) + len(m.Writes.Possible)
		}
	}
	if count == 0 {
		return nil
	}
	return all
}

// certain returns the member's first certain outage of that kind that overlaps the time.
func (m memberOutages) certain(member int32, kind history.Kind, from, to time.Duration) (history.Span, bool) {
	return firstOverlap(m[member][kind].Outages, from, to)
}

// metBy returns the outage of its member that the request met. Without a certain one, it returns a possible one.
func (m memberOutages) metBy(q request) (history.Span, bool) {
	if s, found := m.certain(q.member, q.class.kind(), q.due, q.end); found {
		return s, true
	}
	return firstOverlap(m[q.member][q.class.kind()].Possible, q.due, q.end)
}

// firstOverlap returns the first of the sorted stretches that overlaps the time.
func firstOverlap(all []Stretch, from, to time.Duration) (history.Span, bool) {
	i := sort.Search(len(all), func(i int) bool { return all[i].To > from })
	if i == len(all) || all[i].From >= to {
		return history.Span{}, false
	}
	return history.Span{From: all[i].From, To: all[i].To}, true
}

// routing is an index of one client's requests.
type routing struct {
	outages memberOutages
	used    int // how many members the client used
	classes [classCount]rotation
}

// A rotation has a client's requests of one class.
type rotation struct {
	requests []request       // in order of due time
	byMember [][]int32       // indexes into requests
	fastest  []time.Duration // by member: the lowest latency of an acknowledged request
}

func newRouting(requests []request, outages memberOutages) *routing {
	r := &routing{outages: outages}
	used := map[int32]bool{}
	for _, q := range requests {
		r.classes[q.class].requests = append(r.classes[q.class].requests, q)
	}
	for class := range r.classes {
		c := &r.classes[class]
		c.byMember = make([][]int32, len(outages))
		c.fastest = slices.Repeat([]time.Duration{Never}, len(outages))
		slices.SortFunc(c.requests, func(a, b request) int {
			return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.end, b.end))
		})
		if requestClass(class) == readClass {
			reassignRetries(c.requests, outages)
		}
		for i, q := range c.requests {
			if q.member == unknownMember {
				continue
			}
			c.byMember[q.member] = append(c.byMember[q.member], int32(i))
			used[q.member] = true
			if !q.lost {
				c.fastest[q.member] = min(c.fastest[q.member], q.end-q.due)
			}
		}
	}
	r.used = len(used)
	return r
}

// reassignRetries assigns retried reads to the member at which they waited. A client retries a read that a failing
// member gave up on, and the record names only the last member. A read counts as retried if that member answered a
// later one half a second sooner. It waited at the member that had been down for longest, if any was down. The reads
// must be in order of due time.
func reassignRetries(reads []request, outages memberOutages) {
	firstAnswer := slices.Repeat([]time.Duration{Never}, len(outages)) // by member, to any later read
	for i, q := range slices.Backward(reads) {
		if q.member == unknownMember {
			continue
		}
		overtaken := firstAnswer[q.member] <= q.end-minOutage
		if !q.lost {
			firstAnswer[q.member] = min(firstAnswer[q.member], q.end)
		}
		if !overtaken {
			continue
		}
		earliest := Never
		for member := range int32(len(outages)) {
			if s, down := outages.certain(member, history.Read, q.due, q.end); down && s.From < earliest {
				reads[i].member = member
				earliest = s.From
			}
		}
	}
}

// clientTimes returns the times of a client's requests, without the misrouted ones. In a closed loop all count, because
// a caller that waits for one member sends nothing to the others.
func (l *Load) clientTimes(requests []request, outages memberOutages) *opsByKind {
	times := &opsByKind{}
	if l.Closed || outages == nil {
		for _, q := range requests {
			times.byKind[q.class.kind()].add(q, false)
		}
		return times
	}
	r := newRouting(requests, outages)
	for _, c := range r.classes {
		for i, q := range c.requests {
			if !r.isMisrouted(q, i) {
				times.byKind[q.class.kind()].add(q, false)
			}
		}
	}
	return times
}

// isMisrouted reports whether the request met an outage of its member, while most of the client's members were serving
// the client and got most of its requests. i is its index in its rotation.
func (r *routing) isMisrouted(q request, i int) bool {
	if q.member == unknownMember {
		return false
	}
	down, found := r.outages.metBy(q)
	if !found || r.gotMostRequests(q.member, down) {
		return false
	}
	// Members that fail together, as when their leader dies, give their last answers at slightly different times.
	until := max(q.due, down.From+minOutage)
	serving := 0
	for member := range int32(len(r.outages)) {
		_, downToo := r.outages.certain(member, q.class.kind(), q.due, until)
		if member != q.member && !downToo && r.classes[q.class].servedAround(member, i, maxSkippedTurns*r.used) {
			serving++
		}
	}
	return 2*serving > r.used
}

// gotMostRequests reports whether more than half of the requests that became due in the span went to the member.
func (r *routing) gotMostRequests(member int32, s history.Span) bool {
	sent := 0
	all := 0
	for _, c := range r.classes {
		dueBefore := func(at time.Duration) (toMember, toAll int) {
			toAll = sort.Search(len(c.requests), func(i int) bool { return c.requests[i].due >= at })
			toMember, _ = slices.BinarySearch(c.byMember[member], int32(toAll))
			return toMember, toAll
		}
		sentBefore, allBefore := dueBefore(s.From)
		sentByEnd, allByEnd := dueBefore(s.To)
		sent = sent + sentByEnd - sentBefore
		all = all + allByEnd - allBefore
	}
	return 2*sent > all
}

// maxSkippedTurns is after how many rounds without a request a client no longer uses a member. A random choice skips
// that many less than once in 20,000 times.
const maxSkippedTurns = 10

// servedAround reports whether the member answered its last request before request i, and its next one, without
// stalling. Both must be at most reach requests away. Near an end of the load, one of them is enough.
func (r *rotation) servedAround(member int32, i, reach int) bool {
	own := r.byMember[member]
	next, _ := slices.BinarySearch(own, int32(i))
	notYetUsed := next == 0 && i >= reach
	noLongerUsed := next == len(own) && i+reach < len(r.requests)
	if len(own) == 0 || notYetUsed || noLongerUsed {
		return false
	}
	for _, j := range own[max(0, next-1):min(len(own), next+1)] {
		q := r.requests[j]
		distance := max(int(j)-i, i-int(j))
		if distance > reach || q.lost || q.end-q.due-r.fastest[member] >= minOutage {
			return false
		}
	}
	return true
}
