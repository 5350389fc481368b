package resultstest

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// findMisrouted returns the operations that went through a failing member while most members served their client.
func (rc *recount) findMisrouted() map[*history.Op]bool {
	misrouted := map[*history.Op]bool{}
	if rc.info.InFlight > 0 {
		return misrouted
	}
	failing := rc.failingTimes()
	var everyMember []string
	for _, o := range rc.load {
		if counts(o) && !slices.Contains(everyMember, soleMember(o)) {
			everyMember = append(everyMember, soleMember(o))
		}
	}
	for _, client := range rc.info.ClientsIn(rc.h) {
		routes := clientRoutes{
			failing: failing, everyMember: everyMember, members: map[string]bool{}, via: map[*history.Op]string{},
		}
		for _, o := range rc.load {
			if o.Client == client && counts(o) {
				routes.ops = append(routes.ops, o)
			}
		}
		slices.SortStableFunc(routes.ops, func(a, b *history.Op) int {
			return cmp.Or(cmp.Compare(turn(asFelt(a)), turn(asFelt(b))), cmp.Compare(a.Return, b.Return))
		})
		for i, o := range routes.ops {
			routes.via[o] = routes.waitedAt(i)
			routes.members[routes.via[o]] = true
		}
		delete(routes.members, "")
		for _, o := range routes.ops {
			if routes.isMisrouted(o) {
				misrouted[o] = true
			}
		}
	}
	return misrouted
}

// soleMember returns the member that got all requests of the operation, or "".
func soleMember(o *history.Op) string {
	if o.Lock != "" {
		return ""
	}
	return o.Via
}

type memberKind struct {
	member string
	kind   history.Kind
}

// failingTimes returns the certain and possible outages of each member's reads and writes.
func (rc *recount) failingTimes() map[memberKind][]away {
	failing := map[memberKind][]away{}
	for _, o := range rc.load {
		key := memberKind{o.Via, servedAs(o)}
		if _, known := failing[key]; !known && soleMember(o) != "" {
			all, _ := rc.findGaps(func(x *history.Op) bool { return x.Via == key.member && servedAs(x) == key.kind })
			failing[key] = slices.DeleteFunc(all, func(a away) bool { return !a.outage && !a.possibly })
		}
	}
	return failing
}

// clientRoutes has one client's operations in order of due time, and the members that it used.
type clientRoutes struct {
	ops     []*history.Op
	via     map[*history.Op]string // see waitedAt
	members map[string]bool
	failing map[memberKind][]away

	everyMember []string // of all clients, in the order in which the record names them
}

// outageUntil returns the member's first certain or possible outage of the operation's kind, from the operation's turn
// until that time.
func (r clientRoutes) outageUntil(o *history.Op, member string, until time.Duration, certain bool) *away {
	for _, a := range r.failing[memberKind{member, servedAs(o)}] {
		if a.outage == certain && a.from < until && turn(o) < a.to {
			return &a
		}
	}
	return nil
}

// waitedAt returns the member of operation i. For a read that was overtaken at that member, it returns the member
// that had been failing for longest.
func (r clientRoutes) waitedAt(i int) string {
	o := r.ops[i]
	member := soleMember(r.ops[i])
	isRead := func(x *history.Op) bool { return x.Kind == history.Read && x.Verb != history.KeepAlive }
	if member == "" || !isRead(o) || o.Return-turn(o) < time.Second/2 {
		return member
	}
	overtaken := slices.ContainsFunc(r.ops[i+1:], func(x *history.Op) bool {
		return isRead(x) && soleMember(x) == o.Via && wasAnswered(x) && o.Return-x.Return >= time.Second/2
	})
	since := never
	for _, m := range r.everyMember {
		if a := r.outageUntil(o, m, o.Return, true); overtaken && a != nil && a.from < since {
			member = m
			since = a.from
		}
	}
	return member
}

func (r clientRoutes) isMisrouted(o *history.Op) bool {
	met := cmp.Or(r.outageUntil(o, r.via[o], o.Return, true), r.outageUntil(o, r.via[o], o.Return, false))
	if met == nil {
		return false
	}
	var alike []*history.Op
	sameMember := map[bool]int{}
	for _, x := range r.ops {
		if at := turn(asFelt(x)); met.from <= at && at < met.to {
			sameMember[r.via[x] == r.via[o]]++
		}
		if servedAs(x) == servedAs(o) && (x.Verb == history.KeepAlive) == (o.Verb == history.KeepAlive) {
			alike = append(alike, x)
		}
	}
	serving := map[bool]int{}
	for member := range r.members {
		up := member != r.via[o] && r.outageUntil(o, member, max(turn(o), met.from+time.Second/2), true) == nil
		serving[up && r.answersNeighbours(alike, slices.Index(alike, o), member, 10*len(r.members))]++
	}
	return sameMember[true] <= sameMember[false] && serving[true] > serving[false]
}

// answersNeighbours walks from operation i in both directions to the nearest one through the member. It reports whether
// those were answered in time. A walk takes at most reach steps, and one of the two may run off the list.
func (r clientRoutes) answersNeighbours(ops []*history.Op, i int, member string, reach int) bool {
	fastest := never
	for _, o := range ops {
		if r.via[o] == member && wasAnswered(o) {
			fastest = min(fastest, o.Return-turn(o))
		}
	}
	answered := 0
	ranOff := 0
	for _, direction := range []int{-1, 1} {
		for steps := 1; steps <= reach; steps++ {
			j := i + direction*steps
			if j < 0 || j == len(ops) {
				ranOff++
				break
			}
			if o := ops[j]; r.via[o] == member {
				if wasAnswered(o) && o.Return-turn(o) < fastest+time.Second/2 {
					answered++
				}
				break
			}
		}
	}
	return answered > 0 && answered+ranOff == 2
}
