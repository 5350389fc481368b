package scenario

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// A Kind of injection is what a random scenario may do to the cluster.
type Kind string

// The kinds, each with the call that it makes.
const (
	Kill       Kind = "kill"        // while something is written that no sync has put on the medium
	PowerCut   Kind = "power-cut"   // likewise, with whatever is in the disk's cache
	Blackout   Kind = "blackout"    // of all hosts at once
	Freeze     Kind = "freeze"      // the program stands still
	Isolate    Kind = "isolate"     // the host is cut off from all other members
	OneWay     Kind = "one-way"     // what the host sends to them is lost
	Split      Kind = "split"       // the members are split into two groups
	Lossy      Kind = "lossy"       // all paths between members lose and duplicate packets
	Slow       Kind = "slow"        // all paths between members are slow, and packets overtake each other
	SlowDisk   Kind = "slow-disk"   // the disk is a hundred times slower
	FullDisk   Kind = "full-disk"   // the disk is full
	DeadDisk   Kind = "dead-disk"   // the disk is detached
	FailedDisk Kind = "failed-disk" // some requests fail
	BadSector  Kind = "bad-sector"  // of the log, which is found when the host is started again
	Drift      Kind = "drift"       // the host's clock runs up to a third slower or faster
	Jump       Kind = "clock-jump"  // the host's clock jumps
	Replay     Kind = "replay"      // what is sent to the host is delivered twice
	False      Kind = "false"       // the host gets a message that nobody sent
	Twin       Kind = "twin"        // a copy of the host is started beside it
	SwapDisks  Kind = "swap-disks"  // two hosts are started on each other's disks
)

// survivableKinds returns the kinds that a correct store survives.
func survivableKinds() []Kind {
	return []Kind{
		Kill, PowerCut, Blackout, Freeze, Isolate, OneWay, Split, Lossy, Slow, SlowDisk, FullDisk, DeadDisk, FailedDisk, BadSector, Drift, Jump, Replay, False,
	}
}

// Kinds returns all kinds.
func Kinds() []Kind { return append(survivableKinds(), Twin, SwapDisks) }

// writing is how long a kill or a power cut waits for the moment at which there is something to
// lose.
const writing = 100 * time.Millisecond

// draw draws injections on the members within the load.
type draw struct {
	*rand.Rand
	members         []string
	load            time.Duration
	electionTimeout time.Duration
}

// injections draws n faults of the kinds, most of them short, so that several are healed and injected
// again. Times are whole milliseconds.
func (d draw) injections(kinds []Kind, n int) []Entry {
	all := make([]Entry, n)
	for i := range all {
		e := Entry{At: time.Duration(d.Float64() * float64(d.load)).Truncate(time.Millisecond)}
		length := time.Duration(d.ExpFloat64() * float64(2*d.electionTimeout)).Truncate(time.Millisecond)
		e.For = max(min(length, d.load-e.At), time.Millisecond)
		d.call(&e, kinds[d.IntN(len(kinds))])
		all[i] = e
	}
	slices.SortStableFunc(all, func(a, b Entry) int { return int(a.At - b.At) })
	return all
}

func (d draw) call(e *Entry, k Kind) {
	who := d.members[d.IntN(len(d.members))]
	if d.IntN(3) == 0 {
		who = "leader"
	}
	left := []string{"lose", "prefix", "any", "keep"}[d.IntN(4)]
	percent := d.IntN(50)
	switch k {
	case Kill:
		e.Do = who + " kill"
		e.After = "writes"
		e.Within = writing
	case PowerCut:
		e.Do = who + " power-cut " + left
		e.After = "writes"
		e.Within = writing
	case Blackout:
		e.Do = "nodes power-cut " + left
		e.After = "writes"
		e.Within = writing
	case Freeze:
		e.Do = who + " freeze"
	case Isolate:
		e.Do = who + "<>rest cut"
	case OneWay:
		e.Do = who + ">rest cut"
	case Split:
		order := d.Perm(len(d.members))
		var group []string
		for _, i := range order[:1+d.IntN(max(1, len(order)-1))] {
			group = append(group, d.members[i])
		}
		e.Do = strings.Join(group, ",") + "<>rest cut"
	case Lossy:
		e.Do = fmt.Sprintf("nodes<>nodes shape loss=%d duplicate=%d", percent, percent/2)
	case Slow:
		e.Do = fmt.Sprintf("nodes<>nodes shape delay=%v reorder=20", (1+time.Duration(d.Float64()*float64(d.electionTimeout))).Truncate(time.Millisecond)+time.Millisecond)
	case SlowDisk:
		e.Do = who + " disk slow 100"
	case FullDisk:
		e.Do = who + " disk fill"
	case DeadDisk:
		e.Do = who + " disk detach"
	case FailedDisk:
		e.Do = fmt.Sprintf("%s disk fail %v", who, float64(1+percent)/100)
	case BadSector:
		e.Do = who + " disk bad-sector wal"
	case Drift:
		e.Do = fmt.Sprintf("%s clock drift %v", who, float64(67+d.IntN(67))/100)
	case Jump:
		e.Do = fmt.Sprintf("%s clock jump %v", who, time.Duration(d.IntN(120_000)-60_000)*time.Millisecond)
	case Replay:
		e.Do = who + " replay"
	case False:
		from := d.members[d.IntN(len(d.members))]
		e.Do = fmt.Sprintf("%s>rest false %s", from, []string{"order-to-stand", "vote-request", "heartbeat"}[d.IntN(3)])
	case Twin:
		e.Do = who + " twin"
	case SwapDisks:
		order := d.Perm(len(d.members))
		e.Do = fmt.Sprintf("%s swap-disks %s", d.members[order[0]], d.members[order[len(order)-1]])
	}
}
