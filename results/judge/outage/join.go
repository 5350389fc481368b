package outage

import (
	"iter"
	"slices"
	"time"
)

// A store that serves a third of its operations is down all the time. But chance lets a few answers come in a row, and
// these end a stretch. This file joins the pieces again.

// A piece is an outage, with the number of its operations that were never acknowledged.
type piece struct {
	Stretch
	lost int
}

// joinOutages returns the outages, with those that belong together as one. Two do if together they lost half of their
// operations, and no ten in a row were answered between them. wasServed is further evidence of service between them.
func (o opTimes) joinOutages(outages []Stretch, wasServed func(between Stretch) bool) (joined []Stretch) {
	var pieces []piece
	for _, s := range outages {
		next := piece{s, o.countLost(s)}
		for len(pieces) > 0 {
			last := pieces[len(pieces)-1]
			between := o.stretchIn(last.To, next.From)
			both := o.joinPieces(last, between, next)
			if 2*both.lost < both.Due || o.mostAnsweredInARow(between) >= minOutageOps || wasServed(between) {
				break
			}
			next = both
			pieces = pieces[:len(pieces)-1]
		}
		pieces = append(pieces, next)
	}
	for _, p := range pieces {
		joined = append(joined, p.Stretch)
	}
	return joined
}

// recoveredUntilFault reports whether most operations between two outages were answered, and a new fault explains the
// second. That outage begins with the operations in flight, and so may begin just before its fault.
func (o opTimes) recoveredUntilFault(between Stretch, faultStarts []time.Duration) bool {
	next, _ := slices.BinarySearch(faultStarts, between.From)
	hasNewFault := next < len(faultStarts) && faultStarts[next] <= between.To+minOutage
	return hasNewFault && 2*o.countLost(between) <= between.Due
}

// stretchIn returns the time in [from, to) with its counts.
func (o opTimes) stretchIn(from, to time.Duration) Stretch {
	return Stretch{From: from, To: to, Due: len(o.due.between(from, to)), Acked: len(o.acknowledged.between(from, to))}
}

func (o opTimes) joinPieces(first piece, between Stretch, last piece) piece {
	both := first
	both.To = last.To
	both.Open = last.Open
	both.Due += between.Due + last.Due
	both.Acked += between.Acked + last.Acked
	both.lost += o.countLost(between) + last.lost
	return both
}

// mostAnsweredInARow returns the longest series of operations that became due in the stretch, and were all answered.
func (o opTimes) mostAnsweredInARow(s Stretch) (most int) {
	from := s.From
	for _, f := range o.failuresBetween(s.From, s.To) {
		if f.lost {
			most = max(most, len(o.due.between(from, f.due)))
			from = f.due + 1
		}
	}
	return max(most, len(o.due.between(from, s.To)))
}

// withOutages yields the stretches, with each of the outages in place of those that lie within it.
func withOutages(all iter.Seq[Stretch], outages []Stretch) iter.Seq[Stretch] {
	return func(yield func(Stretch) bool) {
		next := 0
		for s := range all {
			if next > 0 && s.From < outages[next-1].To {
				continue
			}
			if s.Outage {
				s = outages[next]
				next++
			}
			if !yield(s) {
				return
			}
		}
	}
}
