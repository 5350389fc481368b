package scorecard

import (
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// thresholdRows shows each threshold with its mark, and what was measured. A limit that an earlier release replaced
// is shown only if it was missed.
func thresholdRows(r run) (rows []Row) {
	for _, t := range r.Thresholds {
		row := thresholdRow(t)
		if part, ok := headline.MissedBy(r.Summary, t); ok && part.Name() != "" {
			row.Detail += "; it affected " + headline.PartName(r.Summary, part)
		}
		rows = append(rows, row)
	}
	for _, t := range r.ReplacedThresholds {
		if t.Verdict == check.Invalid {
			row := thresholdRow(t)
			row.Label = "replaced limit"
			row.Level = Warning
			rows = append(rows, row)
		}
	}
	return rows
}

func thresholdRow(t check.Result) Row {
	row := Row{Label: "threshold", Value: checkMark(t) + " " + t.Name, Detail: t.Found()}
	if t.Remark != "" {
		row.Detail += "; " + t.Remark
	}
	switch t.Verdict {
	case check.Invalid:
		row.Level = Failure
	case check.Unknown:
		row.Level = Warning
	}
	return row
}

// neededPassesOutsideLoad reports whether the run met a threshold on passed passes that those of the load alone miss.
func neededPassesOutsideLoad(r run, t check.Result) bool {
	parsed, err := measure.ParseThreshold(t.Name)
	isMet := err == nil && t.Verdict == check.Valid && parsed.Measure.Name == measure.PassedPasses
	if !isMet || r.Kibishii == nil || r.Kibishii.LoadOutcomes.Total() == 0 { // older summaries lack these
		return false
	}
	o := measure.From(*r.Summary)
	o.Kibishii = &results.Kibishii{Outcomes: r.Kibishii.LoadOutcomes}
	verdict, _ := parsed.Apply(o, 0)
	return verdict == check.Invalid
}
