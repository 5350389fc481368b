package core

import (
	"errors"
	"fmt"
	"time"
)

// The code in hlc*.go is a hybrid logical clock: stamps that order causally related events, stay close to the wall
// clock, and need no more than 64 bits (Kulkarni et al., Logical Physical Clocks, OPODIS 2014).
//
// The package reads no clock: callers say what time it is.

// Stamp is a reading of a clock: 48 bits of milliseconds since the Unix epoch, then a counter of 16
// bits. A later event has a larger stamp. 0 is before every event.
type Stamp uint64

// stampOf returns the first stamp of the millisecond.
func stampOf(milliseconds uint64) Stamp { return Stamp(milliseconds << 16) }

// Milliseconds returns the stamp's time since the Unix epoch.
func (s Stamp) Milliseconds() uint64 { return uint64(s) >> 16 }

// Counter distinguishes stamps of one millisecond.
func (s Stamp) Counter() uint16 { return uint16(s) }

func (s Stamp) String() string { return fmt.Sprintf("%d.%d", s.Milliseconds(), s.Counter()) }

// errAhead means that a stamp is further ahead of this machine's wall clock than is allowed.
var errAhead = errors.New("stamp is too far ahead of the local clock")

// clock issues stamps that only rise. It is not safe for concurrent use.
type clock struct {
	last      Stamp
	maxOffset time.Duration
}

// newClock returns a clock that continues after last, which is the newest stamp on disk after a restart. It accepts stamps
// that are up to maxOffset ahead of the wall clock.
func newClock(last Stamp, maxOffset time.Duration) *clock {
	return &clock{last: last, maxOffset: maxOffset}
}

// Last returns the largest stamp that was issued or observed.
func (c *clock) Last() Stamp { return c.last }

// Next issues a stamp: larger than any before, and not before the wall clock's millisecond. Where
// more than 65,536 are issued in one, it runs ahead into the next.
func (c *clock) Next(wall uint64) Stamp {
	c.last = max(c.last+1, stampOf(wall))
	return c.last
}

// Read advances to the wall clock and returns the reading, which the next stamp will exceed.
func (c *clock) Read(wall uint64) Stamp {
	c.last = max(c.last, stampOf(wall))
	return c.last
}

// Observe takes in another node's stamp, so that later stamps here are larger. The error is
// errAhead.
func (c *clock) Observe(s Stamp, wall uint64) error {
	if s > c.last && s > stampOf(wall+uint64(c.maxOffset.Milliseconds())) {
		return errAhead
	}
	c.last = max(c.last, s)
	return nil
}

// Restore takes in a stamp that this node accepted before it was restarted, however far ahead it
// is.
func (c *clock) Restore(s Stamp) { c.last = max(c.last, s) }
