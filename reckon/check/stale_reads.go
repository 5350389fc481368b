package check

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// answeredReads counts the answered reads of the load.
func answeredReads(h *history.History) (n int) {
	for _, o := range h.Each() {
		if o.Stage == history.Load && o.Kind == history.Read && o.Outcome == history.OK && !o.Unobserved {
			n++
		}
	}
	return n
}

// StaleReads counts the reads of the load that were stale.
func StaleReads(h *history.History) *Reads {
	h = h.Unpacked()
	r := &Reads{Answered: answeredReads(h)}
	EachStale(h, func(_ *history.Op, old time.Duration) {
		r.Stale = r.Stale + 1
		r.Oldest = max(r.Oldest, human.Millis(old))
	})
	return r
}

// EachStale calls stale for each read of the load that Measure finds at least one version behind. old is how long the
// missed write had been acknowledged when the read was called. The running time grows only with the number of
// operations.
func EachStale(h *history.History, stale func(read *history.Op, old time.Duration)) {
	h = h.Unpacked()
	p := newValueIndex(h)
	for _, key := range p.keys {
		acked := p.ackedWrites(key)
		for _, i := range p.reads[key] {
			o := &h.Ops[i]
			if o.Stage != history.Load {
				continue
			}
			switch got := p.writeReadBy(o); {
			case acked == nil || o.Value == "": // a deletion may explain it
				if since, missed := p.firstMissedWrite(o); missed {
					stale(o, o.Call-since)
				}
			case got != nil && got.Outcome == history.OK && acked.latestCallAckedBefore(o.Call) > got.Return:
				stale(o, o.Call-acked.firstAckCalledAfter(got.Return))
			}
		}
	}
}

// firstMissedWrite reports whether the read is at least one version behind, and when the first write that it certainly
// missed was acknowledged.
func (v *valueIndex) firstMissedWrite(o *history.Op) (since time.Duration, stale bool) {
	got := v.writeReadBy(o)
	for _, i := range v.writes[o.Key] {
		w := &v.h.Ops[i]
		if precedes(w, o) && v.writeIsNewer(w, got, o) && (!stale || w.Return < since) {
			since = w.Return
			stale = true
		}
	}
	return since, stale
}

// acks are the acknowledged writes of a key, sorted by return.
type acks []ack

type ack struct {
	ret  time.Duration
	call time.Duration // the latest call of all writes up to this one
}

// ackedWrites returns the acknowledged writes of the key, or nil if any write deletes it.
func (v *valueIndex) ackedWrites(key string) acks {
	all := acks{}
	for _, i := range v.writes[key] {
		o := &v.h.Ops[i]
		if o.Value == "" {
			return nil
		}
		if o.Outcome == history.OK {
			all = append(all, ack{o.Return, o.Call})
		}
	}
	slices.SortFunc(all, func(a, b ack) int { return cmp.Compare(a.ret, b.ret) })
	for i := 1; i < len(all); i++ {
		all[i].call = max(all[i].call, all[i-1].call)
	}
	return all
}

// latestCallAckedBefore returns the latest call time of the writes that returned before then, or -1 if there are none.
func (a acks) latestCallAckedBefore(then time.Duration) time.Duration {
	i := sort.Search(len(a), func(i int) bool { return a[i].ret >= then })
	if i == 0 {
		return -1
	}
	return a[i-1].call
}

// firstAckCalledAfter returns the earliest return time of the writes that were called after then. There must be one.
func (a acks) firstAckCalledAfter(then time.Duration) time.Duration {
	return a[sort.Search(len(a)-1, func(i int) bool { return a[i].call > then })].ret
}
