package scorecard

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// minMissingSeconds is the shortest part of a load that counts as missing.
const minMissingSeconds = 0.5

// EarlyEnd returns how long a load that ended early lasted: "7.3 s of the planned 20 s". It returns "" for other runs.
func EarlyEnd(s results.Summary) string {
	loaded := slices.ContainsFunc(s.Phases, func(p results.PhaseAt) bool { return p.Name == history.PhaseLoad })
	if !loaded || s.Duration-s.LoadEnd < minMissingSeconds {
		return ""
	}
	return instant(s.LoadEnd) + " of the planned " + human.Number(s.Duration) + " s"
}
