package check

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Invariants checks that a simulated run recorded no violation of the invariants that it checks at every step. It is
// Unknown if the run did not finish.
func Invariants(h *history.History) Result {
	r := Result{Name: "invariants"}
	if v := eventOf(h, history.Violated); v != nil {
		r.Verdict = Invalid
		r.Detail = fmt.Sprintf("%s, at step %d: %s", v.Subject, v.ViolatedAt(), v.Detail)
		return r
	}
	if _, done := h.PhaseStart("done"); !done {
		r.Detail = "the run was cut short"
		return r
	}
	r.Verdict = Valid
	r.Detail = "held at every step"
	return r
}
