package check

import (
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// CaughtUp measures how long members kept returning stale values after a fault was healed.
type CaughtUp struct {
	Heal  time.Duration // when the fault was healed
	After time.Duration // from Heal to the call of the last read that missed a write acknowledged by Heal, or 0
	Reads int           // number of reads; staleness between two reads is not seen
	Cut   bool          // the next fault took effect while reads were still stale, so it may have taken longer
}

// CatchUps returns a measurement for every heal that was followed by a read. Only certain staleness counts: a read is
// stale if the write that it returned certainly preceded another write that was acknowledged before the heal.
func CatchUps(h *history.History) (all []CaughtUp) {
	p := newValueIndex(h)
	events := withoutSkipped(h.Events)
	var injections []time.Duration
	for _, e := range events {
		if e.Kind == history.Injected {
			injections = append(injections, e.At)
		}
	}
	for _, e := range events {
		if e.Kind != history.Healed {
			continue
		}
		end := time.Duration(math.MaxInt64)
		for _, at := range injections {
			if at > e.At {
				end = min(end, at)
			}
		}
		if c := p.measureCatchUp(e.At, end); c.Reads > 0 {
			all = append(all, c)
		}
	}
	return all
}

// measureCatchUp measures the staleness of the reads that were called in [heal, end).
func (v *valueIndex) measureCatchUp(heal, end time.Duration) CaughtUp {
	c := CaughtUp{Heal: heal}
	var calls, staleCalls []time.Duration
	for _, key := range v.keys {
		for _, i := range v.reads[key] {
			o := &v.h.Ops[i]
			if o.Call < heal || o.Call >= end {
				continue
			}
			c.Reads++
			calls = append(calls, o.Call)
			if v.missesWriteBy(o, heal) {
				staleCalls = append(staleCalls, o.Call)
			}
		}
	}
	if len(staleCalls) == 0 {
		return c
	}
	last := slices.Max(staleCalls)
	c.After = last - heal
	// If few reads followed the last stale one, the members may not have caught up yet.
	freshSince := 0
	for _, at := range calls {
		if at > last {
			freshSince++
		}
	}
	c.Cut = freshSince < settledReads
	return c
}

// settledReads is the number of consecutive fresh reads after which members count as caught up.
const settledReads = 10

// missesWriteBy reports whether read o returned a value that is certainly older than a write acknowledged by the given
// time.
func (v *valueIndex) missesWriteBy(o *history.Op, by time.Duration) bool {
	got := v.writeReadBy(o)
	for _, i := range v.writes[o.Key] {
		w := &v.h.Ops[i]
		if w.Outcome != history.OK || w.Return > by {
			continue
		}
		if v.writeIsNewer(w, got, o) {
			return true
		}
	}
	return false
}

// Unseen returns the number of acknowledged writes that were overwritten by a member that had not seen them, and the
// number of all acknowledged writes. It compares a key's final version with its number of writes, because the version
// counts only the writes that later ones built on. It skips keys that have no known version, were deleted, or have a
// write of unknown outcome.
func Unseen(h *history.History) (unseen, writes int) {
	p := newValueIndex(h)
	for _, key := range p.keys {
		n, total := p.unseenWrites(key)
		unseen = unseen + n
		writes = writes + total
	}
	return unseen, writes
}

// unseenWrites is Unseen for one key.
func (v *valueIndex) unseenWrites(key string) (unseen, writes int) {
	var version int64
	for _, o := range v.finalReads(key) {
		version = max(version, o.Version)
	}
	for _, i := range v.writes[key] {
		o := &v.h.Ops[i]
		if version == 0 || o.Outcome == history.Unknown || o.Value == "" {
			return 0, 0
		}
		if o.Outcome == history.OK {
			writes++
		}
	}
	return max(0, writes-int(version)), writes
}

// withoutSkipped returns the events without those of injections that had no effect: they degraded no path and held no
// member.
func withoutSkipped(events []history.Event) []history.Event {
	empty := map[int]bool{}
	acted := map[int]bool{}
	for _, e := range events {
		if i, ofInjection := e.InjectionNumber(); ofInjection {
			empty[i] = empty[i] || (e.Kind == history.Degraded && len(e.Overlay) == 0)
			acted[i] = acted[i] || e.Kind == history.Held || len(e.Overlay) > 0
		}
	}
	return slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool {
		i, ofInjection := e.InjectionNumber()
		return ofInjection && empty[i] && !acted[i]
	})
}
