package site

import (
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// scriptValues joins the run's readings for static.js. They have their marks, but no units. A missing one is empty.
func scriptValues(r *archive.Run) string {
	var parts []string
	readings := r.Readings()
	for _, m := range measure.All() {
		part := ""
		if reading := readings[m.Name]; reading.HasValue() {
			part = reading.Format(func(v float64) string { return strconv.FormatFloat(v, 'g', 9, 64) })
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "|")
}

// ShowsUnanswered reports whether the list of runs has that column.
func (s *sheet) ShowsUnanswered() bool {
	var runs []*archive.Run
	for _, w := range s.Rows {
		runs = append(runs, w.Run)
	}
	return archive.NeedUnanswered(runs)
}
