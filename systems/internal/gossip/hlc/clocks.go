package hlc

import (
	"slices"
	"time"
)

// Clocks holds a machine's estimates of other machines' wall clocks. Stamps decide which write is newer, so a machine
// whose clock is far from the others' uses theirs. Otherwise its writes would be refused, or lose to older ones.
//
// Each clock is stored as its offset from this machine's monotonic clock, in milliseconds. A jump of the local wall
// clock is therefore seen at once, without asking anyone.
type Clocks struct {
	Most  time.Duration // how far clocks may be apart
	shows map[uint64]reading
	order []int64
}

// Heard records a reading of another machine's clock, taken between asked and now on the local monotonic clock. It is
// unusable if the round trip took longer than Most. It replaces an earlier reading only if it is at least as precise,
// or contradicts it.
func (c *Clocks) Heard(id, shows uint64, asked, now time.Duration) (usable bool) {
	if now-asked > c.Most {
		return false
	}
	if c.shows == nil {
		c.shows = map[uint64]reading{}
	}
	r := reading{int64(shows) - (asked+now).Milliseconds()/2, (now-asked).Milliseconds()/2 + 1}
	if old, ok := c.shows[id]; !ok || r.error <= old.error || max(r.shows-old.shows, old.shows-r.shows) > r.error+old.error {
		c.shows[id] = r
		c.sort()
	}
	return true
}

// reading is a clock's offset from the local monotonic clock, and its maximum error, in milliseconds.
type reading struct{ shows, error int64 }

func (c *Clocks) sort() {
	c.order = c.order[:0]
	for _, r := range c.shows {
		c.order = append(c.order, r.shows)
	}
	slices.Sort(c.order)
}

// Known returns how many other machines' clocks are known.
func (c *Clocks) Known() int { return len(c.order) }

// Settle replaces all readings by one clock, which read shows at local monotonic time 0. It applies until the next
// reading.
func (c *Clocks) Settle(shows uint64) { c.shows, c.order = nil, []int64{int64(shows)} }

// Forget leaves the machine's clock out from now on. The last that is known counts until there is
// another: it is better than the own one alone.
func (c *Clocks) Forget(id uint64) {
	delete(c.shows, id)
	if len(c.shows) > 0 {
		c.sort()
	}
}

// median returns the median of the others' clocks and the own one, which does not count where it is
// known to be wrong. Of two in the middle it is the one that is behind.
func (c *Clocks) median(own int64, wrong bool) int64 {
	k := len(c.order)
	switch {
	case k == 0:
		return own
	case wrong:
		return c.order[(k-1)/2]
	case k > 1 && own < c.order[k/2-1]:
		return c.order[k/2-1]
	}
	return min(own, c.order[k/2])
}

// Agreed returns the time for new stamps, in milliseconds. That is the local wall clock, unless it is more than Most
// from the median of all clocks. Then Agreed returns the median, and how far the local clock is ahead of it. A local
// clock more than Most behind last, the newest stamp, is known to be wrong and is left out of the median.
func (c *Clocks) Agreed(wall uint64, mono time.Duration, last Stamp) (uint64, time.Duration) {
	own, most := int64(wall)-mono.Milliseconds(), c.Most.Milliseconds()
	median := c.median(own, last > Of(wall+uint64(most)))
	if own <= median+most && own >= median-most {
		return wall, 0
	}
	return uint64(max(median+mono.Milliseconds(), 0)), time.Duration(own-median) * time.Millisecond
}
