package scenario

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// A TraceMessage is one that a host sent to another.
type TraceMessage struct {
	From, To    string
	Sent, Ended time.Duration
	What        string
	Lost        bool
	Beat        bool // a heartbeat, or its answer
}

// A TraceMark is something that happened to a host.
type TraceMark struct {
	At   time.Duration
	Host string // "": to none of them
	What string
	Bad  bool
	// Failure: it is what the world failed by.
	Failure bool
}

// A Trace is what a world went through.
type Trace struct {
	Hosts    []string
	Messages []TraceMessage
	Marks    []TraceMark
	world    *world.World
}

// TraceOf records the world from now on. A world that runs for long should keep few.
func TraceOf(w *world.World) *Trace {
	t := &Trace{Hosts: slices.Concat(w.Config.Clients, w.Config.Nodes), world: w}
	w.Network.OnTrip(func(p network.Trip) {
		if p.From == p.To {
			return
		}
		beat, ok := p.Payload.(network.Heartbeat)
		t.Messages = append(t.Messages, TraceMessage{
			From: w.Network.Host(p.From), To: w.Network.Host(p.To), Sent: p.Sent, Ended: p.Ended,
			What: network.Describe(p.Packet), Lost: p.Lost, Beat: ok && beat.Beats(),
		})
	})
	return t
}

// finish adds what the world recorded, and its failure, once the world has stopped.
func (t *Trace) finish(failure *world.Failure) {
	t.Marks = nil
	for _, e := range t.world.History.Events {
		if m, ok := markOf(e); ok {
			t.Marks = append(t.Marks, m)
		}
	}
	if failure != nil {
		t.Marks = append(t.Marks, TraceMark{At: failure.At, What: "violated: " + failure.Name, Bad: true, Failure: true})
	}
	slices.SortStableFunc(t.Marks, func(a, b TraceMark) int { return int(a.At - b.At) })
}

func markOf(e history.Event) (TraceMark, bool) {
	m := TraceMark{At: e.At, Host: e.Subject}
	switch e.Kind {
	case history.Injected:
		m.Host = e.Detail
		m.What = e.Subject
		m.Bad = true
	case history.Healed:
		m.Host = ""
		m.What = e.Subject + " is over"
	case history.Leads:
		m.What = "leads"
	case history.Down:
		m.What = "ended: " + e.Detail
	default:
		return m, false
	}
	return m, e.Kind != history.Leads || e.Subject != ""
}
