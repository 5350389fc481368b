package core

import (
	"slices"
	"time"
)

// clocks holds a machine's estimates of other machines' wall clocks. Stamps decide which write is newer, so a machine
// whose clock is far from the others' uses theirs. Otherwise its writes would be refused, or lose to older ones.
//
// Each clock is stored as its offset from this machine's monotonic clock, in milliseconds. A jump of the local wall
// clock is therefore seen at once, without asking anyone.
type clocks struct {
	Most          time.Duration // how far clocks may be apart
	readings      map[uint64]reading
	sortedOffsets []int64
}

// Heard records a reading of another machine's clock, taken between asked and now on the local monotonic clock. It is
// unusable if the round trip took longer than Most. It replaces an earlier reading only if it is at least as precise,
// or contradicts it.
func (c *clocks) Heard(id, wall uint64, asked, now time.Duration) (usable bool) {
	if now-asked > c.Most {
		return false
	}
	if c.readings == nil {
		c.readings = map[uint64]reading{}
	}
	r := reading{int64(wall) - (asked+now).Milliseconds()/2, (now-asked).Milliseconds()/2 + 1}
	old, ok := c.readings[id]
	contradicts := max(r.offset-old.offset, old.offset-r.offset) > r.maxError+old.maxError
	if !ok || r.maxError <= old.maxError || contradicts {
		c.readings[id] = r
		c.sort()
	}
	return true
}

// reading is a clock's offset from the local monotonic clock, and its maximum error, in milliseconds.
type reading struct{ offset, maxError int64 }

func (c *clocks) sort() {
	c.sortedOffsets = c.sortedOffsets[:0]
	for _, r := range c.readings {
		c.sortedOffsets = append(c.sortedOffsets, r.offset)
	}
	slices.Sort(c.sortedOffsets)
}

// Known returns how many other machines' clocks are known.
func (c *clocks) Known() int { return len(c.sortedOffsets) }

// Settle replaces all readings by one clock, which read wall at local monotonic time 0. It applies until the next
// reading.
func (c *clocks) Settle(wall uint64) {
	c.readings = nil
	c.sortedOffsets = []int64{int64(wall)}
}

// Forget drops the machine's clock. If it is the last known one, it is used until there is another, since it is better
// than the local clock alone.
func (c *clocks) Forget(id uint64) {
	delete(c.readings, id)
	if len(c.readings) > 0 {
		c.sort()
	}
}

// median returns the median of the others' clocks and the local one, which is left out if it is known to be wrong. With
// an even number, it returns the earlier of the two in the middle.
func (c *clocks) median(own int64, wrong bool) int64 {
	k := len(c.sortedOffsets)
	switch {
	case k == 0:
		return own
	case wrong:
		return c.sortedOffsets[(k-1)/2]
	case k > 1 && own < c.sortedOffsets[k/2-1]:
		return c.sortedOffsets[k/2-1]
	}
	return min(own, c.sortedOffsets[k/2])
}

// Agreed returns the time for new stamps, in milliseconds. That is the local wall clock, unless it is more than Most
// from the median of all clocks. Then Agreed returns the median, and how far the local clock is ahead of it. A local
// clock more than Most behind last, the newest stamp, is known to be wrong and is left out of the median.
func (c *clocks) Agreed(wall uint64, mono time.Duration, last Stamp) (uint64, time.Duration) {
	own := int64(wall) - mono.Milliseconds()
	maxOffset := c.Most.Milliseconds()
	median := c.median(own, last > stampOf(wall+uint64(maxOffset)))
	if own <= median+maxOffset && own >= median-maxOffset {
		return wall, 0
	}
	return uint64(max(median+mono.Milliseconds(), 0)), time.Duration(own-median) * time.Millisecond
}
