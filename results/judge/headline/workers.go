package headline

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// passesSlot counts all passes, as the measure and the row do: "28 of 28 passes passed; longest stall 2.19 s".
func passesSlot(s *results.Summary) string {
	k := s.Kibishii
	if k == nil || (k.Standstill.All == nil && k.LoadOutcomes.Total() == 0) {
		return ""
	}
	slot := human.OutOf(k.ByOutcome().Passed, k.ByOutcome().Total()) + " passes passed"
	switch inLoad, inWarmup := k.LoadOutcomes, k.WarmupOutcomes; {
	case k.ByOutcome().Passed > 0 && inLoad.Passed == 0 && inLoad.Total() > 0:
		slot += ", none during the load"
	case inWarmup.Passed > 0:
		slot += ", " + human.Count(inWarmup.Passed) + " in the warm-up"
	}
	if k.Standstill.All != nil {
		slot += "; longest stall " + human.Length(*k.Standstill.All)
	}
	if k.StalledAtEnd {
		slot += ", still stalled at the end"
	}
	return slot
}

// DamagedFiles formats the damaged files beside all that were checked. Each file counts once.
func DamagedFiles(k *results.Kibishii) string {
	if k.Distinct == 0 && k.Files+k.Checked+k.DamagedFiles() > 0 { // a summary of an earlier release
		return human.Count(k.DamagedFiles())
	}
	return human.OutOf(k.DamagedFiles(), k.Distinct)
}

// damagedFilesSlot counts the damaged files. Beside operations, none is no news unless a fault targeted a worker.
func damagedFilesSlot(s *results.Summary) string {
	k := s.Kibishii
	if k == nil || (s.Ops.Offered > 0 && !k.Targeted && k.DamagedFiles() == 0) {
		return ""
	}
	isUndecided := func(c check.Result) bool {
		return c.Verdict == check.Unknown && verdict.IsOfWorkers(c)
	}
	if s.Unsettled != nil && k.DamagedFiles() == 0 && slices.ContainsFunc(s.Checks, isUndecided) {
		return "Damaged files unknown"
	}
	return DamagedFiles(k) + " files damaged"
}
