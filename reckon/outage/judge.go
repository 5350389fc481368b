package outage

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// few is how many operations became due at least in what was possibly an outage.
const few = 3

// enough is how many failures in a row show that a member is down, however seldom it is asked.
const enough = 5

// service judges the operations of a part of the load. Closed: callers wait for each answer before they ask again, so
// one operation that waits is evidence.
func (i instants) service(w Window, closed bool) (Service, iter.Seq[Stretch]) {
	m := i.marks().of(w)
	s := Service{Asked: m.countDue()}
	if s.Asked == 0 {
		return s, m.stretches(w.End)
	}
	s.Floor, s.Ten = m.floor(w)
	least := rare
	if closed {
		least = 1
	}
	judged := func(yield func(Stretch) bool) {
		for x := range m.stretches(w.End) {
			if x.Length() >= s.Floor {
				x.Outage = x.Due >= least && (i.silent(x) || 2*i.lost(x) >= x.Due)
				x.Possibly = x.Due < least && x.Due >= few && x.Acked == 0
				if x.Slow = x.Due >= least && !x.Outage; x.Slow {
					x.Lost = i.lost(x)
				}
			}
			if (x.Outage || x.Possibly) && !closed {
				x.Idle, x.Unseen = i.pauses(x, max(unasked, s.Ten/2))
			}
			if !yield(x) {
				return
			}
		}
	}
	s.gather(judged)
	return s, judged
}

// pauses returns for how long no operation became due in the stretch, and just before it; pauses shorter than least do not
// count.
func (i instants) pauses(s Stretch, least time.Duration) (in, before time.Duration) {
	long := func(from, to time.Duration) time.Duration {
		if to-from < least {
			return 0
		}
		return to - from
	}
	if earlier := i.due.before(due(s.From)); len(earlier) > 0 {
		before = long(instant(earlier[len(earlier)-1]), s.From)
	}
	last := s.From
	for _, m := range i.due.between(s.From, s.To) {
		in, last = in+long(last, instant(m)), instant(m)
	}
	return in + long(last, s.To), before
}

// silent reports whether nothing was acknowledged for half a second of the stretch.
func (i instants) silent(s Stretch) bool {
	last := s.From
	for _, m := range i.acknowledged.between(s.From, s.To) {
		if instant(m)-last >= settled {
			return true
		}
		last = instant(m)
	}
	return s.To-last >= settled
}

// lost returns how many operations became due in the stretch that were never acknowledged.
func (i instants) lost(s Stretch) (n int) {
	for _, f := range i.failed(s.From, s.To) {
		if f.lost {
			n++
		}
	}
	return n
}

// gather sorts out what the stretches were.
func (s *Service) gather(all iter.Seq[Stretch]) {
	for x := range all {
		if x.Outage {
			s.Outages = append(s.Outages, x)
		} else if x.Possibly {
			s.Possible = append(s.Possible, x)
		} else if x.Slow {
			s.Slow = append(s.Slow, x)
		}
		if Longer(x, s.Longest) {
			s.Longest = x
		}
	}
}

// Longer reports whether the first stretch is to be named rather than the second: an outage before all others, then
// the longer one.
func Longer(a, b Stretch) bool {
	if a.Outage != b.Outage {
		return a.Outage
	}
	return a.Length() > b.Length()
}

// member returns the service through a member, and that of its reads and writes.
func (l *Load) member(name string, k *kinds, w Window) Part {
	reads, writes := k.of[history.Read], k.of[history.Write]
	p := Part{Name: name}
	p.Reads, _ = questions{reads, writes.acknowledged, k.down, l.unnamed}.service(w)
	p.Writes, p.all = questions{writes, reads.acknowledged, k.down, l.unnamed}.service(w)
	if p.Service = p.Writes; !l.LocalReads || p.Writes.Asked == 0 { // a prober may write once the load has ended
		p.Service, p.all = questions{reads.with(writes), nil, k.down, l.unnamed}.service(w)
	}
	return p
}

// questions are what a member was asked: it is down from its last answer to its next if it fails to answer in between.
type questions struct {
	instants
	others marks              // its answers to other operations
	down   [][2]time.Duration // when it did not answer when asked for its status
	// unnamed has the operations that failed and name no member, as when a client program did not answer in time.
	unnamed instants
}

func (q questions) service(w Window) (Service, iter.Seq[Stretch]) {
	asked := q.due.between(w.Begin, w.End)
	s := Service{Asked: len(asked), OfMember: true}
	if s.Asked == 0 {
		return s, func(func(Stretch) bool) {}
	}
	first := q.acknowledged.between(w.Begin, w.End).answer(w.End)
	calm := min(w.Fault, w.Begin+(w.End-w.Begin)/3)
	s.Floor = ordinary(q.silences(first, calm))
	if s.Ten = rare * (w.End - w.Begin) / time.Duration(s.Asked); first < calm {
		if n := len(q.due.between(first, calm)); n >= fewCalm {
			s.Ten = rare * (calm - first) / time.Duration(n)
		}
	}
	from := w.Begin
	if at := min(w.Fault, first); at < w.End && at-instant(asked[0]) <= connecting {
		from = at
	}
	judged := func(yield func(Stretch) bool) {
		for x := range q.silences(from, w.End) {
			if x.Length() >= s.Floor {
				failed := len(q.failed(x.From, x.To))
				x.Outage = failed >= enough || failed >= few && x.Length() >= s.Ten || len(q.unreachable(x)) > 0
				x.Possibly = failed > 0 && !x.Outage
			}
			if !yield(x) {
				return
			}
		}
	}
	if s.gather(judged); s.Longest == (Stretch{}) { // it was asked only while clients connected
		return Service{}, judged
	}
	return s, judged
}

