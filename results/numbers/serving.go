package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/outage"
)

// A Span is a time, since the epoch.
type Span struct{ From, To time.Duration }

// A Silence is a time in which a member did not answer.
type Silence struct {
	Span
	Few int // how often it was asked, where that is too seldom for an outage; else 0
}

// Unanswered returns, by member, the times longer than an election timeout in which it did not answer those who
// asked it. Where the record names nobody who did, it is when it did not answer when it was asked for its status.
func (r *Reading) Unanswered() map[string][]Span {
	spans := map[string][]Span{}
	for member, all := range r.unanswered(0) {
		for _, s := range all {
			spans[member] = append(spans[member], s.Span)
		}
	}
	return spans
}

// unanswered is Unanswered, but for times that are no outage, and in which the member was asked less often than least.
func (r *Reading) unanswered(least int) map[string][]Silence {
	members := r.service().Members
	if len(members) == 0 {
		return r.down()
	}
	all := map[string][]Silence{}
	for _, m := range members {
		for s := range m.Stretches() {
			switch {
			case s.Length() <= r.Info.ElectionTimeout:
			case s.Outage:
				all[m.Name] = append(all[m.Name], Silence{Span: Span{s.From, s.To}})
			case s.Due >= least:
				all[m.Name] = append(all[m.Name], Silence{Span{s.From, s.To}, s.Due})
			}
		}
	}
	return all
}

// Silences returns, by member, when it answered no client for longer than an election timeout during
// the load although no fault was active, or had been for an election timeout, and it was not defragmented.
func (r *Reading) Silences() map[string][]Silence {
	all, upkeep := r.unanswered(3), r.defragmentations()
	for member, spans := range all {
		all[member] = slices.DeleteFunc(spans, func(s Silence) bool {
			struck := r.FaultFrom >= 0 && s.From < r.faultTo+r.Info.ElectionTimeout && s.To > r.FaultFrom
			struck = struck || defragmenting(upkeep, member, r.Since(s.From), r.Since(s.To)) != ""
			return struck || s.From < r.load0 || s.From >= r.LoadEnd || s.To >= r.end || s.To-s.From <= r.Info.ElectionTimeout
		})
	}
	return all
}

// down returns, by node, when it did not answer when it was asked for its status.
func (r *Reading) down() map[string][]Silence {
	spans, since := map[string][]Silence{}, map[string]time.Duration{}
	for _, e := range r.H.Events {
		from, down := since[e.Subject]
		switch {
		case e.Kind == history.Down && !down:
			since[e.Subject] = e.At
		case e.Kind == history.Up && down:
			spans[e.Subject] = append(spans[e.Subject], Silence{Span: Span{from, e.At}})
			delete(since, e.Subject)
		}
	}
	for node, from := range since {
		spans[node] = append(spans[node], Silence{Span: Span{from, r.end}})
	}
	return spans
}

// AroundEnd returns when the last operation of the load was answered before its end, and the first one after it; 0 for
// none. Due counts those that became due from the last answer on. Reads of a member's own state do not count.
func (r *Reading) AroundEnd() (last, next float64, due int) {
	counts := func(o *history.Row) bool { return o.Stage == history.Load && !o.Serializable() }
	before, after := r.load0, outage.Never
	for _, o := range r.H.Rows() {
		switch {
		case !counts(o) || o.Outcome != history.OK && !o.NoLease():
		case o.Return < r.LoadEnd:
			before = max(before, o.Return)
		default:
			after = min(after, o.Return)
		}
	}
	for _, o := range r.H.Rows() {
		if counts(o) && o.Due >= before {
			due++
		}
	}
	if after != outage.Never {
		next = r.Since(after)
	}
	return r.Since(before), next, due
}
