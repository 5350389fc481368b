// Package summary computes the summary of a recorded history: its numbers and, given the results of the checks, its
// verdict.
//
//	s := summary.Of(h, info, checks)
//
// It is pure. It decides nothing about the store: the checks' verdicts are handed to it. And it
// hides nothing: a run whose fault was not injected, or whose load driver died, is inconclusive
// whatever its numbers look like.
//
// Package numbers computes the numbers, findings*.go selects the findings from them, results/judge/verdict decides the
// verdict, and results/judge/headline puts the result into one line.
//
// Times are durations since the run's epoch, by the record's clock. In a Summary they are seconds since the start of
// the load.
package summary