// silences yields the times between two answers: all of it where the member failed to answer, else from when an
// operation became due, if any did.
func (q questions) silences(from, to time.Duration) iter.Seq[Stretch] {
	return func(yield func(Stretch) bool) {
		asked, answers := q.due.between(from, to), q.acknowledged.between(from, to)
		for last := from; last < to; {
			s := Stretch{From: last, To: to, Open: len(answers) == 0}
			if !s.Open {
				s.To, answers = instant(answers[0]), answers[1:]
			}
			last, s.Due = s.To, len(asked.before(returned(s.To)))
			due := asked[:s.Due]
			asked = asked[s.Due:]
			switch failed, down := q.failed(s.From, s.To), q.unreachable(s); {
			case len(failed) > 0 || len(down) > 0:
				s = q.narrowed(s, failed, down)
			case len(due) > 0:
				s.From = instant(due[0])
			default:
				continue
			}
			if !yield(s) {
				return
			}
		}
	}
}

// unreachable returns the times in the stretch at which the member did not answer when asked for its status. One that
// begins as the answer is on its way, and outlasts that, belongs to the next stretch.
func (q questions) unreachable(s Stretch) (all [][2]time.Duration) {
	for _, d := range q.down {
		next := !s.Open && d[0] > s.To-onItsWay && d[1] > s.To
		if d[0] < s.To && s.From < d[1] && !next {
			all = append(all, d)
		}
	}
	return all
}

// narrowed returns the part of the silence in which the member answered nothing else either: from its last answer
// before the first failure, to its next one after the last. Where nobody asks it for a second before or after, its
// status is its answer; an operation that failed and names no member may have asked it.
func (q questions) narrowed(s Stretch, failed []failure, down [][2]time.Duration) Stretch {
	whole, first, last := s, s.To, s.From
	s.Failed = s.To
	for _, f := range failed {
		first, last, s.Failed = min(first, f.due), max(last, f.end), min(s.Failed, f.end, f.due+settled)
	}
	up := last
	for _, d := range down {
		first, up, s.Failed = min(first, d[0]), max(up, d[1]), min(s.Failed, d[0])
	}
	if before := q.others.before(returned(first)); len(before) > 0 {
		s.From = max(s.From, instant(before[len(before)-1]))
	}
	if first-s.From > unasked {
		maybe := q.unnamed.failed(s.From, first)
		if i := slices.IndexFunc(maybe, func(f failure) bool { return !f.unsent }); i >= 0 {
			first = maybe[i].due
		}
		if first-s.From > unasked {
			s.From = first
		}
	}
	if after := q.others.between(up, s.To); len(after) > 0 {
		s.To, s.Open = instant(after[0]), false
	}
	if up > last && up < s.To && len(q.due.between(up, min(up+unasked, s.To))) == 0 {
		s.To, s.Open = up, false
	}
	if cut := s.From - whole.From; cut >= unasked {
		s.Sooner = cut
	}
	if cut := whole.To - s.To; cut >= unasked {
		s.Later = cut
	}
	s.Unasked, s.UnaskedFrom = q.longestUnasked(s, failed, down)
	return s
}

// longestUnasked returns the longest time after the member had failed in which nothing showed that it was down: no
// operation was due or waiting, and it answered for its status. It returns 0 below a second; else also when that began.
func (q questions) longestUnasked(s Stretch, failed []failure, down [][2]time.Duration) (longest, from time.Duration) {
	seen := slices.Clone(down)
	for _, f := range slices.Concat(failed, q.unnamed.failed(s.From, s.To)) { // which may have asked it
		seen = append(seen, [2]time.Duration{f.due, f.end})
	}
	for _, m := range q.due.between(s.Failed, s.To) {
		seen = append(seen, [2]time.Duration{instant(m), instant(m)})
	}
	slices.SortFunc(seen, func(a, b [2]time.Duration) int { return cmp.Compare(a[0], b[0]) })
	until := s.Failed
	for _, at := range append(seen, [2]time.Duration{s.To, s.To}) {
		if wait := min(at[0], s.To) - until; wait >= unasked && wait > longest {
			longest, from = wait, until
		}
		until = max(until, at[1])
	}
	return longest, from
}

// onItsWay is how long an answer may take to reach its client.
const onItsWay = 100 * time.Millisecond

// unasked is how long nobody asks a member until its status is all that is known of it.
const unasked = time.Second
