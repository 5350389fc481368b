package core

import (
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/systems/internal/gossip/hlc"
)

// note has something logged that whoever runs the member should know. It is rare.
func (n *Node) note(format string, args ...any) {
	n.out.Notes = append(n.out.Notes, fmt.Sprintf(format, args...))
}

// setTime begins a step of the member at that time, by the clocks of most members. There are four steps
// a tick at least, so a long time without one means that the process was paused, or got no processor.
func (n *Node) setTime(t Time) {
	if still := t.Mono - n.now.Mono; n.started && still > n.cfg.Tick+n.cfg.Request {
		n.note("this member was paused for %v, or got no CPU time: it answered nobody meanwhile", still.Round(100*time.Millisecond))
	}
	wall, off := n.clocks.Agreed(t.Wall, t.Mono, n.clock.Last())
	n.now, n.wall = Time{wall, t.Mono}, t.Wall
	if off != 0 && !n.off {
		n.note("the clock of this machine is %v ahead of those of most members: it stamps by theirs", off)
	}
	n.off = off != 0
}

// compareClocks takes in another member's clock, as its greeting has it, which answers what this member
// asked at that time. Of two members whose clocks are too far apart, the one that is behind refuses what
// the other stamps, until the clocks agree. A greeting that answers nothing (asked is negative) may have
// been under way for long, or have waited while this member was paused: it cannot tell that a clock is behind.
func (n *Node) compareClocks(id uint64, at hlc.Stamp, asked time.Duration) {
	_ = n.clock.Observe(at, n.now.Wall) // where it is too far ahead its entries are refused, one by one
	m := n.members[id]
	if m == nil {
		return
	}
	off := time.Duration(int64(at.Milliseconds())-int64(n.now.Wall)) * time.Millisecond
	late := n.cfg.MaxOffset + n.now.Mono - asked
	switch {
	case off < 0 && asked < 0:
		return
	case off >= -late && off <= n.cfg.MaxOffset:
		off = 0
	case m.Ahead != 0: // it has been noted
	case off > 0:
		n.note("the clock of %s is %v ahead of this one's: what it writes is refused until they agree", m.Name, off)
	default:
		n.note("the clock of %s is %v behind this one's: it refuses what is written here until they agree", m.Name, -off)
	}
	m.Ahead = off
}

// diskLost has the member go on as another, since others have seen more of it than its disk holds.
func (n *Node) diskLost() {
	n.note("the disk holds less than other members have seen of this one: it joins them again, and then serves")
	n.rejoin(false)
}
