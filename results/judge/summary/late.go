package summary

import (
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// lateEndWarnings names the first fault that ended so late that it overlapped one which was planned after it. It leaves
// out nodes that exited late, which decide the verdict.
func lateEndWarnings(all []results.Injection) []string {
	for i, k := range all {
		if warning := verdict.LateEnd(all, i); warning != "" && !verdict.ExitedLate(k) {
			return []string{warning}
		}
	}
	return nil
}
