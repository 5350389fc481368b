package linktest

import (
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

var sharedRateRules = []Rule{
	{"the paths of a link share its rate", "a link's bandwidth would grow with the hosts behind it", linkIsOneQueue},
	{"a full shared queue delays nothing else", "overload would look like a faulty link", fullSharedQueue},
	{"an uplink holds both ways", "a site's bandwidth would grow with the number of other sites", uplinkHolds},
	{"shared queues are in series", "a packet would skip the limits after the first", queuesInSeries},
	{"a fault changes a shared queue, and its heal restores it", "a fault's rate would not hold", sharedQueueChanges},
}

// sites has the region of each host.
type sites map[string]string

// startSites starts a host for each letter, in the region of that name.
func (l *Lab) startSites(letters string) sites {
	l.start(testSeed, len(letters))
	regions := sites{}
	for i, letter := range letters {
		regions[fmt.Sprintf("n%d", i+1)] = string(letter)
	}
	return regions
}

// links gives the paths between regions the shared rates that the function returns for their ends.
func (regions sites) links(rates func(from, to string) link.Shared) link.Matrix {
	m := link.Matrix{}
	for a, from := range regions {
		for b, to := range regions {
			if s := rates(from, to); from != to && s != (link.Shared{}) {
				s.From = from
				s.To = to
				m[link.Path{From: a, To: b}] = link.Shape{Shared: s}
			}
		}
	}
	return m
}

// everyLink gives each link the rate.
func everyLink(rate uint64) func(_, _ string) link.Shared {
	return func(_, _ string) link.Shared { return link.Shared{Link: rate} }
}

// uplinkOf gives only that region's uplink the rate.
func uplinkOf(region string, rate uint64) func(from, to string) link.Shared {
	return func(from, to string) link.Shared {
		switch region {
		case from:
			return link.Shared{Out: rate}
		case to:
			return link.Shared{In: rate}
		}
		return link.Shared{}
	}
}

func pathOf(from, to int) link.Path {
	return link.Path{From: fmt.Sprintf("n%d", from), To: fmt.Sprintf("n%d", to)}
}

// A burst of that many datagrams fits into every queue.
const (
	burstPackets = 64
	burstBytes   = 1250 // of each, with its headers
	burstRate    = 8_000_000
)

// flows returns a flow of full datagrams for each path, each to a port of its own.
func (l *Lab) flows(paths ...link.Path) (all []*flow) {
	for _, p := range paths {
		l.ports++
		f := l.flowTo(p, udpPort+l.ports)
		f.size = burstBytes - 28
		all = append(all, f)
	}
	return all
}

// expectRate spreads a burst over the paths, and fails unless it takes as long as the rate demands, within 2 %.
func (l *Lab) expectRate(rate uint64, paths ...link.Path) {
	flows := l.flows(paths...)
	for i := range burstPackets {
		flows[i%len(flows)].send(1)
	}
	var took time.Duration
	for i := range burstPackets {
		f := flows[i%len(flows)]
		a := f.receive()
		took = max(took, f.sent[a.number].Sub(flows[0].sent[0])+a.took)
	}
	want := onTheWire(link.Shape{Rate: rate}, burstPackets*burstBytes)
	if took < want*98/100 || took > want*102/100+slack() {
		l.fail("%d datagrams on %v took %v, want %v", burstPackets, paths, took, want)
	}
}

// expectNoWait fails unless a datagram of the flow arrives at once.
func (l *Lab) expectNoWait(what string, f *flow) {
	f.send(1)
	if a := f.receive(); a.took > slack() {
		l.fail("%s took %v, want at most %v", what, a.took, slack())
	}
}

func linkIsOneQueue(l *Lab) {
	l.apply(l.startSites("aabbbb").links(everyLink(burstRate)))
	var paths []link.Path
	for to := 3; to <= 6; to++ {
		paths = append(paths, pathOf(1, to), pathOf(2, to))
	}
	for _, n := range []int{1, 2, 8} {
		l.expectRate(burstRate, paths[:n]...)
	}
}

func fullSharedQueue(l *Lab) {
	const slow, fits = 16_000, 96_000 / burstBytes // the queue holds 48 s
	l.apply(l.startSites("aabbc").links(func(from, to string) link.Shared {
		if from == "a" && to == "b" {
			return link.Shared{Link: slow}
		}
		return link.Shared{Link: 1e9}
	}))
	begin := time.Now()
	for _, f := range l.flows(pathOf(1, 3), pathOf(2, 4)) {
		f.send(round / 2)
	}
	sentMeanwhile := int(time.Since(begin) / onTheWire(link.Shape{Rate: slow}, burstBytes))
	l.expectNoWait("a probe", l.flowTo(pathOf(1, 3), link.ProbePort))
	for _, p := range []link.Path{pathOf(3, 1), pathOf(1, 5), pathOf(5, 3), pathOf(1, 2)} {
		l.expectNoWait("a datagram on "+p.String(), l.flows(p)[0])
	}
	counters := l.counters()
	dropped := int(counters[link.Path{From: "[a]", To: "[b]"}].Overflow)
	if want := round - fits; dropped < want-2-sentMeanwhile || dropped > want+1 {
		l.fail("the queue dropped %d of %d datagrams, want about %d", dropped, round, want)
	}
	if got := counters[pathOf(1, 3)].Overflow; got != 0 {
		l.fail("the path counts %d drops, want none", got)
	}
}

func uplinkHolds(l *Lab) {
	regions := l.startSites("aabc")
	l.apply(regions.links(uplinkOf("a", burstRate)))
	l.expectRate(burstRate, pathOf(1, 3), pathOf(2, 4))
	l.expectRate(burstRate, pathOf(3, 1), pathOf(4, 2))

	l.apply(regions.links(uplinkOf("a", 800)))
	l.flows(pathOf(1, 3))[0].send(2)
	l.flows(pathOf(4, 2))[0].send(2)
	for _, p := range []link.Path{pathOf(1, 2), pathOf(3, 4)} {
		l.expectNoWait("a datagram on "+p.String(), l.flows(p)[0])
	}
}

func queuesInSeries(l *Lab) {
	const fast = 100 * burstRate
	regions := l.startSites("aab")
	for _, rates := range []link.Shared{
		{In: burstRate}, // the other queues come later, and before this one
		{Out: fast, Link: fast, In: burstRate},
		{Out: fast, Link: burstRate, In: fast},
		{Out: burstRate, Link: fast, In: fast},
	} {
		l.apply(regions.links(func(_, _ string) link.Shared { return rates }))
		l.expectRate(burstRate, pathOf(1, 3), pathOf(2, 3))
	}
}

func sharedQueueChanges(l *Lab) {
	regions := l.startSites("abb")
	paths := []link.Path{pathOf(1, 2), pathOf(1, 3)}
	ctx, cancel := l.ctx()
	defer cancel()
	net, err := link.NewNet(ctx, l.fabric, regions.links(everyLink(burstRate)))
	l.must("apply the baseline", err)
	for _, fault := range []struct {
		overlay link.Matrix
		want    uint64
	}{
		{regions.links(everyLink(burstRate / 2)), burstRate / 2},
		{link.Matrix{paths[0]: {Rate: 100 * burstRate}, paths[1]: {Rate: 100 * burstRate}}, burstRate},
	} {
		heal, err := net.Degrade(ctx, fault.overlay)
		l.must("apply the fault", err)
		l.expectRate(fault.want, paths...)
		l.must("heal the fault", heal(ctx))
		l.expectRate(burstRate, paths...)
	}

	l.apply(regions.links(everyLink(8))) // a byte a second
	l.flows(paths[0])[0].send(2)
	l.apply(link.Matrix{paths[0]: {}, paths[1]: {}})
	l.expectNoWait("a datagram after the rate was lifted", l.flows(paths[1])[0])
}
