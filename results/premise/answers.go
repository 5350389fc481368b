package premise

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A span is a time interval.
type span struct{ from, to time.Duration }

// spans is a list of spans, sorted by start. maxEnd[i] is the latest end among all[:i+1].
type spans struct {
	all    []span
	maxEnd []time.Duration
}

func (s *spans) add(from, to time.Duration) { s.all = append(s.all, span{from, to}) }

func (s *spans) sort() {
	slices.SortFunc(s.all, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	last := time.Duration(math.MinInt64)
	for _, x := range s.all {
		last = max(last, x.to)
		s.maxEnd = append(s.maxEnd, last)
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
	return n > 0 && o.Return <= s.maxEnd[n-1]
}

// A reachability says which member could answer which client, and how soon, according to the record and the plan.
type reachability struct {
	*validator
	held   map[history.State]map[string]*spans // by state and member
	cut    map[link.Path]*spans
	vacant spans // nobody can have led
	reads  bool  // answers need a leader
	delays delays
}

// checkResponses checks that every acknowledgement was possible. The member must not have been dead, paused or cut off
// from the client for the whole operation. The response must not be faster than the links allow, including those to a
// majority if the member needs one. If responses need a leader and the leader died, no later operation may be
// acknowledged before another member can have led.
func (r *validator) checkResponses() {
	x := r.newReachability()
	for _, o := range r.h.Each() {
		x.checkResponse(o)
	}
}

func (r *validator) newReachability() *reachability {
	x := &reachability{validator: r, held: map[history.State]map[string]*spans{history.Dead: {}, history.Paused: {}}, cut: map[link.Path]*spans{}}
	var effects []effect
	for _, a := range r.faults {
		for _, e := range a.held {
			if by := x.held[e.State]; by != nil {
				span := r.effectSpan(a, e, a.released, func(end history.Event) bool { return end.Subject == e.Subject && end.State == e.State })
				addSpan(by, e.Subject, r.silentSpan(span))
				effects = append(effects, effect{span: span, held: e.Subject})
			}
		}
		for _, e := range a.degraded {
			span := r.effectSpan(a, e, a.restored, func(end history.Event) bool { return overlayText(end.Overlay) == overlayText(e.Overlay) })
			for _, l := range e.Overlay {
				p := link.Path{From: l.From, To: l.To}
				if l.Cut {
					addSpan(x.cut, p, r.silentSpan(span))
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
	x.reads = r.reportsRevisions() && !r.p.Setting.Leaderless
	x.delays = r.newDelays(effects)
	x.findLeaderlessSpans()
	return x
}

// silentSpan returns the part of an effect's span in which no response can have arrived. In a simulation, a response
// can arrive at the very instant of the heal.
func (r *validator) silentSpan(s span) span {
	if r.p.Simulated {
		s.to--
	}
	return s
}

func addSpan[K comparable](by map[K]*spans, key K, s span) {
	if by[key] == nil {
		by[key] = &spans{}
	}
	by[key].add(s.from, s.to)
}

// detectionDelay returns how long a busy machine may take to record an event. That is an election timeout, but no less
// than two polls of a member may take.
func (r *validator) detectionDelay() time.Duration {
	return max(r.p.Options.FailureTimeout, 400*time.Millisecond)
}

// certainEnd returns the time until which an effect of the fault certainly lasted. The end event may have been recorded
// up to late after the fact, but no heal begins before it is due.
func (a *faultRecord) certainEnd(end history.Event, late time.Duration) time.Duration {
	if a.due <= end.At {
		return max(end.At-late, a.due)
	}
	return end.At - late
}

// effectSpan returns the span during which the effect certainly lasted. Its end is recorded only after it happened.
func (r *validator) effectSpan(a *faultRecord, begun history.Event, ends []history.Event, same func(history.Event) bool) span {
	to := r.done
	for _, e := range ends {
		if e.At >= begun.At && same(e) {
			to = min(to, a.certainEnd(e, r.detectionDelay()))
		}
	}
	return span{begun.At, to}
}

// findLeaderlessSpans finds the spans after a leader's death in which no other member can have led. Each ends one
// polling interval before a new leader was seen. A poll that takes more than half of that interval is recorded as a
// member that does not answer.
func (x *reachability) findLeaderlessSpans() {
	look := x.detectionDelay() * 11 / 10
	led := slices.DeleteFunc(x.eventsOf(history.Leads), func(e history.Event) bool { return e.Subject == "" })
	for member, dead := range x.held[history.Dead] {
		for _, s := range dead.all {
			n, _ := slices.BinarySearchFunc(led, s.from, func(e history.Event, at time.Duration) int { return cmp.Compare(e.At, at) })
			if n == 0 || led[n-1].Subject != member {
				continue
			}
			until := x.done
			if n < len(led) {
				until = x.silentSince(led[n])
			}
			x.vacant.add(s.from, until-look)
		}
	}
	x.vacant.sort()
}

// silentSince returns since when a new leader had not been answering when it was seen to lead.
func (x *reachability) silentSince(leads history.Event) time.Duration {
	for _, e := range slices.Backward(eventsUntil(x.index.presence[leads.Subject], leads.At)) {
		switch {
		case e.Kind == history.Down:
			return e.At
		case leads.At-e.At > x.detectionDelay(): // it has been asked again since then
			return leads.At
		}
	}
	return leads.At
}

func (x *reachability) checkResponse(o *history.Op) {
	member := cmp.Or(o.Member, o.Via)
	if o.Outcome != history.OK || member == "" {
		return
	}
	there, back := link.Path{From: o.Client, To: member}, link.Path{From: member, To: o.Client}
	for _, state := range []history.State{history.Dead, history.Paused} {
		if !x.answeredByFront(o) && x.held[state][member].contains(o) {
			x.recordDefect(Answers, "%s was acknowledged by %s, which was %s all the while", o, member, state)
			return
		}
	}
	now := x.delays.periodOf(o)
	soonest, round := now.delay(there)+now.delay(back), time.Duration(0)
	consent := x.reads && !x.answeredByFront(o) && !x.mayReadStale(o) && o.Verb != history.KeepAlive
	if consent {
		round = now.quorumRoundTrip(member)
	}
	switch {
	case x.cut[there].contains(o), x.cut[back].contains(o):
		x.recordDefect(Answers, "%s was acknowledged by %s, from which %s was cut off all the while", o, member, o.Client)
	case o.Return-o.Call < soonest-clockError:
		x.recordDefect(Answers, "%s was acknowledged after %v; the links between %s and %s take %v", o, o.Return-o.Call, o.Client, member, soonest)
	case round >= never:
		x.harnessDefect(Answers, "%s was acknowledged by %s, which reached no majority all the while", o, member)
	case o.Return-o.Call < soonest+round-clockError:
		x.harnessDefect(Answers, "%s was acknowledged after %v; the links from %s through %s to a majority and back take %v",
			o, o.Return-o.Call, o.Client, member, soonest+round)
	case consent && x.vacant.contains(o):
		x.harnessDefect(Answers, "%s was acknowledged after the leader had died, and before another led", o)
	}
}

// answeredByFront reports whether a server in front of the member answered the operation, and not the member itself.
func (x *reachability) answeredByFront(o *history.Op) bool {
	return x.p.Front() != nil && o.Stage != history.Probing
}

// mayReadStale reports whether a member may answer the operation without its leader: a read that may be stale,
// because the client or the store allows it.
func (x *reachability) mayReadStale(o *history.Op) bool {
	return o.Serializable || (o.Kind == history.Read && x.p.Setting.Eventual)
}

// clockError is by how much the links may seem to be quicker than they are.
const clockError = time.Millisecond
