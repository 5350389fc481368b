package check

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// CaughtUp is how long, after the heal of a fault, members still gave answers from before it.
type CaughtUp struct {
	Heal  time.Duration // when the fault was healed
	After time.Duration // from then to the call of the last read that missed what had been acknowledged before the heal; 0: none did
	Reads int           // how many were asked: what is between two of them is not seen
	Cut   bool          // the next fault took effect while reads were still stale, so it may have taken longer
}

// CatchUps measures every heal after which anything was read. As with all of these measurements,
// only what is certain counts: a read is late where the write that it answered was certainly before
// another, acknowledged before the heal.
func CatchUps(h *history.History) (all []CaughtUp) {
	p := newPast(h)
	events := withoutSkipped(h.Events)
	var struck []time.Duration
	for _, e := range events {
		if e.Kind == history.Struck {
			struck = append(struck, e.At)
		}
	}
	for _, e := range events {
		if e.Kind != history.Healed {
			continue
		}
		end := time.Duration(1<<63 - 1)
		for _, at := range struck {
			if at > e.At {
				end = min(end, at)
			}
		}
		if c := p.caughtUp(e.At, end); c.Reads > 0 {
			all = append(all, c)
		}
	}
	return all
}

func (p *past) caughtUp(heal, end time.Duration) CaughtUp {
	c := CaughtUp{Heal: heal}
	var late []time.Duration
	var calls []time.Duration
	for _, key := range p.keys {
		for _, i := range p.reads[key] {
			o := &p.h.Ops[i]
			if o.Call < heal || o.Call >= end {
				continue
			}
			c.Reads++
			calls = append(calls, o.Call)
			if p.misses(o, heal) {
				late = append(late, o.Call)
			}
		}
	}
	if len(late) == 0 {
		return c
	}
	last := slices.Max(late)
	c.After = last - heal
	// Where hardly any read came after the last stale one, that it was the last says little.
	after := 0
	for _, at := range calls {
		if at > last {
			after++
		}
	}
	c.Cut = after < settledReads
	return c
}

// settledReads is how many reads in a row that miss nothing are taken to mean that members agree.
const settledReads = 10

// misses reports whether the read answered something certainly older than a write that had been
// acknowledged by that time.
func (p *past) misses(o *history.Op, by time.Duration) bool {
	got := p.author(o)
	for _, i := range p.writes[o.Key] {
		w := &p.h.Ops[i]
		if w.Outcome != history.OK || w.Return > by {
			continue
		}
		if got != nil && got != w && precedes(got, w) || o.Value == "" && w.Value != "" && p.absentBefore(o, w) {
			return true
		}
	}
	return false
}

// Unseen returns how many acknowledged writes were overwritten by writes whose members had not seen
// them, and how many acknowledged writes there were. A store that counts the writes of a key tells
// by the last version: writes that it leaves out were not part of what was built upon. Keys whose
// version is not known, or that were deleted, or written with an unknown outcome, are left out.
func Unseen(h *history.History) (unseen, writes int) {
	p := newPast(h)
	for _, key := range p.keys {
		n, of := p.unseen(key)
		unseen, writes = unseen+n, writes+of
	}
	return unseen, writes
}

// unseen is Unseen for one key.
func (p *past) unseen(key string) (unseen, writes int) {
	var version int64
	for _, o := range p.finals(key) {
		version = max(version, o.Version)
	}
	for _, i := range p.writes[key] {
		o := &p.h.Ops[i]
		if version == 0 || o.Outcome == history.Unknown || o.Value == "" {
			return 0, 0
		}
		if o.Outcome == history.OK {
			writes++
		}
	}
	return max(0, writes-int(version)), writes
}

// withoutSkipped returns the events but for those of strikes that did nothing: they degraded no path, and held no member.
func withoutSkipped(events []history.Event) []history.Event {
	empty, acted := map[int]bool{}, map[int]bool{}
	for _, e := range events {
		if i, struck := e.Strike(); struck {
			empty[i] = empty[i] || e.Kind == history.Degraded && len(e.Overlay) == 0
			acted[i] = acted[i] || e.Kind == history.Held || len(e.Overlay) > 0
		}
	}
	return slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool {
		i, struck := e.Strike()
		return struck && empty[i] && !acted[i]
	})
}
