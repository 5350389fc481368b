package core

import (
	"slices"
	"time"
)

// injectFaults injects faults at random.
func (w *world) injectFaults(until time.Duration) {
	if w.now >= until {
		return
	}
	h := w.hosts[w.rng.IntN(len(w.hosts))]
	switch w.rng.IntN(5) {
	case 0:
		if w.spec.slowDisk {
			h = w.hosts[0]
		}
		if w.spec.crashes && h.node != nil && (!w.spec.slowDisk || h.node.started && len(h.writes) > 0) {
			w.crash(h)
			w.at(time.Duration(w.rng.IntN(3000))*time.Millisecond, func() { w.restart(h, false) })
		}
	case 1:
		if w.spec.cuts {
			w.partition()
		}
	case 2:
		if w.spec.jumps {
			h.offset += w.rng.Int64N(3000) - 1500
		}
	case 3:
		if w.spec.rollbacks {
			w.backup(h)
		}
	case 4:
		if w.spec.rollbacks && w.rng.IntN(2) == 0 && w.settledButFor(h) {
			if h.node != nil {
				w.crash(h)
			}
			w.at(time.Duration(w.rng.IntN(1000))*time.Millisecond, func() { w.restart(h, true) })
		}
	}
	w.at(time.Duration(w.rng.IntN(1000))*time.Millisecond, func() { w.injectFaults(until) })
}

// settledButFor reports whether all others are up and serve: a second disk is not lost before the
// first is made good.
func (w *world) settledButFor(h *host) bool {
	for _, o := range w.hosts {
		if o != h && !o.gone && (o.node == nil || o.node.Ready() != nil) {
			return false
		}
	}
	return true
}

func (w *world) backup(h *host) {
	h.copies = append(h.copies, diskCopy{w.now, slices.Clone(h.disk)})
}

func (w *world) restart(h *host, rollback bool) {
	if h.node != nil || h.gone {
		return
	}
	if rollback && len(h.copies) > 0 {
		c := h.copies[w.rng.IntN(len(h.copies))]
		h.disk = slices.Clone(c.disk)
		for _, o := range w.ops {
			if o.host == h.i && (o.back > c.at || !o.done) {
				o.acked = false // it may be lost with the disk, so nothing is promised of it
			}
		}
		h.copies = slices.DeleteFunc(h.copies, func(d diskCopy) bool { return d.at > c.at })
	}
	if w.spec.resets && !w.calm {
		h.offset = []int64{0, 0, 0, 3_600_000, -3_600_000, 5000, -5000}[w.rng.IntN(7)]
		if slices.ContainsFunc(w.hosts, func(o *host) bool { return o != h && max(o.offset, -o.offset) > 1000 }) {
			h.offset = 0 // where two of three are wrong and the third is cut off, they go by a wrong time
		}
	}
	w.start(h)
}

// partition splits the hosts in two, at times one way only, or heals.
func (w *world) partition() {
	clear(w.cut)
	if w.rng.IntN(3) == 0 {
		return
	}
	oneWay := w.rng.IntN(4) == 0
	side := map[int]bool{}
	for _, h := range w.hosts {
		side[h.i] = w.rng.IntN(2) == 0
	}
	for _, a := range w.hosts {
		for _, b := range w.hosts {
			if side[a.i] != side[b.i] && (!oneWay || side[a.i]) {
				w.cut[[2]int{a.i, b.i}] = true
			}
		}
	}
}

// heal ends all faults.
func (w *world) heal() {
	clear(w.cut)
	w.calm = true
	for _, h := range w.hosts {
		w.restart(h, false)
	}
}
