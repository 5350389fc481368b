package summary

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// closedLoop adds what only a load has whose callers wait for each answer: their number, and the
// throughput that they reached.
func closedLoop(s *results.Summary, info Info) {
	s.Load.InFlight = info.InFlight
	switch {
	case s.Load.InFlight == 0 || s.Ops.OK == 0:
	case s.FaultFrom == nil:
		s.Throughput.Peak = new(s.Throughput.OK)
	default:
		s.Throughput.Peak = s.Throughput.Before
	}
}

// omission warns of what a load of so many callers that wait does not show.
func omission(callers int) string {
	return fmt.Sprintf("each of %s callers sent its next operation when the last one was answered, so next to nothing was sent while the store did not answer, "+
		"and latencies hide that (coordinated omission): this load is for peak throughput; for outages, use --arrival-process uniform", amount.Count(callers))
}
