package summary

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// OfRecord makes the summary of a run, given the results of its checks. Every way of judging a run ends here; programs
// call Again or package judge. It writes nothing, and also returns what the report needs.
//
// If thresholds is nil, the run is judged by the stored ones. A run without a history keeps its stored numbers.
func OfRecord(r *Record, checks []check.Result, thresholds ThresholdFunc) (results.Summary, Info) {
	if r.History == nil {
		s := r.Stored
		judgeThresholds(r.Dir, &s, thresholds)
		return s, Info{}
	}
	defects, notes := r.Defects()
	in := InfoOf(r.Dir, r.Plan, r.File, slices.Concat(r.Notes, notes))
	in.FailedChecks = defects
	in.Lines = map[string]int{}
	if n, ok := r.Lines[answers.File]; ok { // no history holds that file
		in.Lines[answers.File] = n
	}
	maps.Copy(in.Lines, r.Streamed)
	if r.Streamed != nil {
		in.ReadFullOps = r.readOps
	}
	r.History, in = Session(r.History, in)
	s := Of(r.History, in, r.withValidityCheck(r.withStoredRecovery(checks)))
	s.RecordLines = r.Lines
	if r.Dir != nil {
		gap, _ := measure.FailoverGap(s)
		s.Elections = results.OpenLogs(r.Dir, r.History.Events, in.UserData).Failovers(s, gap)
	}
	r.KeepNumbers(&s)
	if thresholds == nil {
		thresholds = r.StoredThresholds(r.Stored.Thresholds)
	}
	s.ReplacedThresholds = r.Stored.ReplacedThresholds
	judgeThresholds(r.Dir, &s, thresholds)
	return s, in
}

// readOps reads the operations from the run's directory, and passes each to yield until that returns false.
func (r *Record) readOps(yield func(*history.Op) bool) error {
	rec, err := results.OpenRecording(r.Dir)
	if err != nil {
		return err
	}
	rec.Ops()(func(_ int32, o *history.Op) bool { return yield(o) })
	return rec.Err()
}

// judgeThresholds finishes a summary: it judges the thresholds, and updates the warnings, the verdict and the headline.
// If thresholds is nil, the stored ones keep their results.
func judgeThresholds(dir *results.Dir, s *results.Summary, thresholds ThresholdFunc) {
	if thresholds != nil {
		s.Thresholds = thresholds(*s)
	}
	excuseStarved(dir, s)
	s.Answer = headline.Answer(*s)
}
