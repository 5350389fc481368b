package linktest

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// hostRateRules hold for a fabric that has the optional method LimitHosts.
var hostRateRules = []Rule{
	{"a host's paths share its rate", "a leader's bandwidth would grow with its cluster", sharedRate},
	{"probes bypass a host's full queue", "overload would look like a faulty link", hostQueue},
	{"a host's rate can be lifted", "a node that is catching up would be taken for stuck", liftedHostRate},
}

// startLimited starts n hosts with the rate, and reports whether the fabric can limit hosts.
func (l *Lab) startLimited(n int, rate uint64) bool {
	l.start(testSeed, n)
	limiter, ok := l.fabric.(link.HostLimiter)
	if ok {
		ctx, cancel := l.ctx()
		defer cancel()
		l.must("limit the hosts", limiter.LimitHosts(ctx, rate))
	}
	return ok
}

func sharedRate(l *Lab) {
	const packets, bytes = 56, 1250 // they fit into the queue
	card := link.Shape{Rate: 4_000_000}
	for _, hosts := range []int{3, 5, 9} {
		if !l.startLimited(hosts, card.Rate) {
			return
		}
		var flows []*flow
		for _, h := range l.hosts[1:] {
			f := l.flow(link.Path{From: "n1", To: h.Name()})
			f.size, flows = bytes-28, append(flows, f)
		}
		for i := range packets {
			flows[i%len(flows)].send(1)
		}
		var arrivals []time.Duration // since the first was sent
		for i := range packets {
			f := flows[i%len(flows)]
			a := f.receive()
			arrivals = append(arrivals, f.sent[a.number].Sub(flows[0].sent[0])+a.took)
		}
		took := slices.Max(arrivals)
		want := onTheWire(card, packets*bytes)
		if took < want*99/100 || took > want*101/100+slack() {
			l.fail("%d datagrams to %d hosts took %v, want %v", packets, len(flows), took, want)
		}
		l.close()
	}
}

func hostQueue(l *Lab) {
	if !l.startLimited(2, 8) { // a byte a second, so that nothing leaves the queue
		return
	}
	l.flow(there).send(round)
	probes := l.flowTo(there, link.ProbePort)
	probes.send(1)
	probes.receive()
	if c := l.counters()[there]; c.Packets != 1 || c.Overflow != 0 {
		l.fail("the path counts %+v, want only the probe", c)
	}
}

func liftedHostRate(l *Lab) {
	if !l.startLimited(2, 8) { // a byte a second
		return
	}
	ctx, cancel := l.ctx()
	defer cancel()
	l.must("lift the hosts' limit", l.fabric.(link.HostLimiter).LimitHosts(ctx, 0))
	f := l.flow(there)
	f.send(1)
	f.receive()
	if c := l.counters()[there]; c.Packets != 1 {
		l.fail("the path counts %+v, want one packet", c)
	}
}
