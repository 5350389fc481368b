package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// These limits keep the log below 3 MB, even if every character must be escaped.
const (
	maxLogLines = 1500
	maxLogWidth = 280 // characters
	maxLogLinks = 12
)

// A logExcerpt is the part of the logs that the page shows.
type logExcerpt struct {
	Rows    []logRow
	Links   []logRow // the first faults and elections
	Omitted int      // lines that did not fit
	Err     error
}

type logRow struct {
	Number                    int // among all lines of the load
	Time, Source, Level, Text string
	Landmark                  bool   // a fault or an election
	Anchor                    string // if a problem of the application quotes the line

	distance time.Duration // to the nearest anchor; negative for a landmark
}

// newLogExcerpt returns the lines from the start of the load until the cluster settled, or those nearest to the faults
// if they are too many. It keeps those that the problems quote. It returns nil if the run has no logs.
func newLogExcerpt(logs *results.Logs, h *history.History, s results.Summary, all []AppProblem) *logExcerpt {
	if len(logs.Sources()) == 0 {
		return nil
	}
	loadStart, _ := h.PhaseStart("load")
	end := results.LogEnd
	if final, ok := h.PhaseStart("final"); ok {
		end = final - loadStart
	}
	e := new(logExcerpt)
	anchors := logAnchors(h.Events, loadStart, s)
	quoted, from := quotedLines(all)
	for line := range results.FoldLogs(logs.Lines(from, end)) {
		row := logRow{
			Number: len(e.Rows) + e.Omitted, Time: line.Time(), Source: history.Printable(line.Source),
			Level: line.Level, Text: line.Text(maxLogWidth), distance: distanceToNearest(anchors, line.At),
		}
		if line.Level == results.LogFault || line.BecameLeader() {
			row.Landmark = true
			row.distance = -1
		} else if len(quoted) > 0 && quoted[appProblemAnchor(line)] {
			row.Anchor = appProblemAnchor(line)
			row.distance = -1
			delete(quoted, row.Anchor)
		}
		if e.Rows = append(e.Rows, row); len(e.Rows) == 2*maxLogLines {
			e.keepNearest()
		}
	}
	e.keepNearest()
	slices.SortFunc(e.Rows, func(a, b logRow) int { return a.Number - b.Number })
	for _, row := range e.Rows {
		if row.Landmark && len(e.Links) < maxLogLinks {
			e.Links = append(e.Links, row)
		}
	}
	e.Err = logs.Err()
	return e
}

// quotedLines returns the anchors of the log lines that the problems quote. from is negative if one precedes the load.
func quotedLines(all []AppProblem) (anchors map[string]bool, from time.Duration) {
	anchors = map[string]bool{}
	for _, p := range all {
		for _, l := range p.Lines {
			if l.Anchor != "" {
				anchors[l.Anchor] = true
				from = min(from, l.At)
			}
		}
	}
	return anchors, from
}

// keepNearest cuts the rows to maxLogLines. It changes their order.
func (e *logExcerpt) keepNearest() {
	slices.SortFunc(e.Rows, func(a, b logRow) int {
		return cmp.Or(cmp.Compare(a.distance, b.distance), a.Number-b.Number)
	})
	kept := min(len(e.Rows), maxLogLines)
	e.Rows, e.Omitted = e.Rows[:kept], e.Omitted+len(e.Rows)-kept
}

// logAnchors returns the sorted times around which lines matter most: faults, exits, leader changes and outages.
func logAnchors(events []history.Event, loadStart time.Duration, s results.Summary) (anchors []time.Duration) {
	for _, e := range events {
		switch e.Kind {
		case history.Injected, history.Healed, history.Ended, history.Leads:
			anchors = append(anchors, e.At-loadStart)
		}
	}
	for _, d := range s.Findings.Outages {
		anchors = append(anchors, time.Duration(d.From*float64(time.Second)))
	}
	slices.Sort(anchors)
	return anchors
}

func distanceToNearest(sorted []time.Duration, at time.Duration) time.Duration {
	nearest := results.LogEnd
	i, _ := slices.BinarySearch(sorted, at)
	for _, anchor := range sorted[max(0, i-1):min(len(sorted), i+1)] {
		nearest = min(nearest, (anchor - at).Abs())
	}
	return nearest
}
