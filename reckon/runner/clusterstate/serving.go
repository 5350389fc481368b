package clusterstate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// An Answer is the outcome of a client's operation that was sent through one node.
type Answer struct {
	Node         string
	Kind         history.Kind
	OK           bool // it was answered
	Call, Return time.Duration
}

// AnswerOf returns the outcome of an operation that has ended.
func AnswerOf(op history.Op) Answer {
	return Answer{op.Via, op.Kind, op.Outcome == history.OK, op.Call, op.Return}
}

// opOutcomes summarises the outcomes of one kind of operation through a node. A time is Never if there is none.
type opOutcomes struct {
	since        time.Duration // since when operations have been answered; Never if the latest was not
	answeredCall time.Duration // call of the newest operation that was answered
	lastAnswer   time.Duration // return of the latest answer
	resumed      time.Duration // return of the first answer after none for longer than an election timeout
	failedCall   time.Duration // call of the newest operation that was not answered
	failedEnd    time.Duration // when that operation was given up
	failed       bool          // an operation was not answered while the process ran
}

func newOpOutcomes() opOutcomes {
	return opOutcomes{
		since: never, answeredCall: never, lastAnswer: never, resumed: never, failedCall: never, failedEnd: never,
	}
}

// record adds the outcome of an operation. An unanswered operation means that the node does not serve, unless an
// operation called later was answered, or any was answered after this one was given up. An operation sent into a cut
// may be given up long after the node answers others.
func (o *opOutcomes) record(ok bool, call, end, timeout time.Duration) {
	if ok {
		if o.lastAnswer != never && end-o.lastAnswer > timeout {
			o.resumed = end
		}
		o.lastAnswer = max(o.lastAnswer, end)
		o.answeredCall = max(o.answeredCall, call)
	} else if call > o.failedCall {
		o.failedCall = call
		o.failedEnd = end
		o.failed = true
	}
	switch serves := o.answeredCall > o.failedCall || o.lastAnswer > o.failedEnd; {
	case !serves:
		o.since = never
	case ok && o.since == never:
		o.since = end
	}
}

// processEnded notes that the node's process ended. Earlier answers say nothing about the next process.
func (o *opOutcomes) processEnded(now time.Duration) {
	o.since = never
	o.failedCall = now
	o.failedEnd = now
	o.failed = false
}

// A nodeHeal is the heal of a fault on one node.
type nodeHeal struct {
	injection int
	at        time.Duration
	held      bool // the node was dead or paused, and could not answer
}

// healSlack is how long before its event is recorded a heal may already have had an effect.
const healSlack = 100 * time.Millisecond

// Answered records the outcome of a client operation sent through one node, and returns the resulting events. A failed
// write alone does not show that the node does not serve reads.
func (m *Monitor) Answered(a Answer) (events []history.Event) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.over {
		return nil
	}
	n := m.find(a.Node)
	if a.Kind == history.Write {
		n.writes.record(a.OK, a.Call, a.Return, m.timeout)
	}
	if a.Kind == history.Read || a.OK {
		n.reads.record(a.OK, a.Call, a.Return, m.timeout)
	}
	if a.OK {
		events = n.servedEvents(a.Return)
	} else {
		n.Unanswered++
	}
	m.notifyChange()
	return events
}

// servedEvents is called when the node answered a client at the given time. It removes the heals up to then and returns
// an event for each. A heal of links gets no event if the node answered another operation less than an election timeout
// before, because the node served all along.
func (o *Observation) servedEvents(at time.Duration) (events []history.Event) {
	o.healed = slices.DeleteFunc(o.healed, func(h nodeHeal) bool {
		if at < h.at {
			return false
		}
		if h.held || o.reads.resumed == at {
			events = append(events, history.NewServed(h.injection, o.Name, at-h.at).When(at))
		}
		return true
	})
	return events
}

// Healed records an event that ends a fault on a node, and returns the resulting events. It ignores other events.
func (m *Monitor) Healed(e history.Event) (events []history.Event) {
	injection, ok := e.InjectionNumber()
	if !ok {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, n := range m.nodes {
		if history.HealsNode(e, n.Name) {
			events = append(events, n.recordHeal(nodeHeal{injection, e.At, e.Kind == history.Released})...)
		}
	}
	return events
}

// recordHeal returns the Served event of a heal of links if the node already serves again. Otherwise it keeps the heal
// until the node answers a client.
func (o *Observation) recordHeal(h nodeHeal) []history.Event {
	if back := o.reads.resumed; !h.held && back != never && back >= h.at-healSlack {
		return []history.Event{history.NewServed(h.injection, o.Name, max(0, back-h.at)).When(back)}
	}
	o.healed = slices.DeleteFunc(o.healed, func(x nodeHeal) bool { return x.injection == h.injection })
	o.healed = append(o.healed, h)
	return nil
}

// Steady returns since when every node has served and, if the system has a leader, the same node has led for two
// election timeouts. That may be long ago. A node that was sent no write before counts as having acknowledged writes
// since it answered reads.
func (m *Monitor) Steady() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	var at time.Duration
	if !m.serving.Leaderless {
		at = m.leadingSince + history.StableTenure(m.timeout)
	}
	for _, n := range m.nodes {
		if n.Absent {
			continue
		}
		at = max(at, n.reads.since)
		if n.writes.failed && !m.serving.ReadOnly {
			at = max(at, n.writes.since)
		}
	}
	return at
}

// Settled returns nil if the cluster has settled. Every node that is not absent must have served client operations that
// began at or after asked. The nodes must have had time to agree since then, and the same node must have led for two
// election timeouts. The error is a NotReady if a node does not serve.
func (v View) Settled(now, asked time.Duration) error {
	for _, n := range v.m.nodes {
		if missing := v.missingOperation(n, asked); missing != "" && !n.Absent {
			return NotReady{Node: n.Name, Missing: missing}
		}
	}
	if elapsed := now - asked; elapsed < v.m.serving.Agree {
		return fmt.Errorf("members have had %v of %v to agree", elapsed.Round(time.Millisecond), v.m.serving.Agree)
	}
	if v.m.serving.Leaderless {
		return nil
	}
	if err := v.Led(); err != nil {
		return err
	}
	for _, n := range v.m.nodes {
		if n.Seen < asked && !n.Absent {
			return fmt.Errorf("%s has not been asked who leads since", n.Name)
		}
	}
	if tenure := now - v.m.leadingSince; tenure < history.StableTenure(v.m.timeout) {
		return fmt.Errorf("%s has led for only %v", v.m.leading.Node, tenure.Round(time.Millisecond))
	}
	return nil
}

// NotServing returns the nodes that have not served client operations that began at or after asked, or fail since.
func (m *Monitor) NotServing(asked time.Duration) []string {
	return m.namesOf(func(n *Observation) bool { return View{m}.missingOperation(n, asked) != "" })
}

// missingOperation describes the operation that the node has not answered since asked, or returns "" if it serves.
func (v View) missingOperation(n *Observation, asked time.Duration) string {
	served := func(a opOutcomes) bool { return a.since != never && a.answeredCall >= asked }
	switch {
	case !served(n.reads):
		return cmp.Or(v.m.serving.Read, "a read") + " through it alone is not answered"
	case !v.m.serving.ReadOnly && !served(n.writes):
		return "a write through it alone is not acknowledged"
	}
	return ""
}
