package premise

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A span is a time during which something could not be.
type span struct{ from, to time.Duration }

// spans are in order of their beginning; within has, for each, when the last of those up to it ends.
type spans struct {
	all    []span
	within []time.Duration
}

func (s *spans) add(from, to time.Duration) { s.all = append(s.all, span{from, to}) }

func (s *spans) sort() {
	slices.SortFunc(s.all, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	last := time.Duration(math.MinInt64)
	for _, x := range s.all {
		last = max(last, x.to)
		s.within = append(s.within, last)
	}
}

// contains reports whether one of them contains the operation, from its call to its return.
func (s *spans) contains(o *history.Op) bool {
	if s == nil {
		return false
	}
	n, _ := slices.BinarySearchFunc(s.all, o.Call, func(x span, at time.Duration) int {
		if x.from <= at {
			return -1
		}
		return 1
	})
	return n > 0 && o.Return <= s.within[n-1]
}

// A reach is what the record and the plan say of who could answer whom, and how soon.
type reach struct {
	*reading
	held   map[history.State]map[string]*spans // by state and member
	cut    map[link.Path]*spans
	vacant spans // nobody can have led
	reads  bool  // answers need a leader
	delays delays
}

// answers: no operation was acknowledged through a member that was dead, paused or cut off from its
// client all the while, nor sooner than the links between the two allow, and those to a majority where
// the member needs its consent. Where a leader died, and the store answers with its leader's consent
// only, nothing that was called thereafter was acknowledged before another can have led.
func (r *reading) answers() {
	x := r.reach()
	for _, o := range r.h.Each() {
		x.take(o)
	}
}

func (r *reading) reach() *reach {
	x := &reach{reading: r, held: map[history.State]map[string]*spans{history.Dead: {}, history.Paused: {}}, cut: map[link.Path]*spans{}}
	var effects []effect
	for _, a := range r.acted {
		for _, e := range a.held {
			if by := x.held[e.State]; by != nil {
				span := r.lasting(a, e, a.released, func(end history.Event) bool { return end.Subject == e.Subject && end.State == e.State })
				widen(by, e.Subject, r.silence(span))
				effects = append(effects, effect{span: span, held: e.Subject})
			}
		}
		for _, e := range a.degraded {
			span := r.lasting(a, e, a.restored, func(end history.Event) bool { return overlayText(end.Overlay) == overlayText(e.Overlay) })
			for _, l := range e.Overlay {
				p := link.Path{From: l.From, To: l.To}
				if l.Cut {
					widen(x.cut, p, r.silence(span))
				}
				if s := a.overlay[p]; s.Cut == l.Cut && (l.Cut || s.String() == l.Shape) {
					effects = append(effects, effect{span: span, path: p, shape: s})
				}
			}
		}
	}
	for _, by := range x.held {
		for _, s := range by {
			s.sort()
		}
	}
	for _, s := range x.cut {
		s.sort()
	}
	x.reads = r.reports() && !r.p.Setting.Leaderless
	x.delays = r.delays(effects)
	x.leaderless()
	return x
}

// silence returns when no answer can have come, of the time that an effect lasted. A simulated one can come at the very
// instant of the heal.
func (r *reading) silence(s span) span {
	if r.p.Simulated {
		s.to--
	}
	return s
}

func widen[K comparable](by map[K]*spans, key K, s span) {
	if by[key] == nil {
		by[key] = &spans{}
	}
	by[key].add(s.from, s.to)
}

// notice is how long a busy machine may take to record what has happened: an election timeout, but no less
// than two looks at a member may take.
func (r *reading) notice() time.Duration {
	return max(r.p.Options.FailureTimeout, 400*time.Millisecond)
}

// ending returns until when an effect of the strike certainly lasted whose end is recorded then, at most so late: no
// heal begins before it is due.
func (a *strike) ending(end history.Event, late time.Duration) time.Duration {
	if a.due <= end.At {
		return max(end.At-late, a.due)
	}
	return end.At - late
}

// lasting returns from when to when the effect certainly lasted. What ended it is recorded afterwards.
func (r *reading) lasting(a *strike, begun history.Event, ends []history.Event, same func(history.Event) bool) span {
	to := r.done
	for _, e := range ends {
		if e.At >= begun.At && same(e) {
			to = min(to, a.ending(e, r.notice()))
		}
	}
	return span{begun.At, to}
}

// leaderless finds the times after a leader's death at which no other member can have led: until one
// was seen to lead, less the time between two looks. One that takes longer than half of that is recorded
// as a member that does not answer.
func (x *reach) leaderless() {
	look := x.notice() * 11 / 10
	led := slices.DeleteFunc(x.of(history.Leads), func(e history.Event) bool { return e.Subject == "" })
	for member, dead := range x.held[history.Dead] {
		for _, s := range dead.all {
			n, _ := slices.BinarySearchFunc(led, s.from, func(e history.Event, at time.Duration) int { return cmp.Compare(e.At, at) })
			if n == 0 || led[n-1].Subject != member {
				continue
			}
			until := x.done
			if n < len(led) {
				until = x.silent(led[n])
			}
			x.vacant.add(s.from, until-look)
		}
	}
	x.vacant.sort()
}

// silent returns since when the new leader had not answered when it was seen to lead.
func (x *reach) silent(leads history.Event) time.Duration {
	for _, e := range slices.Backward(eventsUntil(x.index.presence[leads.Subject], leads.At)) {
		switch {
		case e.Kind == history.Down:
			return e.At
		case leads.At-e.At > x.notice(): // it has been asked again since then
			return leads.At
		}
	}
	return leads.At
}

// take judges one operation.
func (x *reach) take(o *history.Op) {
	member := cmp.Or(o.Member, o.Via)
	if o.Outcome != history.OK || member == "" {
		return
	}
	there, back := link.Path{From: o.Client, To: member}, link.Path{From: member, To: o.Client}
	for _, state := range []history.State{history.Dead, history.Paused} {
		if !x.fronted(o) && x.held[state][member].contains(o) {
			x.broken(Answers, "%s was acknowledged by %s, which was %s all the while", o, member, state)
			return
		}
	}
	now := x.delays.during(o)
	soonest, round := now.delay(there)+now.delay(back), time.Duration(0)
	consent := x.reads && !x.fronted(o) && !x.alone(o) && o.Verb != history.KeepAlive
	if consent {
		round = now.round(member)
	}
	switch {
	case x.cut[there].contains(o), x.cut[back].contains(o):
		x.broken(Answers, "%s was acknowledged by %s, from which %s was cut off all the while", o, member, o.Client)
	case o.Return-o.Call < soonest-clockError:
		x.broken(Answers, "%s was acknowledged after %v; the links between %s and %s take %v", o, o.Return-o.Call, o.Client, member, soonest)
	case round >= never:
		x.doubt(Answers, "%s was acknowledged by %s, which reached no majority all the while", o, member)
	case o.Return-o.Call < soonest+round-clockError:
		x.doubt(Answers, "%s was acknowledged after %v; the links from %s through %s to a majority and back take %v",
			o, o.Return-o.Call, o.Client, member, soonest+round)
	case consent && x.vacant.contains(o):
		x.doubt(Answers, "%s was acknowledged after the leader had died, and before another led", o)
	}
}

// fronted reports whether a server beside the member answered, and not the member itself.
func (x *reach) fronted(o *history.Op) bool {
	return x.p.Front() != nil && o.Stage != history.Probing
}

// alone reports whether a member may answer the operation without its leader: a read that may be stale,
// because the client or the store allows it.
func (x *reach) alone(o *history.Op) bool {
	return o.Serializable || o.Kind == history.Read && x.p.Setting.Eventual
}

// clockError is by how much the links may seem to be quicker than they are.
const clockError = time.Millisecond
