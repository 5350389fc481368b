package check

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
)

// NoThinAir checks that every value read was written to that key by a write that did not definitely fail. It is Unknown
// if a value was read before its write was called, because the recorded clocks then disagree.
func NoThinAir(h *history.History) Result { return onPlainKeys(h, checkNoThinAir) }

func checkNoThinAir(h *history.History) Result {
	r := Result{Name: "no-thin-air"}
	p := newValueIndex(h)
	writeOfValue := map[string]int{}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Kind == history.Write && o.Value != "" {
			writeOfValue[o.Value] = i
		}
	}
	wrong := 0
	reads := 0
	for _, key := range p.keys {
		for _, i := range p.reads[key] {
			o := &h.Ops[i]
			reads++
			if o.Value == "" {
				continue
			}
			w := p.writeReadBy(o)
			problem := ""
			switch {
			case w == nil:
				problem = "that nobody wrote"
				if j, ok := writeOfValue[o.Value]; ok {
					problem = "that was written to another key"
					w = &h.Ops[j]
				}
			case w.Outcome == history.Failed:
				problem = "whose write definitely failed"
			default:
				continue
			}
			if wrong++; wrong == 1 {
				r.Detail = fmt.Sprintf("key %s was read with a value %s", key, problem)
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
	if skew := checkCausality(h); skew != nil {
		return skew.withName(r.Name)
	}
	if reads == 0 {
		r.Detail = nothingToJudge("no read was answered").Detail
	} else {
		r.Verdict = Valid
		r.Detail = fmt.Sprintf("all %s answered values that had been written", count(reads, "read"))
	}
	return r
}
