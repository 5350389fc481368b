package measure

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
)

// result returns a threshold's result that mentions no limit.
func result(v check.Verdict, finding string, remarks ...string) check.Result {
	r := check.Result{Verdict: v, Finding: finding, Remark: joinClauses(remarks...)}
	r.Detail = joinClauses(r.Finding, r.Remark)
	return r
}

// withLimit returns the result with the limit after its finding. The remark repeats the limit only if the threshold's
// own text has it in election timeouts.
func (t Threshold) withLimit(r check.Result, separator, limit string) check.Result {
	clause := "the limit is " + limit
	r.Detail = joinClauses(r.Finding+separator+clause, r.Remark)
	if t.Elections {
		r.Remark = joinClauses(clause, r.Remark)
	}
	return r
}

// was returns the sentence that gives the measure's value.
func (t Threshold) was(value string) string {
	if t.noOutage {
		return t.Measure.Title() + ": none, and the longest gap was " + value
	}
	return t.Measure.Title() + " was " + value
}

// joinClauses joins the clauses that are not empty.
func joinClauses(all ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(all), func(c string) bool { return c == "" }), "; ")
}
