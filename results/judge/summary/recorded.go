package summary

import (
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// The code in recorded*.go holds a run that is being judged, however its record was read.
//
// One rule covers what cannot be checked again: it keeps its stored result. recorded_stored.go and
// recorded_defects.go have that rule.

// A Record is what a summary is made of.
type Record struct {
	Dir     *results.Dir // nil if the run exists only in memory
	Plan    *plan.Plan
	File    results.PlanFile
	History *history.History // nil if the record is incomplete
	Notes   []string         // from reading the record
	// Streamed has the line counts by file if History has only a brief form of the operations. It is nil otherwise.
	Streamed map[string]int
	Lines    map[string]int  // as in results.Summary.RecordLines
	Stored   results.Summary // only its thresholds, if the run has no summary that can be read
}

// A ThresholdFunc checks a summary against thresholds, and returns a result for each.
type ThresholdFunc = func(results.Summary) []check.Result

// OpenRecord reads the plan and the stored summary, and counts the record's lines.
func OpenRecord(dir *results.Dir) (r Record, err error) {
	r = Record{Dir: dir, Lines: results.CountLines(dir)}
	if r.Plan, r.File, err = dir.Plan(); err != nil {
		return r, err
	}
	if stored, err := dir.ReadSummary(); err == nil {
		r.Stored = stored
		return r, nil
	}
	r.Stored.Thresholds, err = dir.ReadThresholds()
	return r, err
}

// ReadRecord is Open, and also reads the whole record into memory.
func ReadRecord(dir *results.Dir) (Record, error) {
	r, err := OpenRecord(dir)
	if err == nil {
		r.History, r.Notes, err = dir.Packed()
	}
	return r, err
}
