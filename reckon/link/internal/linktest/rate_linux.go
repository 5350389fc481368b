package linktest

import (
	"math"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

var rateRules = []Rule{
	{"datagrams leave at the path's rate", "a slow link would not be slow", rateOfUDP},
	{"TCP gets the path's rate and no more", "a slow link would not be slow", rateOfTCP},
	{
		"a queue holds 96,000 bytes at a low rate, and what it drops is counted",
		"a flood would exhaust the machine's memory, or vanish unaccounted for", func(l *Lab) { queueBound(l, 0) },
	},
	{
		"lost packets take no room in the queue for a rate",
		"a little loss would shorten the queue, and hide its delay", func(l *Lab) { queueBound(l, 0.5) },
	},
	{"a full queue stays limited while the rate changes", "a trace would add delay with every row", changingRate},
	{
		"a path delivers no more than its changing rates allow", "a trace would be faster than its rows",
		alternatingRates,
	},
	{"a cut drops what waits for the rate", "a node would receive after the partition began", cutDropsBacklog},
}

// onTheWire returns how long sending the bytes takes.
func onTheWire(s link.Shape, bytes int) time.Duration {
	return time.Duration(float64(bytes) * 8 / float64(s.Rate) * float64(time.Second))
}

func rateOfUDP(l *Lab) {
	const n = 150
	s := link.Shape{Delay: 10 * time.Millisecond, Rate: 20_000_000}
	l.start(testSeed, 2)
	l.shape(s)
	f := l.flow(there)
	f.size = 1250 - 28
	f.send(n)
	for i := range n {
		a := f.receive()
		// One per cent allows for what a fabric counts as a packet's length besides IP.
		least := s.Delay + onTheWire(s, (i+1)*1250)*99/100 - f.sent[i].Sub(f.sent[0]) - 100*time.Microsecond
		most := s.Delay + onTheWire(s, (i+1)*1250)*102/100 + slack()
		if !a.intact || a.number != i || a.took < least || a.took > most {
			l.fail("datagram %d arrived as %+v, want it after %v to %v", i, a, least, most)
		}
	}
}

func rateOfTCP(l *Lab) {
	const size = 1 << 20
	s := link.Shape{Rate: 20_000_000}
	l.start(testSeed, 2)
	l.shape(s)
	took := l.transfer(there, size)
	least := onTheWire(s, size)
	if took < least*98/100 || took > 2*least+slack() {
		l.fail("1 MiB took %v over TCP at 20 Mbit/s, want %v at least", took, least)
	}
}

func queueBound(l *Lab, loss float64) {
	const n, bytes = 2000, 1000
	s := link.Shape{Rate: 2_000_000, Loss: loss}
	l.start(testSeed, 2)
	l.shape(s)
	f := l.flow(there)
	f.size = bytes - 28
	begin := time.Now()
	for range n / round {
		f.send(round)
		l.counters() // now the fabric's sockets are empty
	}
	flood := time.Since(begin)
	got := len(f.untilEmpty())
	dropped := int(l.overflow("n1") + l.counters()[there].Lost)
	if sent := len(f.sent) - 1; got+dropped != sent { // all but the last, which arrived
		l.fail("of %d datagrams %d arrived and %d are counted as dropped", sent, got, dropped)
	}
	if lost := float64(l.counters()[there].Lost); math.Abs(lost/n-loss) > loss/5 {
		l.fail("%v of %d datagrams are counted as lost, want a share of %v", lost, n, loss)
	}
	const least = 96_000/bytes - 1
	most := least + 3 + int(flood*102/100/onTheWire(s, bytes))
	if got < least || got > most {
		l.fail("%d datagrams arrived of %d sent in %v, want from %d to %d", got, n, flood, least, most)
	}
}

func changingRate(l *Lab) {
	const bytes, room = 1000, 96
	s := link.Shape{Rate: 80_000}
	l.start(testSeed, 2)
	f := l.flow(there)
	f.size = bytes - 28
	begin := time.Now()
	for range 10 {
		s.Rate += 800
		l.shape(s)
		f.send(round)
	}
	c := l.counters()[there]
	most := room + 2 + int(time.Since(begin)/onTheWire(s, bytes))
	if got := int(c.Packets - c.Overflow); got < room-1 || got > most {
		l.fail("%d of %d datagrams were queued, want from %d to %d", got, c.Packets, room-1, most)
	}
}

// alternatingRates keeps a queue full, while a fault with a lower rate comes and goes on top of another one.
func alternatingRates(l *Lab) {
	const bytes, high, low, cycles = 1000, 4_000_000, 1_000_000, 8
	l.start(testSeed, 2)
	ctx, cancel := l.ctx()
	defer cancel()
	net, err := link.NewNet(ctx, l.fabric, link.Matrix{there: {}})
	l.must("apply the baseline", err)
	f := l.flow(there)
	f.size = bytes - 28
	received := 0
	receive := func(n int) {
		f.send(round)
		l.counters() // now the fabric's sockets are empty
		for range n {
			f.receive()
		}
		received += n
	}
	_, err = net.Degrade(ctx, link.Matrix{there: {Rate: high}})
	l.must("apply the high rate", err)
	begin := time.Now()
	atLowRate := time.Duration(0)
	for range cycles {
		receive(10)
		heal, err := net.Degrade(ctx, link.Matrix{there: {Rate: low}})
		l.must("apply the low rate", err)
		lowered := time.Now()
		receive(20)
		atLowRate += time.Since(lowered)
		l.must("heal the low rate", heal(ctx))
	}
	// netem's packets keep their time when the rate changes, so it can be ahead by one queue.
	bits := high*(time.Since(begin)-atLowRate).Seconds() + low*atLowRate.Seconds()
	if most := int(bits/8) + link.QueueBytes(high); received*bytes > most {
		l.fail("%d bytes arrived, want at most %d", received*bytes, most)
	}
}

func cutDropsBacklog(l *Lab) {
	const n = 90 // they nearly fill the queue
	s := link.Shape{Delay: time.Minute, Rate: 1_000_000}
	l.start(testSeed, 2)
	f := l.flow(there)
	f.size = 1000 - 28
	l.shape(s)
	f.send(n)
	s.Cut = true
	l.shape(s)
	l.await("the queue is counted as cut", func() bool { return l.counters()[there].Cut == n })
	l.shape(link.Shape{Rate: s.Rate})
	if got := f.untilNext(); len(got) > 0 {
		l.fail("number %d waited when its path was cut, and arrived", got[0].number)
	}
	if got, want := l.counters()[there], (link.Counters{Packets: n + 1, Bytes: (n + 1) * 1000, Cut: n}); got != want {
		l.fail("the path counts %+v, want %+v", got, want)
	}
}

// untilEmpty sends one more datagram as soon as the queue has room again, and returns all arrivals
// before it, in order.
func (f *flow) untilEmpty() (got []arrival) {
	for range len(f.sent) {
		entered := f.counters()[there]
		dropped := f.overflow(there.From)
		f.send(1)
		f.await("a packet enters", func() bool { return f.counters()[there].Packets > entered.Packets })
		if f.overflow(there.From) == dropped && f.counters()[there].Lost == entered.Lost {
			break
		}
		got = append(got, f.receive()) // which makes room
	}
	marker := len(f.sent) - 1
	for {
		a := f.receive()
		if a.number == marker {
			return got
		}
		got = append(got, a)
	}
}
