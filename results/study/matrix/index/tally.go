package index

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// A StatusCount is the number of cells with one status, as people read it.
type StatusCount struct {
	Label   string
	Outcome results.Status // decides the colour
	N       int
}

// CountStatuses counts each cell once, with its thresholds. The worst status comes first.
func CountStatuses(cells []*Cell) []StatusCount {
	const expected, unfinished = "invalid as expected", "not finished"
	counts := []StatusCount{
		{"invalid", results.StatusInvalid, 0}, {"failed", results.StatusInvalid, 0},
		{"inconclusive", results.StatusInconclusive, 0}, {"unknown", results.StatusUnknown, 0},
		{"valid", results.StatusValid, 0}, {expected, results.StatusValid, 0}, {unfinished, results.StatusUnknown, 0},
		{string(NotRun), results.StatusUnknown, 0},
	}
	for _, c := range cells {
		label := strings.ToLower(string(headline.StatusWith(c.Verdict(), c.Worst())))
		switch {
		case c.State == NotRun:
			label = string(NotRun)
		case c.State != Finished:
			label = unfinished
		case c.Expected():
			label = expected
		}
		counts[slices.IndexFunc(counts, func(s StatusCount) bool { return s.Label == label })].N++
	}
	return slices.DeleteFunc(counts, func(s StatusCount) bool { return s.N == 0 })
}

// tally returns the counts in words: "1 failed, 21 valid, 2 not finished". It says why cells are not run.
func tally(cells []*Cell) string {
	var items, reasons []string
	for _, s := range CountStatuses(cells) {
		items = append(items, fmt.Sprintf("%d %s", s.N, s.Label))
	}
	for _, c := range cells {
		if c.State == NotRun && !slices.Contains(reasons, c.NotRun) {
			reasons = append(reasons, c.NotRun)
		}
	}
	if len(reasons) > 0 { // their count is the last
		items[len(items)-1] += " (" + strings.Join(reasons, "; ") + ")"
	}
	return strings.Join(items, ", ")
}
