package summary

import (
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Promise returns the check's name without the workload prefix that it has in a run with several workloads. A threshold
// among the checks keeps its whole text.
func Promise(r check.Result) string {
	if measure.IsThreshold(r.Name) {
		return r.Name
	}
	return string(check.KindOf(r))
}

// Violated returns the result of the named check, if the run violated it. The name is as Promise returns it.
func Violated(s results.Summary, name string) (check.Result, bool) {
	for _, r := range s.Checks {
		if r.Verdict == check.Invalid && Promise(r) == name {
			return r, true
		}
	}
	return check.Result{}, false
}
