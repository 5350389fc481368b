package input

import (
	"regexp"
	"slices"
)

var (
	statisticLabel = regexp.MustCompile(
		`(?i)^((grand |sub)?totals?|sum|count|mean|average|avg|median|min(imum)?|max(imum)?|std ?d?ev):?$`)
	percentileHeading = regexp.MustCompile(`(?i)^(percentiles?|quantiles?|pctl?|%ile)\b`)
	// shareHeading means percentiles only in a table of two columns. In a wider one it may be a measurement.
	shareHeading = regexp.MustCompile(`(?i)^(p|q|%|percent(age)?)$`)
	// tailLabel matches p99 or 95th, which every table of percentiles has. A host may well be called p1.
	tailLabel = regexp.MustCompile(`(?i)^(p9[059][\d.]*|9[059][\d.]*th)$`)
)

// IsStatistic reports whether the row is labelled as a total, a mean or the like, and so is not a sample.
func (r Row) IsStatistic() bool {
	return r.Len() > 1 && slices.ContainsFunc(r.cells, statisticLabel.MatchString)
}

// PercentileColumn returns the column that says which percentile each row is, or -1 if the rows are samples.
func PercentileColumn(header Row, rows []Row) int {
	column := slices.IndexFunc(header.cells, percentileHeading.MatchString)
	if column < 0 && header.Len() == 2 {
		column = slices.IndexFunc(header.cells, shareHeading.MatchString)
	}
	for i := 0; column < 0 && i < len(rows); i++ {
		if rows[i].Len() > 1 {
			column = slices.IndexFunc(rows[i].cells, tailLabel.MatchString)
		}
	}
	return column
}
