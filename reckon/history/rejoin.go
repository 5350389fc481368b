package history

import (
	"slices"
	"time"
)

// HealsNode reports whether the event ends a fault on the node or on one of its links.
func HealsNode(e Event, node string) bool {
	isItsPath := func(l Layer) bool { return l.From == node || l.To == node }
	return (e.Kind == Released && e.Subject == node) ||
		(e.Kind == Restored && slices.ContainsFunc(e.Overlay, isItsPath))
}

// RejoinProbeKind is the event of a simulated probe that has ended. Real probes are recorded as operations.
const RejoinProbeKind EventKind = "asked"

// NewRejoinProbe returns the event of a probe.
func NewRejoinProbe(op Op) Event {
	data := map[string]float64{"took_s": (op.Return - op.Call).Seconds()}
	if op.Outcome == OK {
		data["answered"] = 1
	}
	return Event{At: op.Return, Kind: RejoinProbeKind, Subject: op.Via, Data: data}
}

// A NodeService has the times at which one node was asked, and at which it answered. Steady needs them sorted.
type NodeService struct {
	Requests, Answers []time.Duration
	// Writes has only the writes, if the node answers reads from its own state. Otherwise it is nil.
	Writes *NodeService
}

// Sort sorts the times.
func (s *NodeService) Sort() {
	slices.Sort(s.Requests)
	slices.Sort(s.Answers)
	if s.Writes != nil {
		s.Writes.Sort()
	}
}

// AddProbe adds the request of an event of RejoinProbeKind.
func (s *NodeService) AddProbe(e Event) {
	s.Requests = append(s.Requests, e.At-time.Duration(e.Data["took_s"]*float64(time.Second)))
	if e.Data["answered"] == 1 {
		s.Answers = append(s.Answers, e.At)
	}
}

// Steady returns the first answer after the heal from which the node served steadily, or false if there is no answer.
//
// A flooded node may answer once and then fall silent. So an answer does not count if the node stalls on the next
// request, or on any other within the patience. It stalls if it then answers nothing for longer than the patience,
// whenever the clients give up. faults has the sorted times of all injections: a new one explains a stall.
//
// A node that answers reads from its own state must also serve writes steadily, if it was sent any at that time.
func (s *NodeService) Steady(healed, patience time.Duration, faults []time.Duration) (at time.Duration, ok bool) {
	at, ok = s.firstSteadyAnswer(healed, patience, faults)
	if ok && s.Writes != nil && !s.Writes.wasIdle(at, patience, faults) {
		written, _ := s.Writes.firstSteadyAnswer(healed, patience, faults)
		at = max(at, written)
	}
	return at, ok
}

// wasIdle reports whether the requests say nothing about that time: none was waiting or came within the patience, and
// the next one was answered promptly or followed a new fault. Its answer then only shows how rare requests are.
func (s *NodeService) wasIdle(at, patience time.Duration, faults []time.Duration) bool {
	calls := from(s.Requests, at)
	answers := from(s.Answers, at)
	later := from(faults, at)
	if len(calls) == 0 || len(answers) == 0 || answers[0] < calls[0] || calls[0] <= at+patience {
		return false
	}
	return answers[0] <= calls[0]+patience || (len(later) > 0 && later[0] <= calls[0]+patience)
}

func (s *NodeService) firstSteadyAnswer(healed, patience time.Duration, faults []time.Duration) (time.Duration, bool) {
	answers := from(s.Answers, healed)
	if len(answers) == 0 {
		return 0, false
	}
	at := answers[0]
	isNext := true
	for _, call := range from(s.Requests, at) {
		if call < at {
			continue
		}
		answers = from(answers, call)
		faults = from(faults, max(healed, at-patience))
		isExplained := len(faults) > 0 && faults[0] <= call+patience
		if len(answers) == 0 || isExplained || (!isNext && call > at+patience) {
			break
		}
		isNext = answers[0] > call+patience
		if isNext {
			at = answers[0]
		}
	}
	return at, true
}

// from returns the sorted times that are not before t.
func from(times []time.Duration, t time.Duration) []time.Duration {
	i, _ := slices.BinarySearch(times, t)
	return times[i:]
}
