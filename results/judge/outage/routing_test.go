package outage

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// A routedLoad is 30 s of one client's reads and writes, mixed at random. Some fail from 10 to 20 s.
type routedLoad struct {
	members, failing int // the first members are those that fail
	rate             int
	// change adjusts operation i, which went to the next member in turn. It may make the operation fail.
	change func(i int, o *history.Op)
}

func between(o *history.Op, from, to int) bool {
	return time.Duration(from)*time.Second <= o.Due && o.Due < time.Duration(to)*time.Second
}

func (l routedLoad) service(seed uint64) Part {
	rng := rand.New(rand.NewPCG(seed, 0))
	load := NewLoad(Config{})
	for i := range 30 * l.rate {
		due := time.Duration(i) * time.Second / time.Duration(l.rate)
		o := history.Op{
			Stage: history.Load, Client: "c1", Via: fmt.Sprint("n", 1+i%l.members), Kind: history.Kind(rng.IntN(2)),
			Due: due, Call: due, Return: due + 10*time.Millisecond, Outcome: history.OK,
		}
		if l.change != nil {
			l.change(i, &o)
		}
		if o.Outcome != history.OK || (between(&o, 10, 20) && o.Via <= fmt.Sprint("n", l.failing)) {
			o.Outcome = history.Unknown
			o.Return = due + 5*time.Second
		}
		load.Add(&o)
	}
	return load.Parts(Window{Fault: 10 * time.Second, End: 30 * time.Second}).All
}

// failIf makes the operations fail that meet the condition.
func failIf(condition func(*history.Op) bool) func(int, *history.Op) {
	return func(_ int, o *history.Op) {
		if condition(o) {
			o.Outcome = history.Unknown
		}
	}
}

// sendToN1If routes the operations that meet the condition to n1.
func sendToN1If(condition func(int, *history.Op) bool) func(int, *history.Op) {
	return func(i int, o *history.Op) {
		if condition(i, o) {
			o.Via = "n1"
		}
	}
}

// retryReads has n1 give up on the reads of 14 to 18 s at 20 s. The client then sends them to the other members.
func retryReads(i int, o *history.Op) {
	if between(o, 14, 18) && o.Via == "n1" && o.Kind == history.Read {
		o.Via = fmt.Sprint("n", 2+i%2)
		o.Return = 20 * time.Second
	}
}

func TestStreaksThroughAFailingMinorityAreNoGaps(t *testing.T) {
	for _, l := range []routedLoad{
		{members: 3, failing: 1, rate: 5},
		{members: 3, failing: 1, rate: 30},
		{members: 3, failing: 1, rate: 300},
		{members: 3, failing: 1, rate: 30, change: retryReads},
		{members: 5, failing: 2, rate: 30},
		{members: 7, failing: 3, rate: 30},
	} {
		for seed := range uint64(20) {
			p := l.service(seed)
			if gap := max(p.Longest.Length(), p.Reads.Longest.Length(), p.Writes.Longest.Length()); gap > 10*time.Millisecond {
				t.Errorf("%+v, seed %d: a gap of %v", l, seed, gap)
			}
		}
	}
}

func TestRoutingHidesNoOutage(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(int, *history.Op)
		seconds float64 // for which writes are down
	}{
		"a pinned client":    {sendToN1If(func(int, *history.Op) bool { return true }), 10},
		"pinned writes":      {sendToN1If(func(_ int, o *history.Op) bool { return o.Kind == history.Write }), 10},
		"a preferred member": {sendToN1If(func(i int, _ *history.Op) bool { return i%5 > 0 }), 10},
		"a client that loses the other members": {
			sendToN1If(func(_ int, o *history.Op) bool { return between(o, 14, 16) }), 2,
		},
		"a failing majority": {failIf(func(o *history.Op) bool { return between(o, 10, 20) && o.Via == "n2" }), 10},
		"writes fail everywhere": {
			failIf(func(o *history.Op) bool { return between(o, 10, 20) && o.Kind == history.Write }), 10,
		},
		"an election at first":    {failIf(func(o *history.Op) bool { return between(o, 10, 12) }), 2},
		"an election in between":  {failIf(func(o *history.Op) bool { return between(o, 14, 16) }), 2},
		"an election at the heal": {failIf(func(o *history.Op) bool { return between(o, 20, 22) }), 2},
	} {
		for seed := range testenv.Sized[uint64](20, 3) {
			writes := routedLoad{members: 3, failing: 1, rate: 200, change: c.change}.service(seed).Writes
			got := writes.Down().Seconds()
			assert.GreaterOrEqual(t, got, 0.9*c.seconds, "%s, seed %d", name, seed)
			assert.LessOrEqual(t, got, 1.1*c.seconds, "%s, seed %d", name, seed)
		}
	}
}

// One caller uses three members in turn, and waits for 2 s at every turn of n1.
func TestAClosedLoopKeepsItsOutage(t *testing.T) {
	load := NewLoad(Config{Closed: true})
	for i, due := 0, time.Duration(0); due < 30*time.Second; i++ {
		o := history.Op{
			Stage: history.Load, Client: "c1", Via: fmt.Sprint("n", 1+i%3),
			Due: due, Call: due, Return: due + 10*time.Millisecond, Outcome: history.OK,
		}
		if between(&o, 10, 20) && o.Via == "n1" {
			o.Outcome = history.Unknown
			o.Return = due + 2*time.Second
		}
		load.Add(&o)
		due = o.Return
	}
	if down := load.Parts(Window{Fault: 10 * time.Second, End: 30 * time.Second}).All.Down(); down < 10*time.Second {
		t.Errorf("down for %v, want 10s", down)
	}
}
