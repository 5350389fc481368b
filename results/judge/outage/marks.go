package outage

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// minOutage is the shortest floor. It is also how long the count must stay below its last peak for a stretch to end.
const minOutage = history.MinOutageMillis * time.Millisecond

// connectGrace is how long clients may take to get their first answer, before any fault.
const connectGrace = time.Second

// minBaselineOps is how many operations it takes to establish a baseline.
const minBaselineOps = 20

// minOutageOps is how many operations must become due in a stretch for it to be an outage.
const minOutageOps = 10

// marks encodes the instants at which operations became due or were acknowledged. A mark is twice the instant, plus one
// if an operation became due. At the same instant, acknowledgements therefore sort first. That matters in a closed
// loop, where the next operation is due exactly when the previous one is acknowledged.
type marks []int64

func dueMark(at time.Duration) int64    { return int64(at)<<1 | 1 }
func ackMark(at time.Duration) int64    { return int64(at) << 1 }
func markTime(mark int64) time.Duration { return time.Duration(mark >> 1) }
func isDue(mark int64) bool             { return mark&1 == 1 }

// opTimes holds when operations became due and were acknowledged, as marks, and which of them failed.
type opTimes struct {
	acknowledged, due marks
	failures          []failure
}

// A failure is an operation that was never acknowledged, or only after half a second.
type failure struct {
	due, end time.Duration
	lost     bool // it was never acknowledged
	unsent   bool // it is a write that certainly had no effect, and names no member
}

// add adds an operation. If allowSlow is true, a late acknowledgement is not a failure.
func (o *opTimes) add(q request, allowSlow bool) {
	o.due = append(o.due, dueMark(q.due))
	if !q.lost {
		o.acknowledged = append(o.acknowledged, ackMark(q.end))
	}
	if q.lost || (q.end-q.due >= minOutage && !allowSlow) {
		o.failures = append(o.failures, failure{due: q.due, end: q.end, lost: q.lost})
	}
}

// sorted returns the times and failures in order.
func (o *opTimes) sorted() opTimes {
	return opTimes{stats.Ordered(o.acknowledged), stats.Ordered(o.due), sortByDue(o.failures)}
}

func sortByDue(all []failure) []failure {
	slices.SortFunc(all, func(a, b failure) int { return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.end, b.end)) })
	return all
}

func (o opTimes) mergedWith(j opTimes) opTimes {
	return opTimes{
		acknowledged: mergeMarks(o.acknowledged, j.acknowledged),
		due:          mergeMarks(o.due, j.due),
		failures:     sortByDue(slices.Concat(o.failures, j.failures)),
	}
}

// failuresBetween returns the failures that became due in [from, to).
func (o opTimes) failuresBetween(from, to time.Duration) []failure {
	indexAt := func(t time.Duration) int {
		n, _ := slices.BinarySearchFunc(o.failures, t, func(f failure, t time.Duration) int {
			return cmp.Compare(f.due, t)
		})
		return n
	}
	return o.failures[indexAt(from):max(indexAt(from), indexAt(to))]
}

// marks returns the marks of all operations, in order.
func (o opTimes) marks() marks { return mergeMarks(o.due, o.acknowledged) }

// mergeMarks merges two sorted lists of marks.
func mergeMarks(a, b marks) marks {
	if len(a) == 0 || len(b) == 0 {
		return append(a[:len(a):len(a)], b...)
	}
	all := make(marks, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		if b[0] < a[0] {
			a, b = b, a
		}
		all = append(all, a[0])
		a = a[1:]
	}
	return append(append(all, a...), b...)
}

// before returns the marks that precede mark. m must be sorted.
func (m marks) before(mark int64) marks {
	i, _ := slices.BinarySearch(m, mark)
	return m[:i]
}

// between returns the marks in [from, to). m must be sorted.
func (m marks) between(from, to time.Duration) marks {
	m = m.before(ackMark(to))
	return m[len(m.before(ackMark(from))):]
}

// countDue returns how many operations became due.
func (m marks) countDue() (n int) {
	for _, x := range m {
		n += int(x & 1)
	}
	return n
}

// stretches yields all stretches, in order of time. A stretch that no acknowledgement ends lasts until end.
//
// The marks after the count's last peak are scanned again once the stretch is over. They span less than half a second.
// If there are n of them, each is scanned at most about √n times.
func (m marks) stretches(end time.Duration) iter.Seq[Stretch] {
	return func(yield func(Stretch) bool) {
		for i := 0; i < len(m); i++ {
			if !isDue(m[i]) {
				continue
			}
			first := i
			peakAt := i
			count := 0
			peak := 0
			for ; i < len(m); i++ {
				if isDue(m[i]) {
					count++
				} else {
					count -= 2
				}
				if count > peak {
					peak = count
					peakAt = i
				} else if count <= 0 || markTime(m[i])-markTime(m[peakAt+1]) >= minOutage {
					break
				}
			}
			// Up to the peak, total = Due + Acked and peak = Due - 2*Acked.
			total := peakAt - first + 1
			s := Stretch{From: markTime(m[first]), To: end, Acked: (total - peak) / 3, Open: peakAt+1 == len(m)}
			s.Due = total - s.Acked
			if !s.Open { // the mark after a peak is an acknowledgement
				s.To = markTime(m[peakAt+1])
			}
			if !yield(s) {
				return
			}
			i = peakAt + 1
		}
	}
}

// firstAck returns when the first operation was acknowledged, or end if none was.
func (m marks) firstAck(end time.Duration) time.Duration {
	if i := slices.IndexFunc(m, func(x int64) bool { return !isDue(x) }); i >= 0 {
		return markTime(m[i])
	}
	return end
}

// inWindow returns the marks in the window, without those from the time in which clients open their first connections.
// If no answer came and no fault acted, the wait was not for connections, and all marks count.
func (m marks) inWindow(w Window) marks {
	m = m.before(dueMark(w.End))
	m = m[len(m.before(dueMark(w.Begin))):]
	if from := min(w.Fault, m.firstAck(w.End)); from < w.End && len(m) > 0 && from-markTime(m[0]) <= connectGrace {
		m = m[len(m.before(ackMark(from))):]
	}
	return m
}

// floor returns the minimum outage length, and the time in which ten operations become due. The baseline runs from the
// first answer to the first fault, and lies within the first third of the load.
func (m marks) floor(w Window) (floor, ten time.Duration) {
	first := m.firstAck(w.End)
	until := w.baselineEnd()
	baseline := m.before(dueMark(until) + 1)
	baseline = baseline[len(baseline.before(dueMark(first)+1)):]
	n := baseline.countDue()
	if n < minBaselineOps {
		ten = minOutageOps * (w.End - w.Begin) / time.Duration(max(1, m.countDue()))
		return max(minOutage, ten), ten
	}
	ten = minOutageOps * (until - first) / time.Duration(n)
	return max(baselineFloor(baseline.stretches(until)), ten), ten
}

// maxBaselineFloor caps the floor that stretches before the first fault can set. A store that is already unhealthy is
// no baseline.
const maxBaselineFloor = 2 * time.Second

// baselineFloor returns three times the longest of the stretches, but at least minOutage and at most maxBaselineFloor.
func baselineFloor(stretches iter.Seq[Stretch]) time.Duration {
	longest := time.Duration(0)
	for s := range stretches {
		longest = max(longest, s.Length())
	}
	return max(minOutage, min(3*longest, maxBaselineFloor))
}
