package summary

import (
	"strings"

	"github.com/reckon-bench/reckon/internal/verdict"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/measure"
)

// Promise returns the check's name without that of the workload, which it has in a run with several.
// A limit that stands among the checks keeps its whole text.
func Promise(r check.Result) string {
	if measure.IsThreshold(r.Name) {
		return r.Name
	}
	return verdict.CheckName(r)
}

// Violated returns what the check found, if the run violates it; the name is as Promise returns it.
func Violated(s results.Summary, name string) (check.Result, bool) {
	for _, r := range s.Checks {
		if r.Verdict == check.Invalid && Promise(r) == name {
			return r, true
		}
	}
	return check.Result{}, false
}

// IsCheck reports whether the check is the named one, whatever workload stands before its name.
func IsCheck(c check.Result, name string) bool {
	return c.Name == name || strings.HasSuffix(c.Name, " "+name)
}
