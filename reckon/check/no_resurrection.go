package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// NoResurrection checks that keys that were deleted and never written again stay absent. A deletion is a write of the
// empty value. It counts if it was acknowledged and every write of a value had finished before it was called. The key
// must then be absent in every final read. Also, once a member that had a value reports the key absent, it must not
// return a value again. A value from a member that has not yet applied the deletion is stale, not resurrected. The same
// holds if the member never had the key, or lost its data with its disk and got the value from another member.
func NoResurrection(h *history.History) Result { return onPlainKeys(h, checkNoResurrection) }

func checkNoResurrection(h *history.History) Result {
	r := Result{Name: "no-resurrection"}
	p := newValueIndex(h)
	var resurrected []string
	judged := 0
	for _, key := range p.keys {
		d := p.finalDeletion(key)
		if d == nil {
			continue
		}
		evidence, wasRead := p.resurrectionEvidence(key, d)
		if wasRead {
			judged++
		}
		if evidence != nil {
			resurrected = append(resurrected, key)
			if r.Evidence == nil {
				r.Evidence = evidence
			}
		}
	}
	switch {
	case len(resurrected) > 0:
		r.Verdict = Invalid
		r.Detail = fmt.Sprintf("%s came back: %s", count(len(resurrected), "deleted key"), joinFirstFew(resurrected))
	case judged == 0:
		r.Detail = nothingToJudge("no key was deleted for good and read thereafter").Detail
	default:
		r.Verdict = Valid
		r.Detail = fmt.Sprintf("%s stayed away", count(judged, "deleted key"))
	}
	return p.checkClocks(r)
}

// finalDeletion returns the acknowledged deletion after which the key was certainly not written, or nil.
func (v *valueIndex) finalDeletion(key string) (last *history.Op) {
	for _, i := range v.writes[key] {
		if o := &v.h.Ops[i]; o.Value == "" && o.Outcome == history.OK {
			last = o
		}
	}
	if last == nil {
		return nil
	}
	for _, i := range v.writes[key] {
		o := &v.h.Ops[i]
		if o.Value != "" && o.Outcome != history.Failed && !precedes(o, last) {
			return nil
		}
	}
	return last
}

// resurrectionEvidence returns the operations that show the key reappearing after deletion d, or nil. wasRead reports
// whether the key was read after the deletion.
func (v *valueIndex) resurrectionEvidence(key string, d *history.Op) (evidence []history.Op, wasRead bool) {
	heldSince := v.firstHeldTimes(key)
	firstAbsent := map[string]*history.Op{} // by member: the first read that found it absent
	for _, i := range v.reads[key] {
		o := &v.h.Ops[i]
		if o.Call <= d.Return {
			continue
		}
		wasRead = true
		member := o.Member
		if o.Stage == history.Final {
			member = o.Client
		}
		switch first := firstAbsent[member]; {
		case o.Value == "":
			if since, ok := heldSince[member]; first == nil && ok && since < o.Call {
				firstAbsent[member] = o
			}
		case o.Stage == history.Final:
			return []history.Op{*d, *o}, true
		case member == "" || first == nil: // no known member has reported the key absent
		case first.Return < o.Call && !v.lostDisk(member, first.Return, o.Call):
			return []history.Op{*d, *first, *o}, true
		}
	}
	return nil, wasRead
}

// lostDisk reports whether the data on the member's disk was damaged between the two times.
func (v *valueIndex) lostDisk(member string, from, to time.Duration) bool {
	return slices.ContainsFunc(v.h.Events, func(e history.Event) bool {
		damaged := e.Kind == history.Held && (e.State == history.BadSector || e.State == history.BitRot)
		during := e.At > from && e.At < to
		return damaged && during && e.Subject == member
	})
}

// firstHeldTimes returns, by member, the earliest time by which it certainly had a value of the key.
func (v *valueIndex) firstHeldTimes(key string) map[string]time.Duration {
	since := map[string]time.Duration{}
	for _, i := range slices.Concat(v.writes[key], v.reads[key]) {
		o := &v.h.Ops[i]
		if o.Value == "" || o.Outcome != history.OK || o.Member == "" {
			continue
		}
		if at, ok := since[o.Member]; !ok || o.Return < at {
			since[o.Member] = o.Return
		}
	}
	return since
}
