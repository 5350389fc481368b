package check

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// maxSilence is how long a member may answer a client while it owes that client's stream an event.
const maxSilence = 10 * time.Second

// checkSilence follows the stream's notices, each before checkNotice does. It returns an Unknown result if the notice
// ends a connection that had fallen silent on a member that served. The client then resumes on another member, whose
// events would hide the silence. It is no violation, because etcd promises no bound on the delay.
func (s *stream) checkSilence(n *history.Notice) *Result {
	switch n.Kind {
	case history.WatchOpened:
		s.openedAt = n.At
	case history.WatchCreated, history.WatchEvents:
		s.lastAdvance = n
	case history.WatchLost, history.WatchCanceled:
		last := s.lastAdvance
		s.lastAdvance = nil
		if last != nil {
			return s.judgeSilence(n.Member, history.Span{From: last.At, To: n.At})
		}
	}
	return nil
}

// judgeSilence returns an Unknown result if the member owed the stream an event for too much of the silence.
func (s *stream) judgeSilence(member string, silence history.Span) *Result {
	if silence.Length() < maxSilence || len(s.w.salvages) > 0 { // a rebuild gives out revisions twice
		return nil
	}
	ahead := *s
	owed := ahead.advance(s.w.last + 1)
	if owed == nil {
		return nil
	}
	if s.w.service == nil {
		s.w.service = readService(s.w.h)
	}
	client, _, _ := strings.Cut(s.name, "/")
	r := route{client, member}
	served := s.w.service.timeServed(r, owed.Revision, silence)
	if served < maxSilence || mayBeBroken(s.w.h.Events, r, history.Span{From: s.openedAt, To: silence.To}) {
		return nil
	}
	length := formatDuration(silence.Length())
	return &Result{
		Brief: fmt.Sprintf("%s served, but its watch delivered nothing for %s", member, length),
		Detail: fmt.Sprintf("stream %s got no event through %s for %s, although %s had %v and answered %s for %s",
			s.name, member, length, member, owed, client, formatDuration(served)),
	}
}

// A route is the way from a client to a member.
type route struct{ client, member string }

// mayBeBroken reports whether a connection on the route may have been silent for a reason other than the store. Its
// member may have died without closing it. Or the link dropped packets, after which TCP can wait for many seconds.
// open is the time in which the stream was open.
func mayBeBroken(events []history.Event, r route, open history.Span) bool {
	return slices.ContainsFunc(events, func(e history.Event) bool {
		switch e.Kind {
		case history.Held:
			whileOpen := open.From <= e.At && e.At <= open.To
			return whileOpen && e.Subject == r.member && e.State == history.Dead
		case history.Path:
			t := e.Traffic()
			isOfRoute := e.Subject == r.client+">"+r.member || e.Subject == r.member+">"+r.client
			return isOfRoute && t.Lost+t.Cut+t.Overflow+t.Corrupted > 0
		}
		return false
	})
}

// A service holds when members answered the load.
type service struct {
	// newest has the highest revision that was answered on a route, by the second of the run.
	newest map[route]map[time.Duration]int64
	faults []history.Span
}

func readService(h *history.History) *service {
	s := &service{newest: map[route]map[time.Duration]int64{}, faults: delayingFaults(withoutSkipped(h.Events))}
	for _, o := range h.In(history.Load) {
		if o.Outcome != history.OK {
			continue
		}
		r := route{o.Client, o.Member}
		second := o.Return.Truncate(time.Second)
		if s.newest[r] == nil {
			s.newest[r] = map[time.Duration]int64{}
		}
		s.newest[r][second] = max(s.newest[r][second], o.Store)
	}
	return s
}

// timeServed adds up the whole seconds of the span in which the member answered at the revision or a newer one, and
// no fault could delay a watch. So time in which the member or the whole machine stood still does not count.
func (s *service) timeServed(r route, revision int64, within history.Span) (served time.Duration) {
	for from := within.From.Truncate(time.Second) + time.Second; from+time.Second <= within.To; from += time.Second {
		overlaps := func(f history.Span) bool { return f.From < from+time.Second && f.To > from }
		if s.newest[r][from] >= revision && !slices.ContainsFunc(s.faults, overlaps) {
			served += time.Second
		}
	}
	return served
}

// delayingFaults returns the spans of the faults that may delay a watch on a member that serves: all but kills. A
// fault that was not healed has no end.
func delayingFaults(events []history.Event) (all []history.Span) {
	spans := map[int]history.Span{}
	kills := map[int]bool{}
	for _, e := range events {
		n, _ := e.InjectionNumber()
		switch {
		case e.Kind == history.Injected:
			spans[n] = history.Span{From: e.At - e.Injection().Took, To: time.Duration(afterAll)}
		case e.Kind == history.Healed:
			spans[n] = history.Span{From: spans[n].From, To: e.At}
		case e.Kind == history.Held && e.State == history.Dead && !e.Unpowered():
			kills[n] = true
		}
	}
	for n, s := range spans {
		if !kills[n] {
			all = append(all, s)
		}
	}
	return all
}
