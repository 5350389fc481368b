package outage

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/stats"
)

// settled is how long the count may stay below its last height until the stretch is over: less service is
// no time to get anything done. It is also the shortest floor.
const settled = 500 * time.Millisecond

// connecting is how long clients may take to get a first answer, before any fault.
const connecting = time.Second

// fewCalm is how many operations show at least what is ordinary.
const fewCalm = 20

// rare is how many operations become due at least in an outage.
const rare = 10

// marks are the instants at which operations became due or were acknowledged, each doubled, and one more
// where an operation became due. So in order, acknowledgements come first of those at one instant: the
// next operation of a caller that waits for one is due just then.
type marks []int64

func due(at time.Duration) int64       { return int64(at)<<1 | 1 }
func returned(at time.Duration) int64  { return int64(at) << 1 }
func instant(mark int64) time.Duration { return time.Duration(mark >> 1) }
func isDue(mark int64) bool            { return mark&1 == 1 }

// instants has, as marks, when operations were acknowledged and became due, and which of them failed.
type instants struct {
	acknowledged, due marks
	failures          []failure
}

// A failure is an operation that was never acknowledged, or only after half a second.
type failure struct {
	due, end time.Duration
	lost     bool // it never was
	unsent   bool // it is a write that surely had no effect, and names no member
}

// add adds an operation; if patient, it is no failure to be acknowledged late.
func (i *instants) add(o *history.Op, patient bool) {
	at := o.Due + o.Waited // for others: only then is it the store's turn
	i.due = append(i.due, due(at))
	lost := !answered(o)
	if !lost {
		i.acknowledged = append(i.acknowledged, returned(o.Return)) // they are recorded in order
	}
	if lost || o.Return-at >= settled && !patient {
		i.failures = append(i.failures, failure{due: at, end: o.Return, lost: lost})
	}
}

// ordered puts all in order.
func (i *instants) ordered() instants {
	return instants{stats.Ordered(i.acknowledged), stats.Ordered(i.due), byDue(i.failures)}
}

func byDue(all []failure) []failure {
	slices.SortFunc(all, func(a, b failure) int { return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.end, b.end)) })
	return all
}

func (i instants) with(j instants) instants {
	return instants{merged(i.acknowledged, j.acknowledged), merged(i.due, j.due), byDue(slices.Concat(i.failures, j.failures))}
}

// failed returns the failures that became due from one instant until before the other.
func (i instants) failed(from, to time.Duration) []failure {
	at := func(t time.Duration) int {
		n, _ := slices.BinarySearchFunc(i.failures, t, func(f failure, t time.Duration) int { return cmp.Compare(f.due, t) })
		return n
	}
	return i.failures[at(from):max(at(from), at(to))]
}

// marks returns those of all operations in order.
func (i instants) marks() marks { return merged(i.due, i.acknowledged) }

// merged returns the marks of both, which are in order.
func merged(a, b marks) marks {
	if len(a) == 0 || len(b) == 0 {
		return append(a[:len(a):len(a)], b...)
	}
	all := make(marks, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		if b[0] < a[0] {
			a, b = b, a
		}
		all, a = append(all, a[0]), a[1:]
	}
	return append(append(all, a...), b...)
}

// before returns the marks, which are in order, before the one.
func (m marks) before(mark int64) marks {
	i, _ := slices.BinarySearch(m, mark)
	return m[:i]
}

// between returns the marks, which are in order, from one instant until before the other.
func (m marks) between(from, to time.Duration) marks {
	m = m.before(returned(to))
	return m[len(m.before(returned(from))):]
}

// countDue returns how many operations became due.
func (m marks) countDue() (n int) {
	for _, x := range m {
		n += int(x & 1)
	}
	return n
}

// stretches yields all stretches, in order of time. One that nothing ends lasts until the end.
//
// What follows the last new height is looked at again once the stretch is over. That is less than half a
// second of marks, n of them, and each at most about √n times.
func (m marks) stretches(end time.Duration) iter.Seq[Stretch] {
	return func(yield func(Stretch) bool) {
		for i := 0; i < len(m); i++ {
			if !isDue(m[i]) {
				continue
			}
			first, last, count, height := i, i, 0, 0
			for ; i < len(m); i++ {
				if isDue(m[i]) {
					count++
				} else {
					count -= 2
				}
				if count > height {
					height, last = count, i
				} else if count <= 0 || instant(m[i])-instant(m[last+1]) >= settled {
					break
				}
			}
			marks := last - first + 1
			s := Stretch{From: instant(m[first]), To: end, Acked: (marks - height) / 3, Open: last+1 == len(m)}
			s.Due = marks - s.Acked
			if !s.Open { // what follows a new height is an acknowledgement
				s.To = instant(m[last+1])
			}
			if !yield(s) {
				return
			}
			i = last + 1
		}
	}
}

// answer returns when the first operation was answered; the end where none was.
func (m marks) answer(end time.Duration) time.Duration {
	if i := slices.IndexFunc(m, func(x int64) bool { return !isDue(x) }); i >= 0 {
		return instant(m[i])
	}
	return end
}

// of returns the marks of the load, without those of clients that open their first connections. Where no answer
// came and no fault acted, these are no first connections, and all count.
func (m marks) of(w Window) marks {
	m = m.before(due(w.End))
	m = m[len(m.before(due(w.Begin))):]
	if from := min(w.Fault, m.answer(w.End)); from < w.End && len(m) > 0 && from-instant(m[0]) <= connecting {
		m = m[len(m.before(returned(from))):]
	}
	return m
}

// floor returns how long a stretch must be to be no latency, and the time in which ten operations become due. What
// is ordinary is seen between the first answer and the first fault, at most in the first third of the load.
func (m marks) floor(w Window) (floor, ten time.Duration) {
	first := m.answer(w.End)
	until := min(w.Fault, w.Begin+(w.End-w.Begin)/3)
	calm := m.before(due(until) + 1)
	calm = calm[len(calm.before(due(first)+1)):]
	n := calm.countDue()
	if n < fewCalm {
		ten = rare * (w.End - w.Begin) / time.Duration(max(1, m.countDue()))
		return max(settled, ten), ten
	}
	ten = rare * (until - first) / time.Duration(n)
	return max(ordinary(calm.stretches(until)), ten), ten
}

// mostTrouble is how long a stretch before the first fault may be and still tell what is ordinary: a store that is
// already in trouble sets no yardstick.
const mostTrouble = 2 * time.Second

// ordinary returns how long waits may be at most that are usual where the stretches are.
func ordinary(calm iter.Seq[Stretch]) time.Duration {
	longest := time.Duration(0)
	for s := range calm {
		longest = max(longest, s.Length())
	}
	return max(settled, min(3*longest, mostTrouble))
}
