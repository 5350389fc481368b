package headline

import (
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// A Status is the first word of a result. It always agrees with the exit status.
type Status string

// The statuses. Failed is that of a run whose verdict is valid, and which missed a threshold.
const (
	Valid        Status = "VALID"
	Invalid      Status = "INVALID"
	Failed       Status = "FAILED"
	Inconclusive Status = "INCONCLUSIVE"
	Unknown      Status = "UNKNOWN"
)

// StatusOf returns the status of a run with this verdict and these results of thresholds.
func StatusOf(verdict results.Status, thresholds []check.Result) Status {
	if verdict != results.StatusValid {
		return StatusWith(verdict, verdict)
	}
	worst := check.Valid
	for _, t := range thresholds {
		worst = worst.Worst(t.Verdict)
	}
	return StatusWith(verdict, results.Status(worst.String()))
}

// StatusWith returns the status of a run or a matrix, given its verdict without thresholds and its outcome with them.
func StatusWith(verdict, outcome results.Status) Status {
	switch {
	case verdict == results.StatusInvalid:
		return Invalid
	case outcome == results.StatusInvalid:
		return Failed
	case outcome == results.StatusInconclusive:
		return Inconclusive
	case outcome == results.StatusValid:
		return Valid
	}
	return Unknown
}

// Outcome returns the verdict that has the same exit status, and the same colour on pages.
func (s Status) Outcome() results.Status {
	switch s {
	case Valid:
		return results.StatusValid
	case Invalid, Failed:
		return results.StatusInvalid
	case Inconclusive:
		return results.StatusInconclusive
	}
	return results.StatusUnknown
}
