package verdict

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// StandsWithoutReport reports whether a run counts even if its process died after it wrote the summary. That is so if
// the run found something wrong with the store, which a retry might not find again.
func StandsWithoutReport(s results.Summary) bool {
	switch s.Verdict {
	case results.StatusInvalid:
		return true
	case results.StatusUnknown:
		return !s.Interrupted && len(s.StoreFindings) > 0
	case results.StatusValid:
		return slices.ContainsFunc(s.Thresholds, func(t check.Result) bool { return t.Verdict == check.Invalid })
	}
	return false
}
