package archive

import (
	"maps"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// addMarked adds the reading to Marked if it is marked.
func (r *Run) addMarked(m measure.Measure, reading measure.Reading) {
	if !reading.IsMarked() {
		return
	}
	if r.Marked == nil {
		r.Marked = map[string]measure.Reading{}
	}
	r.Marked[m.Name] = reading
}

// Reading returns the run's reading of the measure. One with a selector needs a run from Index.With.
func (r *Run) Reading(m measure.Measure) measure.Reading {
	if marked, ok := r.Marked[m.Name]; ok {
		return marked
	}
	return m.ReadingOf(r.Value(m.Name))
}

// Readings returns all readings that the run has, by the names of their measures.
func (r *Run) Readings() map[string]measure.Reading {
	all := map[string]measure.Reading{}
	for i, m := range measures() {
		all[m.Name] = m.ReadingOf(r.value(i, m.Name))
	}
	for name, v := range r.Sliced {
		all[name] = measure.Measure{}.ReadingOf(v)
	}
	maps.Copy(all, r.Marked)
	return all
}

// text formats the named measure for a list.
func (r *Run) text(name string) string {
	m := measures()[indexOf(name)]
	return r.Reading(m).Text(m.Unit)
}

// outageText formats the longest outage for a list, or says that there was none.
func (r *Run) outageText() string {
	switch text := r.text(measure.Outage); {
	case r.Worse != "" || r.Longest == "":
		return text
	case r.HadNoOutage:
		return results.NoOutageText + " (gap " + text + ")"
	default:
		return results.UnclearOutageText + " (gap " + text + ")"
	}
}

// omissionMark returns the mark of a p99 that leaves out a notable share of the operations, or "".
func (r *Run) omissionMark() string {
	if math.IsNaN(r.Value("p99")) {
		return ""
	}
	return measure.OmissionMark(r.Value(measure.Errors))
}

// Unanswered returns the share of unanswered operations for a list.
func (r *Run) Unanswered() string { return human.ShareCell(r.Value(measure.Errors) / 100) }

// NeedUnanswered reports whether a list of the runs needs that column, as a latency leaves out a notable share.
func NeedUnanswered(all []*Run) bool {
	return slices.ContainsFunc(all, func(r *Run) bool { return r.omissionMark() != "" })
}
