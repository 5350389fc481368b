package verdict

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// minOverlap is the shortest overlap of two faults that counts, in seconds. A shorter one cannot cause an outage.
const minOverlap = history.MinOutageMillis / 1e3

// LateEnd returns a sentence if the i-th fault ended so late that it overlapped one which was planned after it, and
// otherwise "".
func LateEnd(all []results.Injection, i int) string {
	late := all[i]
	// A trigger moves a fault on purpose, and users time their own.
	if late.Healed == nil || late.Triggered != nil || late.Marked || *late.Healed < late.Planned[1]+minOverlap {
		return ""
	}
	for j, next := range all {
		plannedAfter := j != i && !next.Prepares && next.Planned[0] >= late.Planned[1]
		if plannedAfter && next.InEffect != nil && *next.InEffect+minOverlap <= *late.Healed {
			return fmt.Sprintf("fault %d ended %s later than planned, so it overlapped fault %d",
				i+1, human.Length(1e3*(*late.Healed-late.Planned[1])), j+1)
		}
	}
	return ""
}

// ExitedLate reports whether a node of the fault was slow to exit after SIGTERM, which delays its restart.
func ExitedLate(k results.Injection) bool {
	isTerminated := k.Action != nil && k.Action.Kind == results.Terminated
	return isTerminated && k.Acted != nil && k.InEffect != nil && *k.InEffect-*k.Acted >= minOverlap
}

// lateExitDefects returns a defect for the first restart that overlapped a later fault because its node exited late.
// The run then tested another schedule than its plan. Repeating it does not help, since the store decides when it
// exits.
func lateExitDefects(s *results.Summary) []defect {
	for i, k := range s.Injections {
		if !ExitedLate(k) {
			continue
		}
		if overlap := LateEnd(s.Injections, i); overlap != "" {
			return []defect{{
				why:     overlap + "; leave more time between them",
				finding: "A late exit after SIGTERM made faults overlap",
			}}
		}
	}
	return nil
}
