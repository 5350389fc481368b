package userspace

import "github.com/reckon-bench/reckon/reckon/link"

// The code in this file handles the queues that regions share. Like a host's card, each is a path that has only a rate.

// share puts the path behind the shared queues of its shape, and gives them their rates. It adds to drains how that
// moves the packets which wait there.
func (v *vswitch) share(p *path, drains map[*path]link.Drain) {
	if p.shared == (sharedQueues{}) && p.shape.Shared == (link.Shared{}) {
		return
	}
	for stage, want := range p.shape.Shared.Queues() {
		if p.shared[stage] == nil && want.Rate > 0 {
			p.shared[stage] = v.sharedQueue(want.Name)
		}
		if q := p.shared[stage]; q != nil && q.shape.Rate != want.Rate {
			v.delaying += btoi(want.Rate > 0) - btoi(q.shape.Rate > 0)
			drains[q] = q.reshape(link.Shape{Rate: want.Rate}, v.clock.now())
		}
		if want.Rate == 0 {
			p.shared[stage] = nil
		}
	}
}

// sharedQueue returns the queue of that name, and makes it on first use.
func (v *vswitch) sharedQueue(name link.Path) *path {
	if v.shared[name] == nil {
		v.shared[name] = newPath(name, noPort, v.seed)
	}
	return v.shared[name]
}

// noPort is where a shared queue leads, because each of its packets has its own destination.
const noPort = -1

// advance hands a frame to the first of the path's shared queues from that stage on, or else to the path itself.
func (v *vswitch) advance(p *path, stage int, f []byte, arrival int64) {
	for i := stage; i < len(p.shared); i++ {
		if q := p.shared[i]; q != nil {
			v.queueBefore(q, p, i+1, f, arrival)
			return
		}
	}
	v.enter(p, v.ports[p.to], f, arrival)
}

// queueBefore puts each wire packet of the frame into q, a card or a shared queue. From there it advances to that stage
// of the path next.
func (v *vswitch) queueBefore(q, next *path, stage int, f []byte, arrival int64) {
	t := superframeOf(f)
	before := q.counters.Overflow
	for i := range t.segments {
		x := v.copySegments(q, t, f, i, i+1)
		x.next = next
		x.stage = stage
		v.enqueue(x, arrival)
	}
	if dropped := q.counters.Overflow - before; dropped > 0 && arrival < v.drops.until {
		v.drops.add(f, link.Drop{Path: next.name, Overflow: int(dropped), Of: t.segments})
	}
}
