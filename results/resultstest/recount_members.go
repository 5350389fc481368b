package resultstest

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// findMemberGaps is felt for operations through a member.
func (rc *recount) findMemberGaps(ops []*history.Op) (all []away, floor time.Duration) {
	m := &questioned{ops: ops, sick: rc.sick(ops[0].Via)}
	m.explained = func(a away) time.Duration { return rc.explainedSilence(a, ops[0].Via) }
	mine := map[*history.Op]bool{}
	for _, o := range ops {
		mine[o] = true
		if wasAnswered(o) {
			m.answers = append(m.answers, o.Return)
		}
	}
	for i := range rc.h.Ops {
		o := &rc.h.Ops[i]
		if rc.missesNode(o) {
			continue
		}
		sent := o.Kind == history.Read || o.Outcome == history.Unknown
		if o.Via == "" && sent && !wasAnswered(o) && counts(o) {
			m.nameless = append(m.nameless, turn(o))
		}
		if o.Via == ops[0].Via && !mine[o] && counts(o) && wasAnswered(o) {
			m.others = append(m.others, o.Return)
		}
	}
	slices.Sort(m.answers)
	slices.Sort(m.others)
	slices.SortStableFunc(m.ops, func(a, b *history.Op) int { return int(turn(a) - turn(b)) })
	first := rc.end
	asked := rc.end
	for _, at := range m.answers {
		if at >= rc.start {
			first = min(first, at)
		}
	}
	for _, o := range ops {
		if turn(o) >= rc.start {
			asked = min(asked, turn(o))
		}
	}
	if asked == rc.end {
		return nil, 0
	}
	floor = 500 * time.Millisecond
	for _, a := range m.between(first, rc.calm(), 0) {
		floor = max(floor, min(3*a.length(), 2*time.Second))
	}
	m.ten = 10 * (rc.end - rc.start) / time.Duration(m.due(rc.start, rc.end))
	if n := m.due(first, rc.calm()); n >= 20 {
		m.ten = 10 * (rc.calm() - first) / time.Duration(n)
	}
	return m.between(rc.countingStart(first, asked), rc.end, floor), floor
}

// sick returns when the member did not answer when asked for its status.
func (rc *recount) sick(member string) (all []away) {
	for _, e := range rc.h.Events {
		switch n := len(all); {
		case e.Subject != member:
		case e.Kind == history.Down && (n == 0 || !all[n-1].open):
			all = append(all, away{from: e.At, to: never, open: true})
		case e.Kind == history.Up && n > 0 && all[n-1].open:
			all[n-1].to = e.At
			all[n-1].open = false
		}
	}
	return all
}

// questioned is a member with the operations that it is judged by, in the order in which they were due, when it answered
// these and others, and when it did not answer for its status.
type questioned struct {
	ops             []*history.Op
	answers, others []time.Duration
	nameless        []time.Duration // when operations were due that failed and name no member
	sick            []away
	explained       func(away) time.Duration
	ten             time.Duration // in which ten operations become due
}

// due returns how many operations became due from the one instant until before the other.
func (q *questioned) due(from, to time.Duration) (n int) {
	for _, o := range q.ops {
		if turn(o) >= from && turn(o) < to {
			n++
		}
	}
	return n
}

// between returns the times between two answers that count, and which are outages.
func (q *questioned) between(from, to, floor time.Duration) (all []away) {
	edges := []time.Duration{from}
	for _, at := range q.answers {
		if at >= from && at < to {
			edges = append(edges, at)
		}
	}
	edges = append(edges, max(from, to))
	next := 0
	for i := range edges[1:] {
		a := away{from: edges[i], to: edges[i+1], open: i+2 == len(edges)}
		var due []*history.Op
		for ; next < len(q.ops) && turn(q.ops[next]) < a.to; next++ {
			if turn(q.ops[next]) >= a.from {
				due = append(due, q.ops[next])
			}
		}
		if a.length() > 0 && q.fails(&a, due, floor) {
			all = append(all, a)
		}
	}
	return all
}

// inVain reports whether the operation shows that its member failed.
func inVain(o *history.Op) bool {
	return !wasAnswered(o) || o.Return-turn(o) >= 500*time.Millisecond && o.Lock == ""
}

// silentIn reports whether the time without a status counts for that between two answers.
func silentIn(s, a away) bool {
	if !a.open && s.to > a.to {
		return s.from <= a.to-100*time.Millisecond
	}
	return s.from < a.to && s.to > a.from
}

// fails judges the time between two answers; false where nothing was asked in it.
func (q *questioned) fails(a *away, due []*history.Op, floor time.Duration) bool {
	failed := 0
	sick := false
	first := a.to
	last := a.from
	back := a.from
	for _, o := range due {
		if inVain(o) {
			failed++
			first = min(first, turn(o))
			last = max(last, o.Return)
		}
	}
	for _, s := range q.sick {
		if silentIn(s, *a) {
			sick = true
			first = min(first, s.from)
			back = max(back, s.to)
		}
	}
	if failed == 0 && !sick {
		if len(due) > 0 {
			a.from = turn(due[0])
		}
		return len(due) > 0
	}
	whole := *a
	for _, at := range q.others {
		if at < first {
			a.from = max(a.from, at)
		}
		if at >= max(last, back) && at < a.to {
			a.to = at
			a.open = false
		}
	}
	for _, at := range q.nameless {
		if at >= a.from {
			first = min(first, at)
		}
	}
	if a.from < first-time.Second {
		a.from = first
	}
	asked := slices.ContainsFunc(q.ops, func(o *history.Op) bool { return turn(o) >= back && turn(o) < min(back+time.Second, a.to) })
	if back > last && back < a.to && !asked {
		a.to = back
		a.open = false
	}
	if early := a.from - whole.from; early >= time.Second {
		a.sooner = early
	}
	if late := whole.to - a.to; late >= time.Second {
		a.later = late
	}
	sick = slices.ContainsFunc(q.sick, func(s away) bool { return silentIn(s, *a) })
	isLost := func(o *history.Op) bool { return !wasAnswered(o) }
	if floor > 0 && a.length() >= floor &&
		(sick || slices.ContainsFunc(due, isLost) || a.length() >= q.explained(*a)) {
		a.outage = failed >= 5 || failed >= 3 && a.length() >= q.ten || sick
		a.possibly = !a.outage
	}
	return true
}
