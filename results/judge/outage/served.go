package outage

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// If half of the clients are down and the others are served, the count of all their operations is a random walk. With
// more than half, it only rises. Neither is an outage of all clients. This file recognises such stretches.

// ownOutages has the outages of a client, and those of its region. Each list is in order of time.
type ownOutages [][]Stretch

func (o ownOutages) overlap(from, to time.Duration) bool {
	return slices.ContainsFunc(o, func(all []Stretch) bool {
		_, found := firstOverlap(all, from, to)
		return found
	})
}

// outagesOf returns the outages that these kinds of operations had in the parts that the client belongs to.
func (g clientGroup) outagesOf(c clientIndex, kinds []history.Kind) (own ownOutages) {
	for _, p := range c.parts {
		if len(kinds) > 1 || !g.LocalReads {
			own = append(own, p.Outages)
		}
		if len(kinds) == 1 {
			own = append(own, [2]Service{history.Read: p.Reads, history.Write: p.Writes}[kinds[0]].Outages)
		}
	}
	return own
}

// halfDown returns the times in which at least half of the clients had an outage, or those who send half of the
// operations. own has the outages of each.
func (g clientGroup) halfDown(own []ownOutages) (all []Stretch) {
	type change struct {
		at           time.Duration
		client, step int
	}
	var changes []change
	sent := make([]int, len(own))
	total := 0
	for n, c := range g.clients {
		sent[n] = len(c.times.byKind[history.Read].due) + len(c.times.byKind[history.Write].due)
		total += sent[n]
		for _, s := range slices.Concat(own[n]...) {
			changes = append(changes, change{s.From, n, 1}, change{s.To, n, -1})
		}
	}
	slices.SortFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	open := make([]int, len(own)) // a client's lists overlap
	down := 0
	sentByDown := 0
	for i, c := range changes {
		wasDown := open[c.client] > 0
		open[c.client] += c.step
		if wasDown != (open[c.client] > 0) {
			down += c.step
			sentByDown += c.step * sent[c.client]
		}
		if (2*down >= len(own) || 2*sentByDown >= total) && i+1 < len(changes) {
			all = append(all, Stretch{From: c.at, To: changes[i+1].at})
		}
	}
	return mergeAdjacent(all)
}

func mergeAdjacent(sorted []Stretch) (merged []Stretch) {
	for _, s := range sorted {
		if n := len(merged); n > 0 && merged[n-1].To == s.From {
			merged[n-1].To = s.To
		} else {
			merged = append(merged, s)
		}
	}
	return merged
}

// maxServedFailures is how many of ten operations of a served client may fail.
const maxServedFailures = 1

// servedAnswers returns the acknowledgements that served clients got while half of the clients were down. A client is
// served if it has no outage within half a second, and at most one of its next ten operations fails.
func (g clientGroup) servedAnswers(kinds []history.Kind) (answers marks) {
	if len(g.clients) < 2 {
		return nil
	}
	var own []ownOutages
	for _, c := range g.clients {
		own = append(own, g.outagesOf(c, kinds))
	}
	for _, s := range g.halfDown(own) {
		for n, c := range g.clients {
			for _, q := range c.dueIn(s) {
				if q.lost || !slices.Contains(kinds, q.class.kind()) || own[n].overlap(q.due, q.end+minOutage) {
					continue
				}
				if g.countFailures(c, c.nextTen(q.due, kinds), kinds) <= maxServedFailures {
					answers = append(answers, ackMark(q.end))
				}
			}
		}
	}
	slices.Sort(answers)
	return answers
}

// nextTen returns the time in which the client's next ten operations of these kinds became due.
func (c clientIndex) nextTen(from time.Duration, kinds []history.Kind) Stretch {
	next := Stretch{From: from, To: Never}
	n := 0
	for _, q := range c.dueIn(next) {
		if slices.Contains(kinds, q.class.kind()) {
			if n++; n == minOutageOps {
				return Stretch{From: from, To: q.due + 1}
			}
		}
	}
	return next
}

// countFailures counts the client's operations that became due in the stretch, and were lost or took longer than the
// links explain. Misrouted ones do not count.
func (g clientGroup) countFailures(c clientIndex, s Stretch, kinds []history.Kind) (n int) {
	for _, kind := range kinds {
		for _, f := range c.times.byKind[kind].failuresBetween(s.From, s.To) {
			if f.lost || f.end-f.due >= g.explainedSilence("", s) {
				n++
			}
		}
	}
	return n
}

// sparesClients reports whether some clients have an outage in the stretch, and no operation of the others failed.
// A client that never sends these kinds of operations shows nothing.
func (g clientGroup) sparesClients(s Stretch, kinds []history.Kind) bool {
	anyDown := false
	anySpared := false
	for _, c := range g.clients {
		switch {
		case g.outagesOf(c, kinds).overlap(s.From, s.To):
			anyDown = true
		case g.countFailures(c, s, kinds) > 0:
			return false
		case slices.ContainsFunc(kinds, func(k history.Kind) bool { return len(c.times.byKind[k].due) > 0 }):
			anySpared = true
		}
	}
	return anyDown && anySpared
}

// stretchesCutAt is stretches, but none lasts beyond one of these acknowledgements.
func (m marks) stretchesCutAt(cuts marks, end time.Duration) iter.Seq[Stretch] {
	return func(yield func(Stretch) bool) {
		rest := m
		for _, cut := range cuts {
			piece := rest.before(cut + 1)
			if len(piece) == 0 || piece[len(piece)-1] != cut { // it lies outside the window
				continue
			}
			for s := range piece.stretches(end) {
				if !yield(s) {
					return
				}
			}
			rest = rest[len(piece):]
		}
		rest.stretches(end)(yield)
	}
}
