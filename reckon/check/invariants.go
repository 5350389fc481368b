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
		r.Verdict, r.Detail = Invalid, fmt.Sprintf("%s, at step %d: %s", v.Subject, v.ViolatedAt(), v.Detail)
		return r
	}
	if _, done := h.PhaseStart("done"); !done {
		r.Detail = "the run was cut short"
		return r
	}
	r.Verdict, r.Detail = Valid, "held at every step"
	return r
}
