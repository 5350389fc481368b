package summary

import (
	"fmt"

	"github.com/reckon-bench/reckon/internal/run/span"
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// lateEndWarnings names the first fault that ended so late that it overlapped one which was planned after it. A node
// that is slow to exit after SIGTERM causes that. An overlap that is too short for an outage is ignored.
func lateEndWarnings(all []results.Strike) []string {
	const minOverlap = span.MinOutageMillis / 1e3
	for i, late := range all {
		// A trigger moves a fault on purpose, and users time their own.
		if late.Healed == nil || late.Triggered != nil || late.Marked || *late.Healed < late.Planned[1]+minOverlap {
			continue
		}
		for j, next := range all {
			plannedAfter := j != i && !next.Prepares && next.Planned[0] >= late.Planned[1]
			if plannedAfter && next.Struck != nil && *next.Struck+minOverlap <= *late.Healed {
				return []string{fmt.Sprintf("fault %d ended %s later than planned, so it overlapped fault %d",
					i+1, amount.Length(1e3*(*late.Healed-late.Planned[1])), j+1)}
			}
		}
	}
	return nil
}
