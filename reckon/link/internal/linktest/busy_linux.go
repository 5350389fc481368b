package linktest

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

const whyBusy = "a fault would lose packets, also on links that it does not name"

var busyRules = []Rule{
	{
		"a busy path gets a rate and loses it, and no packet is lost", whyBusy,
		func(l *Lab) { changeBusyPath(l, func(s *link.Shape) { s.Rate = 1_000_000_000 }) },
	},
	{
		"a busy path begins and ceases to duplicate, and no packet is lost", whyBusy,
		func(l *Lab) { changeBusyPath(l, func(s *link.Shape) { s.Duplicate = 0.5 }) },
	},
	{
		"a busy path gets more delay and loses it, and no packet is lost", whyBusy,
		func(l *Lab) { changeBusyPath(l, func(s *link.Shape) { s.Delay += 100 * time.Millisecond }) },
	},
	{"a path with a full queue is free as soon as its rate ends", "a fault would outlast its heal", healSlowRate},
	{"a rate holds from one row of a trace to the next", "a trace would carry more than its rate", rateAcrossRows},
}

// changeBusyPath changes a path and restores it, while packets are under way on it and on the paths that share a host
// with it.
func changeBusyPath(l *Lab, change func(*link.Shape)) {
	const burst = 10
	usual := link.Shape{Delay: time.Second} // longer than a busy machine takes for the next steps
	changed := usual
	change(&changed)
	l.start(testSeed, 3)
	paths := []link.Path{there, back, {From: "n3", To: "n2"}, {From: "n1", To: "n3"}}
	var flows []*flow
	for i, p := range paths {
		l.apply(link.Matrix{p: usual})
		flows = append(flows, l.flowTo(p, udpPort+uint16(i)))
	}
	for _, s := range []link.Shape{usual, changed, usual} {
		l.shape(s)
		for _, f := range flows {
			f.send(burst)
		}
	}
	for i, f := range flows[1:] {
		for number := range f.sent {
			a := f.receive()
			isOnTime := a.took >= usual.Delay-100*time.Microsecond && a.took <= usual.Delay+slack()
			if !a.intact || a.number != number || !isOnTime {
				l.fail("on %s, number %d arrived as %+v, want it after %v", paths[1+i], number, a, usual.Delay)
			}
		}
	}
	var got []arrival
	for sent := len(flows[0].sent); len(missing(got, sent)) > 0; {
		got = append(got, flows[0].receive())
	}
}

func healSlowRate(l *Lab) {
	l.start(testSeed, 2)
	flood := l.flow(there)
	later := l.flowTo(there, udpPort+1)
	flood.size = 1500 - 28
	l.shape(link.Shape{Rate: 32_000}) // the queue holds 24 s
	flood.send(round)
	l.await("the queue is full", func() bool { return l.overflow("n1") > 0 })
	l.shape(link.Shape{})
	later.send(1)
	// The kernel may first move the packets that waited from one of its queues to the next.
	if a, most := later.receive(), 10*time.Millisecond+slack(); !a.intact || a.took > most {
		l.fail("the first datagram after the heal arrived as %+v, want it within %v", a, most)
	}
}

func rateAcrossRows(l *Lab) {
	const rows, perRow, bytes = 4, 6, 1000
	s := link.Shape{Rate: 200_000}
	l.start(testSeed, 2)
	f := l.flow(there)
	f.size = bytes - 28
	for range rows {
		s.Rate += 1000
		l.shape(s)
		f.send(perRow)
	}
	for i := range rows * perRow {
		a := f.receive()
		if !a.intact {
			l.fail("datagram %d arrived as %+v", i, a)
		}
		since := f.sent[a.number].Sub(f.sent[0]) + a.took
		least := onTheWire(s, (i+1)*bytes) * 98 / 100
		if since < least {
			l.fail("%d datagrams arrived within %v, want at least %v", i+1, since, least)
		}
	}
}
