package numbers

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// Span is a time interval. Its ends are since the run's epoch.
type Span history.Span

// A Silence is a time in which a member did not answer.
type Silence struct {
	Span
	Few int // the number of requests, if they were too few to show an outage; else 0
}

// serviceOfNodes returns the service through each node. Keep-alives do not count, nor do requests that met a cut of
// their client. It caches the result.
func (r *Reading) serviceOfNodes() []outage.Part {
	switch {
	case r.cachedNodes != nil:
	case r.hadClientCut() || r.hasKeepAlives():
		load := r.newLoad()
		load.SkipKeepAlives = true
		r.cachedNodes = r.judgeService(load, func(o *history.Op) bool {
			return !r.metClientCut(o.Client, o.Due, o.Return)
		}).Members
	default:
		r.cachedNodes = r.service().Members
	}
	return r.cachedNodes
}

// isKeepAlive reports whether operation i, whose row is o, is a keep-alive. That is no service of its node: a follower
// only passes it on, and can do so while it answers nothing else.
func (r *Reading) isKeepAlive(i int, o *history.Row) bool {
	return !o.Plain() && r.H.At(i).Verb == history.KeepAlive
}

func (r *Reading) hasKeepAlives() bool {
	for i, o := range r.H.Rows() {
		if r.isKeepAlive(i, o) {
			return true
		}
	}
	return false
}

// Unanswered returns, by member, the spans longer than an election timeout in which it answered no client. If no
// operation in the record names a member, it returns the spans in which members did not answer status requests.
func (r *Reading) Unanswered() map[string][]Span {
	spans := map[string][]Span{}
	for member, all := range r.memberSilences(0) {
		for _, s := range all {
			spans[member] = append(spans[member], s.Span)
		}
	}
	return spans
}

// memberSilences is like Unanswered. It omits spans that are not outages, if they have fewer than minOps operations or
// the links explain them.
func (r *Reading) memberSilences(minOps int) map[string][]Silence {
	members := r.serviceOfNodes()
	if len(members) == 0 {
		return r.statusSilences()
	}
	all := map[string][]Silence{}
	for _, m := range members {
		for s := range m.Stretches() {
			switch {
			case s.Length() <= r.Info.ElectionTimeout:
			case s.Outage:
				all[m.Name] = append(all[m.Name], Silence{Span: Span{From: s.From, To: s.To}})
			case s.Due >= minOps && (s.Possibly || s.Length() >= r.transit(m.Name, s.From, s.To)):
				all[m.Name] = append(all[m.Name], Silence{Span{From: s.From, To: s.To}, s.Due})
			}
		}
	}
	return all
}

// Silences returns, by member, the unexplained spans of the load in which it answered no client for longer than an
// election timeout. A span is explained by a fault that was active or had ended less than an election timeout before,
// by a defragmentation, or by clients that were still connecting.
func (r *Reading) Silences() map[string][]Silence {
	const minOps = 3
	all, defragmentations := r.memberSilences(minOps), r.defragmentations()
	for member, spans := range all {
		all[member] = slices.DeleteFunc(spans, func(s Silence) bool {
			underFault := r.FaultFrom >= 0 && s.From < r.faultTo+r.Info.ElectionTimeout && s.To > r.FaultFrom
			explained := underFault || r.wasConnecting(member, s.Span) ||
				defragmentingMember(defragmentations, member, r.Since(s.From), r.Since(s.To)) != ""
			inLoad := s.From >= r.loadStart && s.From < r.LoadEnd && s.To < r.recordEnd
			return explained || !inLoad || s.To-s.From <= r.Info.ElectionTimeout
		})
	}
	return all
}

// wasConnecting reports whether the span is the wait for the member's first answer, and all its requests were answered.
// A connection takes several round trips of its own.
func (r *Reading) wasConnecting(member string, s Span) bool {
	asked := r.sentTo(member, r.Since(s.From), r.Since(s.To))
	isLost := func(o *history.Row) bool { return !o.Answered() }
	return s.From == r.loadStart && len(asked) > 0 && !slices.ContainsFunc(asked, isLost)
}

// statusSilences returns, by node, the spans in which it did not answer status requests.
func (r *Reading) statusSilences() map[string][]Silence {
	spans, since := map[string][]Silence{}, map[string]time.Duration{}
	for _, e := range r.H.Events {
		from, down := since[e.Subject]
		switch {
		case e.Kind == history.Down && !down:
			since[e.Subject] = e.At
		case e.Kind == history.Up && down:
			spans[e.Subject] = append(spans[e.Subject], Silence{Span: Span{From: from, To: e.At}})
			delete(since, e.Subject)
		}
	}
	for node, from := range since {
		spans[node] = append(spans[node], Silence{Span: Span{From: from, To: r.recordEnd}})
	}
	return spans
}

// kindOf returns whether operation i, whose row is o, counts among the "reads" or the "writes".
func (r *Reading) kindOf(i int, o *history.Row) string {
	if o.Kind == history.Read || r.isKeepAlive(i, o) {
		return "reads"
	}
	return "writes"
}

// isLocalRead reports whether a member may have answered the operation from its own state. The record marks only the
// reads for which a workload asked for that, and not those of a store that answers all reads so (see Plan.LocalRead).
func (r *Reading) isLocalRead(o *history.Row) bool {
	return o.Serializable() || (r.Info.LocalReads && o.Kind == history.Read)
}

// Ending holds the times of the answers around the end of the load, in seconds. Reads from a member's local state do
// not count.
type Ending struct {
	Last, Next float64 // before the end, and after it; 0 for none
	Due        int     // operations that became due from Last on
	// Through has the first answer after the end, to the load or the prober, by member and kind: "reads", "writes", and
	// "" for both. It is 0 where all operations failed, and absent where there were none. Keep-alives do not count.
	Through map[[2]string]float64
}

// AroundEnd returns the last answer before the end of the load, and the first answers after it.
func (r *Reading) AroundEnd() Ending {
	counts := func(o *history.Row) bool { return o.Stage == history.Load && !o.Serializable() }
	needsMajority := func(o *history.Row) bool { return o.Stage == history.Load && !r.isLocalRead(o) }
	end, lastAnswer := Ending{Through: map[[2]string]float64{}}, r.loadStart
	for i, o := range r.H.Rows() {
		at, probe := r.Since(o.Return), o.Stage == history.Probing && !r.Info.Fronted
		switch {
		case !needsMajority(o) || !o.Answered():
		case o.Return < r.LoadEnd:
			lastAnswer = max(lastAnswer, o.Return)
		default:
			end.Next = min(cmp.Or(end.Next, at), at)
		}
		if o.Return < r.LoadEnd || (!counts(o) && !probe) || r.isKeepAlive(i, o) {
			continue
		}
		_, via := r.H.Hosts(i)
		for _, key := range [][2]string{{via, ""}, {via, r.kindOf(i, o)}} {
			first := end.Through[key]
			if o.Answered() {
				first = min(cmp.Or(first, at), at)
			}
			end.Through[key] = first
		}
	}
	for _, o := range r.H.Rows() {
		if needsMajority(o) && o.Due >= lastAnswer {
			end.Due++
		}
	}
	end.Last = r.Since(lastAnswer)
	return end
}
