package core

import (
	"fmt"
	"time"
)

// note logs a rare event that the operator should know about.
func (n *Node) note(format string, args ...any) {
	n.out.Notes = append(n.out.Notes, fmt.Sprintf(format, args...))
}

// setTime begins a step at time t, corrected to the clocks of most members. There are at least four steps per tick, so
// a long gap means that the process was paused or got no CPU time.
func (n *Node) setTime(t Time) {
	if gap := t.Mono - n.now.Mono; n.started && gap > n.cfg.Tick+n.cfg.Request {
		n.note("this member was paused for %v, or got no CPU time: it answered nobody meanwhile",
			gap.Round(100*time.Millisecond))
	}
	wall, off := n.clocks.Agreed(t.Wall, t.Mono, n.clock.Last())
	n.now = Time{wall, t.Mono}
	n.wall = t.Wall
	if off != 0 && !n.clockOff {
		n.note("the clock of this machine is %v ahead of those of most members: it stamps by theirs", off)
	}
	n.clockOff = off != 0
}

// compareClocks compares the clock in another member's greeting with this one's. asked is when this member sent the
// request that the greeting answers. If two clocks are too far apart, the member that is behind refuses the other's
// stamps until they agree. An unsolicited greeting (asked is negative) may have been delayed, so it cannot show that a
// clock is behind.
func (n *Node) compareClocks(id uint64, at Stamp, asked time.Duration) {
	_ = n.clock.Observe(at, n.now.Wall) // where it is too far ahead its entries are refused, one by one
	m := n.members[id]
	if m == nil {
		return
	}
	off := time.Duration(int64(at.Milliseconds())-int64(n.now.Wall)) * time.Millisecond
	maxBehind := n.cfg.MaxOffset + n.now.Mono - asked
	switch {
	case off < 0 && asked < 0:
		return
	case off >= -maxBehind && off <= n.cfg.MaxOffset:
		off = 0
	case m.Ahead != 0: // it has been noted
	case off > 0:
		n.note("the clock of %s is %v ahead of this one's: what it writes is refused until they agree", m.Name, off)
	default:
		n.note("the clock of %s is %v behind this one's: it refuses what is written here until they agree", m.Name, -off)
	}
	m.Ahead = off
}

// rejoinAfterDiskLoss rejoins under a new identity, because others have seen more of this member than its disk holds.
func (n *Node) rejoinAfterDiskLoss() {
	n.note("the disk holds less than other members have seen of this one: it joins them again, and then serves")
	n.rejoin(false)
}
