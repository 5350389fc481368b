package summary

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// addClosedLoop adds the numbers that only a closed-loop load has: the number of callers and their peak throughput.
func addClosedLoop(s *results.Summary, info Info) {
	s.Load.InFlight = info.InFlight
	switch {
	case s.Load.InFlight == 0 || s.Ops.OK == 0:
	case s.FaultFrom == nil:
		s.Throughput.Peak = new(s.Throughput.OK)
	default:
		s.Throughput.Peak = s.Throughput.Before
	}
}

// omissionNote returns the note on coordinated omission for a closed loop with that many callers.
func omissionNote(callers int) string {
	return fmt.Sprintf("each of %s callers sent its next operation when the last one was answered, "+
		"so next to nothing was sent while the store did not answer, "+
		"and latencies hide that (coordinated omission): this load is for peak throughput; "+
		"for outages, use --arrival-process uniform", human.Count(callers))
}
