package check

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
)

// NoThinAir checks that every value read was written to that key by a write that did not definitely fail. It is Unknown
// if a value was read before its write was called, because the recorded clocks then disagree.
func NoThinAir(h *history.History) Result {
	r := Result{Name: "no-thin-air"}
	p := newValueIndex(h)
	elsewhere := map[string]int{}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Kind == history.Write && o.Value != "" {
			elsewhere[o.Value] = i
		}
	}
	wrong, reads := 0, 0
	for _, key := range p.keys {
		for _, i := range p.reads[key] {
			o := &h.Ops[i]
			reads++
			if o.Value == "" {
				continue
			}
			w := p.writeReadBy(o)
			what := ""
			switch {
			case w == nil:
				what = "that nobody wrote"
				if j, ok := elsewhere[o.Value]; ok {
					what, w = "that was written to another key", &h.Ops[j]
				}
			case w.Outcome == history.Failed:
				what = "whose write definitely failed"
			default:
				continue
			}
			if wrong++; wrong == 1 {
				r.Detail = fmt.Sprintf("key %s was read with a value %s", key, what)
				r.Evidence = append(r.Evidence, *o)
				if w != nil {
					r.Evidence = append(r.Evidence, *w)
				}
			}
		}
	}
	if wrong > 0 {
		r.Verdict = Invalid
		r.Detail += fmt.Sprintf(" (%s of %d)", count(wrong, "read"), reads)
		return r
	}
	if doubt := checkCausality(h); doubt != nil {
		return doubt.withName(r.Name)
	}
	if reads == 0 {
		r.Detail = nothingToJudge("no read was answered").Detail
	} else {
		r.Verdict, r.Detail = Valid, fmt.Sprintf("all %s answered values that had been written", count(reads, "read"))
	}
	return r
}
