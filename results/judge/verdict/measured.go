package verdict

import "github.com/reckon-bench/reckon/reckon/check"

// OnlyMeasured reports whether the result is that of a check that cannot be invalid. Valid then means that there was
// something to measure, and must not be shown as a pass.
func OnlyMeasured(c check.Result) bool {
	return c.Verdict == check.Valid && check.KindOf(c) == check.KindStale
}
