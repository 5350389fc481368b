package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Set checks a growing set whose elements are keys, each written once and never deleted. Every acknowledged element
// must exist on every member in the end. No element may appear that was never added, or whose addition failed.
//
// A read is stale if it misses an element that was acknowledged before its call. If fresh is set, that is Invalid too.
// Otherwise it is counted, with the time from the acknowledgement to the last stale read. Jepsen's set-full calls that
// the element's stable latency.
func Set(h *history.History, fresh bool) Result {
	return onPlainKeys(h, func(h *history.History) Result { return checkSet(h, fresh) })
}

func checkSet(h *history.History, fresh bool) Result {
	r := Result{Name: "set"}
	p := newValueIndex(h)
	var t setTally
	for _, key := range p.keys {
		p.checkElement(key, &t)
	}
	if t.evidence != nil {
		r.Evidence = t.evidence
	}
	switch {
	case len(t.wrong) > 0:
		r.Verdict = Invalid
		r.Detail = fmt.Sprintf("%s: %s", count(len(t.wrong), "element")+" wrong", joinFirstFew(t.wrong))
		if len(t.lost) > 0 {
			r.Missing = &Missing{Writes: len(t.lost), Of: t.judged}
			r.Missing.Keys = slices.SortedFunc(slices.Values(t.lost), compareKeys)
		}
		return r
	case t.judged == 0:
		r.Detail = nothingToJudge("no acknowledged element was read in the end").Detail
		return r
	case fresh && t.stale > 0:
		r.Verdict = Invalid
		r.Evidence = t.staleEvidence
		r.Detail = fmt.Sprintf("%s did not see an element that had been acknowledged", count(t.stale, "read"))
		return p.checkClocks(r)
	}
	r.Verdict = Valid
	r.Kept = &Kept{Writes: t.judged}
	r.Detail = fmt.Sprintf("%s acknowledged, none lost; %d of %s after the acknowledgement did not see it",
		count(t.judged, "element"), t.stale, count(t.reads, "read"))
	if len(t.latency) > 0 {
		slices.Sort(t.latency)
		median := t.latency[len(t.latency)/2]
		longest := t.latency[len(t.latency)-1]
		r.Detail += fmt.Sprintf(", the last of them %s after it (median of %s; at most %s)",
			milliseconds(median), count(len(t.latency), "element"), milliseconds(longest))
	}
	return r
}

type setTally struct {
	judged, stale, reads    int
	wrong, lost             []string
	evidence, staleEvidence []history.Op
	latency                 []time.Duration // the stable latency of each element that had a stale read
}

// checkElement judges one key.
func (v *valueIndex) checkElement(key string, t *setTally) {
	report := func(what string, ops ...history.Op) {
		t.wrong = append(t.wrong, key+" "+what)
		if t.evidence == nil {
			t.evidence = ops
		}
	}
	writes := v.writes[key]
	if slices.ContainsFunc(writes, func(i int) bool { return v.h.Ops[i].Delete }) {
		return // it is no element, but a key of another workload
	}
	acked := slices.IndexFunc(writes, func(i int) bool { return v.h.Ops[i].Outcome == history.OK })
	possible := slices.ContainsFunc(writes, func(i int) bool { return v.h.Ops[i].Outcome != history.Failed })
	for _, i := range v.reads[key] {
		if o := &v.h.Ops[i]; o.Value != "" && !possible {
			report("appeared though nobody added it", *o)
			return
		}
	}
	if acked < 0 {
		return
	}
	add := &v.h.Ops[writes[acked]]
	finals := v.finalReads(key)
	if len(finals) > 0 {
		t.judged++
	}
	for _, o := range finals {
		if o.Value == "" {
			t.lost = append(t.lost, key)
			report("is missing in the final read through "+o.Client, *add, *o)
			break
		}
	}
	var last time.Duration
	for _, i := range v.reads[key] {
		o := &v.h.Ops[i]
		if o.Stage == history.Final || o.Call <= add.Return {
			continue
		}
		t.reads++
		if o.Value == "" {
			t.stale++
			last = o.Call - add.Return
			if t.staleEvidence == nil {
				t.staleEvidence = []history.Op{*add, *o}
			}
		}
	}
	if last > 0 {
		t.latency = append(t.latency, last)
	}
}
