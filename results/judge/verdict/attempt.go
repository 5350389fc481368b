package verdict

import (
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// FoundByAttempt says what an inconclusive run found wrong with the store, such as "failed durable". It returns "" if
// the run found nothing or has another verdict.
func FoundByAttempt(s results.Summary) string {
	switch failed := CheckNames(s.Checks, check.Invalid); {
	case s.Verdict != results.StatusInconclusive:
	case len(failed) > 0:
		return "failed " + checkTitles(failed)
	case len(s.StoreFindings) > 0:
		return "has a finding about the store"
	}
	return ""
}

// AttemptWarning returns the warning for a result whose earlier attempt is kept in dir. found is from FoundByAttempt.
func AttemptWarning(found, dir string) string {
	return "an earlier, inconclusive attempt " + found + "; see " + dir
}
