package userspace

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// drops records which packets are dropped, as long as somebody asks for them. It is pure: it reads
// no clock.
type drops struct {
	until    int64 // when recording ends; 0 if nobody ever asked
	recorded []link.Drop
	omitted  uint64 // drops that did not fit
}

const (
	maxDrops    = 4096                   // recorded between two calls of take
	dropsWindow = int64(1 * time.Second) // recording stops this long after the last call of take
)

// take returns the drops recorded since the last call, and how many more did not fit.
func (d *drops) take(now int64) (recorded []link.Drop, omitted uint64) {
	recorded = d.recorded
	omitted = d.omitted
	*d = drops{until: now + dropsWindow}
	return recorded, omitted
}

// record records what was dropped of a frame, from the path's counters before and after it; large is how many
// packets above its MTU the path had dropped before.
func (d *drops) record(p *path, f []byte, segments int, before link.Counters, large uint64) {
	lost := p.counters.Lost - before.Lost
	overflow := p.counters.Overflow - before.Overflow
	large = p.large - large
	if lost+overflow > 0 {
		d.add(f, link.Drop{
			Path: p.name, Lost: int(lost - large), Large: int(large), Overflow: int(overflow), Of: segments,
		})
	}
}

// add records the drop of the frame, if there is room.
func (d *drops) add(f []byte, x link.Drop) {
	if len(d.recorded) >= maxDrops {
		d.omitted++
		return
	}
	x.Packet = link.FingerprintOf(f[ipAt:])
	d.recorded = append(d.recorded, x)
}
