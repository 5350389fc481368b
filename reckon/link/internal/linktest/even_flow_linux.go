package linktest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// An evenFlow is a row of the rules about steady traffic below and above a rate.
type evenFlow struct {
	bytes int // of a packet, IP header included
	link.Shape
	ofHost bool // the rate is the host's, not the path's
}

// evenFlowRules pairs each size, delay and rate with each other, except for small packets at 100 Mbit/s, which no test
// machine can send. With -short it returns only the first three rows, which are quick.
func evenFlowRules() (rules []Rule) {
	const ms = time.Millisecond
	rows := []evenFlow{
		{64, link.Shape{Delay: 200 * ms, Rate: 10e6}, false},
		{1500, link.Shape{Rate: 100e6}, false},
		{500, link.Shape{Delay: 20 * ms, Rate: 10e6}, true},
		{64, link.Shape{Rate: 1e6, Loss: 1e-9}, false}, // loses nothing, but takes the way of lossy paths
		{64, link.Shape{Delay: 20 * ms, Rate: 1e6}, true},
		{500, link.Shape{Rate: 10e6}, false},
		{500, link.Shape{Delay: 20 * ms, Rate: 100e6}, false},
		{500, link.Shape{Delay: 200 * ms, Rate: 1e6}, false},
		{1500, link.Shape{Delay: 20 * ms, Rate: 1e6}, false},
		{1500, link.Shape{Delay: 200 * ms, Rate: 100e6}, false},
		{1500, link.Shape{Rate: 10e6}, true},
	}
	if testing.Short() {
		rows = rows[:3]
	}
	for _, e := range rows {
		name := fmt.Sprintf("even flows of %d bytes over %v", e.bytes, e.Shape)
		if e.ofHost {
			name += " of the host"
		}
		rules = append(rules, Rule{name, "a plot over bandwidth would show the fabric's queue", e.test})
	}
	return rules
}

// queueTime returns how long a full queue delays a packet, as the manual states it.
func (e evenFlow) queueTime() time.Duration {
	return max(100*time.Millisecond, onTheWire(e.Shape, 96_000))
}

// test sends 80 % of the rate, and then 150 %. A busy machine cannot send evenly, so the fabric is compared with an
// ideal queue that gets the same packets at the same times. In virtual time the flow must be even too.
func (e evenFlow) test(l *Lab) {
	if e.ofHost {
		if !l.startLimited(2, e.Rate) {
			return
		}
		l.shape(link.Shape{Delay: e.Delay})
	} else {
		l.start(testSeed, 2)
		l.shape(e.Shape)
	}
	bulk := l.flow(there)
	timed := l.flowTo(there, udpPort+1)
	bulk.size = e.bytes - 28
	timed.size = e.bytes - 28

	if r := e.run(bulk, timed, 0.8); r.arrived != r.sent {
		l.fail("at 80 %% of the rate, %d of %d packets arrived", r.arrived, r.sent)
	}
	r := e.run(bulk, timed, 1.5)
	if math.Abs(float64(r.arrived)/float64(r.fit)-1) > 0.05 {
		l.fail("at 150 %% of the rate, %d of %d packets arrived, want %d", r.arrived, r.sent, r.fit)
	}
	if !exact {
		return
	}
	if share := onTheWire(e.Shape, r.arrived*e.bytes).Seconds() / r.took.Seconds(); math.Abs(share-1) > 0.05 {
		l.fail("at 150 %% of the rate, the flow got %.1f %% of it", 100*share)
	}
	if (r.longestWait - e.queueTime()).Abs() > e.queueTime()/20 {
		l.fail("at 150 %% of the rate, packets waited up to %v, want %v", r.longestWait, e.queueTime())
	}
}

// A flowResult is what became of an even flow. Its times leave out the path's delay.
type flowResult struct {
	sent, arrived int
	fit           int           // how many packets the ideal queue accepted
	took          time.Duration // until the last packet had arrived
	longestWait   time.Duration
}

// run sends a share of the rate for three times the queue's length, and waits until each packet has arrived or is
// counted as dropped. Nobody reads the bulk flow. A sample of the packets goes to the timed flow instead, whose socket
// holds them all, and each must take as long as in the ideal queue.
func (e evenFlow) run(bulk, timed *flow, share float64) (r flowResult) {
	l := bulk.Lab
	each := onTheWire(e.Shape, e.bytes)
	gap := time.Duration(float64(each) / share)
	r.sent = int(3 * e.queueTime() / gap)
	arrivedBefore := l.packetsReceived("n2")
	droppedBefore := e.queueDrops(l)
	sample := rand.New(rand.NewPCG(testSeed, 0)).Perm(r.sent)
	waits := map[int]time.Duration{} // in the ideal queue, by number in the timed flow
	begin := time.Now()
	due := begin
	empty := begin
	for i := range r.sent {
		time.Sleep(time.Until(due))
		f := bulk
		if sample[i] < round/2 {
			f = timed
		}
		f.send(1)
		now := f.sent[len(f.sent)-1]
		wait := max(empty.Sub(now), 0) + each
		if wait <= e.queueTime() {
			r.fit = r.fit + 1
			empty = now.Add(wait)
		}
		if f == timed {
			waits[len(f.sent)-1] = min(wait, e.queueTime())
		}
		// After a stall, the sender catches up by only a part of the queue.
		if due = due.Add(gap); now.Sub(due) > e.queueTime()/4 {
			due = now.Add(-e.queueTime() / 4)
		}
		if !exact && i%round == round-1 {
			l.counters() // a user-space fabric has read its sockets now
		}
	}
	time.Sleep(time.Until(empty.Add(e.Delay - e.queueTime()/10))) // polling is expensive in virtual time
	l.await("each packet has arrived or is counted as dropped", func() bool {
		r.arrived = l.packetsReceived("n2") - arrivedBefore
		r.took = time.Since(begin) - e.Delay
		return r.arrived+e.queueDrops(l)-droppedBefore == r.sent
	})
	tolerance := e.queueTime() / 20
	for _, a := range timed.untilNext() {
		wait := a.took - e.Delay
		want := waits[a.number]
		if wait < want-tolerance || wait > want+tolerance+slack() {
			l.fail("at %.0f %% of the rate, a packet waited %v, want %v", 100*share, wait, want)
		}
		r.longestWait = max(r.longestWait, wait)
	}
	return r
}

// queueDrops returns how many packets the queue for the rate has dropped.
func (e evenFlow) queueDrops(l *Lab) int {
	p := there
	if e.ofHost {
		p.To = link.AllPaths
	}
	return int(l.counters()[p].Overflow)
}

// packetsReceived returns how many IPv4 packets have reached the host, by its own count.
func (l *Lab) packetsReceived(name string) (n int) {
	l.must("read the host's counters", l.host(name).Do(func() error {
		text, err := os.ReadFile("/proc/thread-self/net/snmp")
		if err != nil {
			return err
		}
		// The second line begins with "Ip:", Forwarding, DefaultTTL and InReceives.
		n, err = strconv.Atoi(strings.Fields(strings.Split(string(text), "\n")[1])[3])
		return err
	}))
	return n
}
