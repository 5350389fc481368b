package numbers

import (
	"cmp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Span is a time interval. Its ends are since the run's epoch.
type Span history.Span

// A Silence is a time in which a member did not answer.
type Silence struct {
	Span
	Few int // the number of requests, if they were too few to show an outage; else 0
}

// Unanswered returns, by member, the spans longer than an election timeout in which it answered no client. If no
// operation in the record names a member, it returns the spans in which members did not answer status requests.
func (av *availability) Unanswered() map[string][]Span {
	spans := map[string][]Span{}
	for member, all := range av.memberSilences(0) {
		for _, s := range all {
			spans[member] = append(spans[member], s.Span)
		}
	}
	return spans
}

// memberSilences is like Unanswered. It omits spans that are not outages, if they have fewer than minOps operations or
// the links explain them.
func (av *availability) memberSilences(minOps int) map[string][]Silence {
	members := av.serviceOfNodes()
	if len(members) == 0 {
		return statusSilences(av.rec)
	}
	all := map[string][]Silence{}
	for _, m := range members {
		for s := range m.Stretches() {
			switch {
			case s.Length() <= av.rec.Info.ElectionTimeout:
			case s.Outage:
				all[m.Name] = append(all[m.Name], Silence{From: s.From, To: s.To})
			case s.Due >= minOps && (s.Possibly || s.Length() >= av.delays.transit(m.Name, s.From, s.To)):
				all[m.Name] = append(all[m.Name], Silence{Span{From: s.From, To: s.To}, s.Due})
			}
		}
	}
	return all
}

// Silences returns, by member, the unexplained spans of the load in which it answered no client for longer than an
// election timeout. A span is explained by a fault that was active or had ended less than an election timeout before,
// by a defragmentation, or by clients that were still connecting.
func (av *availability) Silences() map[string][]Silence {
	const minOps = 3
	r := av.rec
	window := av.window
	all := av.memberSilences(minOps)
	defragmentations := readDefragmentations(r)
	for member, spans := range all {
		all[member] = slices.DeleteFunc(spans, func(s Silence) bool {
			underFault := window.FaultFrom >= 0 && s.To > window.FaultFrom &&
				s.From < window.faultTo+r.Info.ElectionTimeout
			explained := underFault || av.requests.wasConnecting(member, s.Span) ||
				defragmentingMember(defragmentations, member, r.Since(s.From), r.Since(s.To)) != ""
			inLoad := s.From >= r.loadStart && s.From < r.LoadEnd && s.To < r.recordEnd
			return explained || !inLoad || s.To-s.From <= r.Info.ElectionTimeout
		})
	}
	return all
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
func (r *record) AroundEnd() Ending {
	counts := func(o *history.Row) bool { return o.Stage == history.Load && !o.Serializable() }
	needsMajority := func(o *history.Row) bool { return o.Stage == history.Load && !r.isLocalRead(o) }
	end := Ending{Through: map[[2]string]float64{}}
	lastAnswer := r.loadStart
	for i, o := range r.H.Rows() {
		at := r.Since(o.Return)
		probe := o.Stage == history.Probing && !r.Info.Fronted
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
